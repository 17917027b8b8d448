using GitOpsOperator.Domains.Valkey.Planning;
using GitOpsOperator.Domains.Valkey.Rendering;
using GitOpsOperator.Reconcile.Backups.Scheduling;
using GitOpsOperator.Reconcile.Backups.Steps;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Preflight.Admission;
using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Valkey.Backups;

/// <summary>Fits the steps of backups into the passes in which the planner has nothing to do.</summary>
internal sealed class BackupRules(ValkeyDesired desired, ValkeyLive live, ValkeyRecord record, BackupLive backup)
    : BackupPlanner(live.Cluster.Name, live.Names.Backups, record.BackupState, backup)
{
    protected override bool IsBeingDeleted => desired.RequestsDeletion(record);

    protected override string? RestoredName => desired.Spec.Restore?.File;

    private bool IsAwaited => Backups.LacksSafetyBackup && desired.Spec.Hibernate && live.Members.All(live.IsHealthy);

    private bool IsServing =>
        live.HasPrimary && record is { Operation: null, Hibernates: false } && FailoverRules.HasUndisputedPrimary(new(desired, live));

    public static Planner<ValkeyLive, ValkeyStep> CreatePlanner(ValkeyDesired desired, KubernetesView? view) =>
        ValkeyPlanner.Create(desired, isForLoop: true, (live, decision) => Decide(desired, live, decision), view) with
        {
            ListBackupWrites = live => ListWrites(desired, live),
            AwaitFirstUpload = live =>
                live is { Record: { Hibernates: false, IsDeleted: false } record, Backup: { } backup }
                    ? record.BackupState.Schedule(backup).Schedule?.AwaitFirstUpload<ValkeyStep>()
                    : null,
        };

    /// <summary>The status ignores the steps of a backup, but must not converge while the first upload is pending.</summary>
    public static Decision<ValkeyStep> DecideWithoutBackupStep(ValkeyDesired desired, ValkeyLive live, KubernetesView? view)
    {
        var planner = CreatePlanner(desired, view);
        return planner.AddUploadWait(live, planner.Next(live with { Backup = null }).Decision);
    }

    /// <param name="plannerDecision">The planner's decision, or null if its step is postponed.</param>
    /// <returns>Null if the planner's decision stays.</returns>
    public static BackupStep? Decide(ValkeyDesired desired, ValkeyLive live, Decision<ValkeyStep>? plannerDecision)
    {
        // A step that keeps failing, for example because of a quota, must not stop the backups.
        var hasNextStep = plannerDecision is Decision<ValkeyStep>.Act && live.FailedStep is null;
        if (hasNextStep || desired.Manifest.IsSuspended || live.Obstacle is not null)
        {
            return null;
        }

        // A change in progress would restart the member that the pod copies.
        var rules = live is { Record: { } record, Backup: { } backup } ? new BackupRules(desired, live, record, backup) : null;
        return rules is { IsBeingDeleted: true } or { IsServing: true }
            ? rules.DecideAttempt(mayStart: plannerDecision is not Decision<ValkeyStep>.Progress || rules.IsAwaited)
            : null;
    }

    /// <summary>A command may not know the operator's image, so the server's image stands in for it.</summary>
    public static IEnumerable<ObjectWrite> ListWrites(ValkeyDesired desired, ValkeyLive live)
    {
        var takesBackups = desired.Spec.Hibernate ? live.Record is not { Hibernates: true } : desired.Spec.Backup is not null;
        if (!takesBackups || desired.RequestsDeletion(live.Record))
        {
            yield break;
        }

        var record = (live.Record ?? desired.CreateRecord() with { Uid = "new" }) with { Spec = desired.Spec };
        var memberPod = new ValkeyRendering(desired, record).RenderStatefulSet(memberIndex: 0, existing: null).Spec.Template.Spec;
        var rendering = new BackupRendering(desired, record);
        yield return new ObjectWrite.Apply(rendering.RenderClaim());
        yield return new ObjectWrite.Apply(
            rendering.RenderPod(
                live.Primary,
                memberPod,
                new(DateTimeOffset.UnixEpoch, Settings: ""),
                desired.OperatorImage ?? memberPod.Containers[0].Image
            )
        );
    }

    public static ClusterReport AddBackupStatus(ClusterReport report, ValkeyDesired desired, ValkeyLive live)
    {
        if (live is not { Record: { } record, Backup: { } backupLive })
        {
            return report;
        }

        var conditions = new BackupConditions(live.Cluster, record.ReadCatalog(), live.Names.BackupClaim, backupLive.ClaimUid);
        report = report with { Conditions = report.Conditions.AddRange(conditions.ReportKeptSnapshots()) };
        if (record.Hibernates || new BackupRules(desired, live, record, backupLive).Backups.Schedule is not { } schedule)
        {
            return report;
        }

        var isOverdue = backupLive.Pod is null && schedule.IsOverdue(backupLive.Now);
        return report with
        {
            // No backup is due while an import waits for its cutover.
            Backup = record.Operation is Operation.Bootstrap ? null : schedule.CreateReport(conditions.Available),
            Conditions = report.Conditions.Add(conditions.ReportSchedule(schedule, isOverdue)),
        };
    }

    /// <summary>The pod connects as a replica, so it must stay away from a primary whose fence counts replicas.</summary>
    protected override BackupStep Start(BackupAction.Start attempt)
    {
        var completeReplica = live.Replicas.LastOrDefault(member =>
            live.IsSynchronized(member) && member.Server is { HasSkippedCommands: false }
        );
        var unfencedPrimary = record.IsFenced ? null : live.Primary;
        var source = SnapshotRequest.IsDeletion(attempt.Request) ? live.Primary : completeReplica ?? unfencedPrimary;
        return source is null
            ? RecordFailure("no replica has a complete copy of the primary's data")
            : new StartBackup(source.Index, live.Names.GetMember(source.Index), attempt);
    }

    protected override Finding? FindViolation()
    {
        var violations = new PolicyViolations(desired.Manifest.Policy, "Valkey", desired.Manifest with { Spec = record.Spec });
        return violations.Cluster ?? violations.Pods;
    }

    protected override IClusterRecord AddOutcome(BackupHistory history) =>
        record.WithBackups(record.BackupState.WithOutcome(history, RestoredName));
}
