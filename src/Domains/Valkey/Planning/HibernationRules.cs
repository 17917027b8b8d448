using GitOpsOperator.Reconcile.Backups.Scheduling;
using GitOpsOperator.Reconcile.Members.Hibernation;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Hibernates a Valkey. The primary keeps its role, so it resumes from the volume that has every write.</summary>
internal sealed class HibernationRules(PlanningContext context) : HibernationPlanner<ValkeyStep>
{
    /// <summary>A maintenance window can postpone hibernation for days, and the backup would then lack the writes of those days.</summary>
    private static readonly TimeSpan MaxBackupAge = TimeSpan.FromHours(1);

    protected override bool IsRequested => context.Desired.Spec.Hibernate;

    protected override bool Hibernates => context.Record.Hibernates;

    protected override bool CanStart => context.AcceptedSpec.Hibernate && CanStopWithoutLoss;

    protected override string StartCondition => "all members to be healthy and to have intact volumes";

    protected override bool HasSnapshot =>
        context.Record.SafetyBackupDueAt is not null && !ReadBackups(Live).LacksSafetyBackup && Live.Backup?.Pod is null && !IsBackupStale;

    protected override HibernatingVolumes Volumes => CountVolumes(Live);

    protected override string MissingVolumesOutcome =>
        "A replica without its PVC then copies the primary. If the primary's PVC is missing, the status lists the recovery options";

    private ValkeyLive Live => context.Live;

    private bool CanStopWithoutLoss =>
        context.Record is { Operation: null, IsRestoring: false }
        && FailoverRules.HasUndisputedPrimary(context)
        && Live.Members.All(member => Live.IsHealthy(member) && !member.HasEndangeredFiles)
        && !Live.MayLoseDataInRestart(Live.Primary);

    /// <summary>The limit includes the time that the backup may take, or a large one would be stale as soon as it ends.</summary>
    private bool IsBackupStale
    {
        get
        {
            var maxAttemptTime = new BackupLimits(Grace: default, context.AcceptedSpec.EstimateBackupBytes()).Total;
            return Live.Backup?.Now - context.Record.Backups?.LastSuccess?.TakenAt > MaxBackupAge + maxAttemptTime;
        }
    }

    public static HibernatingVolumes CountVolumes(ValkeyLive live) =>
        new(live.Members.Count(member => member.Claim is { Terminating: false, IsUnbound: false }), live.Members.Count());

    public static bool DefersChange(ValkeyDesired desired, ValkeyLive live) =>
        live.Record is { Hibernates: true } record
        && desired.Spec.Hibernate
        && record.Spec != desired.Spec
        && !desired.RequestsDeletion(record);

    public static bool IsBackupInProgress(ValkeyLive live) =>
        live.Record is { SafetyBackupDueAt: not null }
        && (live.Backup?.Pod is not null || ReadBackups(live) is { LacksSafetyBackup: true, SafetyError: null });

    /// <summary>
    /// Starts the members before a newer manifest is accepted. Otherwise, a broken image or a new release would reach all members at once.
    /// After a failed write, the manifest goes first, because it may be the fix.
    /// </summary>
    public static Decision<ValkeyStep>? DecideMemberStart(PlanningContext context) =>
        context is { Record: { IsResuming: true, Spec.Hibernate: true }, Live.FailedStep: null }
        && ObjectRules.DecideObjectApply(context) is Act apply
        && context.MayRun(apply.Step)
            ? apply
            : null;

    protected override Decision<ValkeyStep>? DecideSnapshot()
    {
        var backups = ReadBackups(Live);
        if (IsBackupInProgress(Live))
        {
            return new Progress(WaitKind.DataTask, "the pre-hibernation backup");
        }

        if (backups.SafetyError is { } error)
        {
            return new Blocked(
                ReconcileBlockers.SnapshotFailed,
                $"cannot take the pre-hibernation backup: {error}",
                $"Fix the cause, or revert spec.hibernate. The operator retries within {Duration.Format(BackupSchedule.RetryDelay)}"
            );
        }

        // A plan has no clock. With an earlier time, the error of the last attempt would count as this backup's.
        var now = Live.Backup?.Now ?? context.Record.Backups?.AttemptedAt.AddSeconds(1) ?? DateTimeOffset.UnixEpoch;
        return DecideWaitForManifest() ?? new Act(new RequestBackup(now));
    }

    protected override Decision<ValkeyStep> DecideStartRecording() =>
        DecideWaitForManifest()
        ?? Live.Members.Select(DecideFilePreparation).FirstOrDefault(decision => decision is not null)
        ?? new Act(new StartHibernation(Live.Cluster, context.Record with { Hibernates = true, SafetyBackupDueAt = null }));

    /// <summary>
    /// Until the primary stops, any failure needs the rules for repairs. For example, a primary that has just restarted may lack writes
    /// that only its replicas have. Afterwards, only running replicas know their offsets, which a failover needs if a volume is lost.
    /// </summary>
    protected override string? FindDataRisk()
    {
        if (!DeletionRules.IsPrimaryStatefulSetDeleted(Live))
        {
            return CanStopWithoutLoss ? null : "a member has failed before the primary has stopped";
        }

        return !Volumes.AreIntact && Live.Members.Any(member => member.Pod is { IsTerminating: false }) ? "a PVC is not intact" : null;
    }

    protected override Decision<ValkeyStep> DecideInterruption(string reason) => DecideWakeUp(reason);

    /// <summary>
    /// The replicas stop only after the primary has exited. A terminating primary waits for them to confirm its writes, so that their
    /// volumes are complete too. If they stopped first, the primary could acknowledge writes that exist on one volume only.
    /// </summary>
    protected override Decision<ValkeyStep>? DecideMemberShutdown() =>
        DecideStop([Live.Primary]) ?? DecideStop([.. Live.Slots.Where(slot => slot.Index != Live.Primary.Index)]);

    protected override Decision<ValkeyStep>? DecideManifestRefusal() => new AcceptanceRules(context).DecideRefusal();

    /// <summary>The replicas may start first, which must not look like a failed primary.</summary>
    protected override Decision<ValkeyStep> DecideWakeUp(string reason) =>
        new Act(
            new WriteRecord(
                context.Record with
                {
                    Hibernates = false,
                    IsResuming = DeletionRules.IsPrimaryStatefulSetDeleted(Live),
                    IsApplied = false,
                },
                reason
            )
        );

    /// <summary>Hibernation can outlast the certificate, so the objects stay up to date.</summary>
    protected override Decision<ValkeyStep> DecideWhileStopped() =>
        ObjectRules.DecideObjectApply(context)
        ?? ObjectRules.DecideDriftRevert(context)
        ?? CompletionRules.DecideRolloutCompletion(context)
        ?? new Converged();

    private static ScheduledBackups ReadBackups(ValkeyLive live) =>
        live.Record!.BackupState.Schedule(live.Backup ?? new(DateTimeOffset.UnixEpoch));

    private Decision<ValkeyStep>? DecideWaitForManifest() => context.Desired.IsFromRecord ? RolloutRules.DecideWaitForManifest() : null;

    /// <summary>A server refuses to exit during its first rewrite, and must be able to load its files within the memory limit.</summary>
    private Decision<ValkeyStep>? DecideFilePreparation(MemberLive member) =>
        member.Server is { IsRewriting: true }
            ? DataChecks.DecideWaitForRewrite(context, member)
            : DataChecks.DecideMemoryFitBeforeRestart(context, member);

    private Decision<ValkeyStep>? DecideStop(List<MemberLive> members)
    {
        bool HasStatefulSet(MemberLive member) => Live.Objects.ContainsKey(ObjectId.ForMember(member.Index));
        if (members.Find(member => HasStatefulSet(member) && !Live.Terminating.Contains(ObjectId.ForMember(member.Index))) is { } running)
        {
            return new Act(new StopMember(running.Index));
        }

        return ObjectRules.DecideWaitForRemoval(context, members.Where(member => HasStatefulSet(member) || member.Pod is not null));
    }
}
