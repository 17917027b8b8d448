using GitOpsOperator.Domains.Etcd.Live.Timers;
using GitOpsOperator.Domains.Etcd.Planning.Rollout;
using GitOpsOperator.Reconcile.Backups.Scheduling;
using GitOpsOperator.Reconcile.Backups.Settings;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning.Backups;

/// <summary>
/// Takes on-demand and scheduled snapshots. These snapshots are taken even if another change is in progress or blocked, and no other change
/// waits for them.
/// </summary>
internal static class RequestedSnapshotRules
{
    /// <summary>Returns whether a snapshot has been requested and has no recorded result yet.</summary>
    public static bool IsRequested(EtcdPlanningContext context) =>
        context.Live.RequestedSnapshot is { } file && !HasResult(context.Record, file);

    public static bool OwnsSnapshotPod(EtcdPlanningContext context) =>
        IsRequested(context) && context.Live.Snapshot?.File == context.Live.RequestedSnapshot;

    public static bool HasResult(EtcdRecord record, string file) =>
        ScheduledSnapshots.ParseStartTime(file) is { } startedAt
            ? record.Scheduled?.AttemptedAt == startedAt
            : record.LastRequestResult?.File == file;

    public static Decision<EtcdStep>? DecideRequestedSnapshot(EtcdPlanningContext context)
    {
        if (context.Record.ClusterId is null)
        {
            return null;
        }

        if (!IsRequested(context))
        {
            return DecideFinishedPodDeletion(context) ?? DecideClaimReplacement(context);
        }

        var file = context.Live.RequestedSnapshot!;
        if (context.Accepted.Spec.Storage is not MemberStorage.Persistent)
        {
            const string EphemeralStorageError = "the cluster uses ephemeral storage, so it has no volume for snapshots";
            return DecideFailureWrite(context, file, EphemeralStorageError);
        }

        if (context.Live.Snapshot is { } pod)
        {
            return DecideForExistingPod(context, file, pod);
        }

        return context.Live.RequestedSnapshotError is { } error
            ? DecideFailureWrite(context, file, error)
            : DecideSnapshotStart(context, file);
    }

    private static Decision<EtcdStep>? DecideForExistingPod(EtcdPlanningContext context, string requestedFile, SnapshotLive pod)
    {
        if (pod.Terminating)
        {
            return KeptSnapshots.DecideStuckPodDeletion(pod);
        }

        var isClaimLost = context.Live.SnapshotClaim is { Terminating: true } || KeptSnapshots.HasLostClaim(context);
        if (isClaimLost)
        {
            return ToolPod.ForSnapshot(context).DecideDeletion();
        }

        return pod.File == requestedFile
            ? DecideSnapshotOutcome(context, requestedFile, pod)
            : DecideOtherSnapshotPodDeletion(context, pod);
    }

    /// <summary>
    /// Deletes the snapshot pod once the snapshot's result is recorded. The deletion does not wait for other work, because the pod runs an
    /// etcd process on a full copy of the data.
    /// </summary>
    private static Act? DecideFinishedPodDeletion(EtcdPlanningContext context) =>
        context.Live.Snapshot?.File is { } file && HasResult(context.Record, file) ? ToolPod.ForSnapshot(context).DecideDeletion() : null;

    /// <summary>
    /// Replaces the snapshot PVC if the last backup failed and a user has approved the replacement. Without this rule, the PVC would not be
    /// replaced until the next backup also failed.
    /// </summary>
    private static Act? DecideClaimReplacement(EtcdPlanningContext context) =>
        context is { Record.Scheduled.Error: not null, Live: { Snapshot: null, SnapshotClaim.Terminating: false } }
            ? KeptSnapshots.DecideClaimReplacement(context)
            : null;

    /// <summary>Starts the snapshot. The preferred source is a healthy follower that is not about to restart.</summary>
    private static Decision<EtcdStep>? DecideSnapshotStart(EtcdPlanningContext context, string file)
    {
        var isClaimTerminating = context.Live.SnapshotClaim is { Terminating: true };
        if (SnapshotRequest.IsDeletion(file) && !isClaimTerminating)
        {
            return KeptSnapshots.FindDeletionTarget(context, file) is { } backup
                ? new Act(new EtcdStep.DeleteManualSnapshot(file, backup))
                : DecideFailureWrite(context, file, SnapshotRequest.MissingTargetError);
        }

        var member = context
            .Voters.Where(voter => MemberHealth.IsHealthyVoter(voter) && voter.Index != context.Intent?.Index)
            .OrderBy(voter => voter.Index == context.Leader?.Index)
            .ThenBy(context.IsOutdated)
            .FirstOrDefault();
        var step = KeptSnapshots.CreateSnapshotStep(context, file, member);
        return step is not null && !isClaimTerminating ? KeptSnapshots.DecideSnapshotStart(context, step) : null;
    }

    /// <summary>
    /// Deletes the snapshot pod if it is working on a snapshot other than the requested one. If a version change needs that other snapshot,
    /// the pod is kept for as long as it can make progress.
    /// </summary>
    private static Decision<EtcdStep>? DecideOtherSnapshotPodDeletion(EtcdPlanningContext context, SnapshotLive pod) =>
        SnapshotRules.DecideRequiredSnapshot(context) switch
        {
            Act action => action,
            Progress => null,
            _ => new Act(new EtcdStep.DeleteBackupPod(pod.Uid)),
        };

    private static Decision<EtcdStep>? DecideSnapshotOutcome(EtcdPlanningContext context, string file, SnapshotLive livePod)
    {
        if (livePod.State == SnapshotState.Verified && SnapshotRequest.IsDeletion(file))
        {
            var record = KeptSnapshots.WithoutDeletionTarget(context.Record, file) with { LastRequestResult = new(file, Error: null) };
            return DecideRecordWrite(context, record, "a snapshot was deleted on request");
        }

        if (livePod.State == SnapshotState.Verified)
        {
            return DecideSuccessWrite(context, CreateRecordWithSnapshot(context, livePod), file);
        }

        // Deleting the pod would cancel the request for a new node.
        if (livePod is { State: SnapshotState.InProgress, IsProvisioning: true })
        {
            return livePod.CannotStart ? KeptSnapshots.DecideClaimReplacement(context) : null;
        }

        var toolPod = ToolPod.ForSnapshot(context);
        var error = toolPod.State == ToolPodState.CannotStart ? toolPod.Error?.TrimEnd('.') : toolPod.Error;
        if (error is null)
        {
            return null;
        }

        return KeptSnapshots.DecideClaimReplacement(context) ?? DecideFailureWrite(context, file, error);
    }

    private static EtcdRecord CreateRecordWithSnapshot(EtcdPlanningContext context, SnapshotLive verifiedPod)
    {
        // Record the lowest version that any member runs. The members may not have restarted with the accepted version yet.
        var versions = VersionChangeRules.ListKnownVoters(context).Select(member => context.GetTarget(member).LastVersion);
        var lowestVersion = versions.OfType<EtcdVersion>().DefaultIfEmpty(context.Accepted.Spec.Version).Min();

        // This snapshot also serves a rescue. Otherwise, frequent backups could interrupt the rescue's own snapshot indefinitely.
        var rescue = context.Record.Rescue is { } pendingRescue ? pendingRescue with { HasSnapshotEnded = true } : null;
        return KeptSnapshots.WithNewSnapshot(context, verifiedPod, lowestVersion) with { Rescue = rescue };
    }

    private static ScheduledSnapshot CreateFailedBackupResult(EtcdPlanningContext context, DateTimeOffset startedAt, string error)
    {
        var previousBackup = context.Record.Scheduled;
        var firstAttempt = previousBackup?.FirstAttempt ?? previousBackup?.AttemptedAt ?? startedAt;
        return new(startedAt, previousBackup?.LastSuccess, error)
        {
            WasVolumeUnreachable = ToolPod.ForSnapshot(context).IsVolumeUnreachable,
            HasFailedSinceEdit = ScheduledSnapshots.FindSchedule(context.Record) is { IsUnproven: true },
            FirstAttempt = previousBackup?.LastSuccess is null ? firstAttempt : null,
            Settings = BackupSettings.ComputeDigest(context.Accepted.Spec.Backup),
        };
    }

    private static Decision<EtcdStep> DecideSuccessWrite(EtcdPlanningContext context, EtcdRecord record, string requestedFile)
    {
        var savedFile = record.Snapshot?.File;
        var savedMessage = $"snapshot {savedFile} was saved to PVC {context.Names.SnapshotClaim}";
        if (ScheduledSnapshots.ParseStartTime(requestedFile) is { } startedAt)
        {
            var backupResult = new ScheduledSnapshot(startedAt, LastSuccess: startedAt, Error: null)
            {
                Settings = BackupSettings.ComputeDigest(context.Accepted.Spec.Backup),
            };
            return DecideRecordWrite(context, record with { Scheduled = backupResult }, $"scheduled {savedMessage}");
        }

        var differingPath = savedFile == requestedFile ? null : savedFile;
        var newRecord = record with { LastRequestResult = new(requestedFile, Error: null) { Path = differingPath } };
        return DecideRecordWrite(context, newRecord, $"on-demand {savedMessage}");
    }

    private static Decision<EtcdStep> DecideFailureWrite(EtcdPlanningContext context, string requestedFile, string error)
    {
        if (ScheduledSnapshots.ParseStartTime(requestedFile) is { } startedAt)
        {
            var backupResult = CreateFailedBackupResult(context, startedAt, error);
            return DecideRecordWrite(context, context.Record with { Scheduled = backupResult }, $"the scheduled snapshot failed: {error}");
        }

        var newRecord = context.Record with { LastRequestResult = new(requestedFile, error) };
        return DecideRecordWrite(context, newRecord, $"on-demand snapshot {requestedFile} failed: {error}");
    }
}
