using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Continues repairs and backups while a restore of the cluster is blocked or postponed. The restore can wait for days. Meanwhile, the
/// cluster serves clients and runs the accepted manifest.
/// </summary>
internal static class PendingRestoreRules
{
    /// <summary>Continues the restore. If the restore is blocked, work on the running cluster takes precedence.</summary>
    public static Decision<EtcdStep>? RestoreOrMaintain(EtcdPlanningContext context)
    {
        var restoreDecision = SuccessionRules.AdvanceRestore(context);
        var maintenance = restoreDecision is Blocked ? SelectMaintenance(context, SelectionMode.Normal).Decision : null;
        return maintenance is Act or Progress ? maintenance : restoreDecision;
    }

    /// <summary>Selects the next decision for the running cluster. Selects nothing if the cluster is not running.</summary>
    public static Selection SelectMaintenance(EtcdPlanningContext context, SelectionMode mode)
    {
        var record = context.Record;
        var isRunning = record is { ClusterId: not null, Hibernates: false };
        if (!isRunning || record.Successor is not { IsRestored: false, OnlyWithoutQuorum: false } successor)
        {
            return default;
        }

        var rules = PlannerRules.ListAfter(PlannerRules.Successor).Where(rule => !rule.HasAny(RuleTraits.RollsOut));
        var selection = mode.Select(WithoutRestore(context, successor), rules);
        var replacesCluster =
            selection.Decision is Act { Step: EtcdStep.WriteRecord { Record: var newRecord } }
            && (newRecord.Successor != successor || newRecord.Deleted != record.Deleted);
        return replacesCluster ? default : selection;
    }

    private static EtcdPlanningContext WithoutRestore(EtcdPlanningContext context, SuccessorCluster successor)
    {
        var desired = context.Desired with { Source = context.Accepted.Source };
        var live = context.Live with
        {
            Members = context.Live.Members.RemoveAll(member => member.Index == successor.Seed),
            RequestedSnapshotError = context.Live.RequestedSnapshotError ?? CheckOverwrite(context, successor),
        };
        return new(desired, live, context.Hashes, context.Gate) { IsPostponed = context.IsPostponed };
    }

    private static string? CheckOverwrite(EtcdPlanningContext context, SuccessorCluster successor)
    {
        var nextFile = KeptSnapshot.GetNextFileName(context.Record.Snapshot, context.Accepted.Spec.KeptSnapshots);
        return successor.From is { } source && source.File == nextFile && RestoreRequest.IsOnOwnClaim(context, source)
            ? $"the snapshot would overwrite {nextFile}, which spec.restore needs. Backups resume when the restore is complete or canceled"
            : null;
    }
}
