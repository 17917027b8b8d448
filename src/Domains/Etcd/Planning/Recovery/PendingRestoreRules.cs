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
    public static Decision<EtcdStep>? Decide(EtcdPlanningContext context)
    {
        var restoring = SuccessionRules.Succeed(context);
        return restoring is Blocked && Upkeep(context, SelectionMode.Normal).Decision is { } upkeep and (Act or Progress)
            ? upkeep
            : restoring;
    }

    /// <summary>Selects the next decision for the running cluster. Selects nothing if the cluster is not running.</summary>
    public static Selection Upkeep(EtcdPlanningContext context, SelectionMode mode)
    {
        var record = context.Record;
        if (record is not { ClusterId: not null, Hibernates: false, Successor: { IsRestored: false, OnlyWithoutQuorum: false } successor })
        {
            return default;
        }

        var rules = PlannerRules.After(PlannerRules.Successor).Where(rule => !rule.HasAny(RuleTraits.RollsOut));
        var next = mode.Select(WithoutRestore(context, successor), rules);
        var replacesCluster =
            next.Decision is Act { Step: EtcdStep.WriteRecord { Record: var written } }
            && (written.Successor != successor || written.Deleted != record.Deleted);
        return replacesCluster ? default : next;
    }

    /// <summary>
    /// Returns a planning context that hides the pending restore from the other rules. The context shows the accepted manifest as the
    /// latest manifest in Git, and omits the first member of the restored cluster.
    /// </summary>
    private static EtcdPlanningContext WithoutRestore(EtcdPlanningContext context, SuccessorCluster successor)
    {
        var desired = context.Desired with { Source = context.Accepted.Source };
        var live = context.Live with
        {
            Members = context.Live.Members.RemoveAll(member => member.Index == successor.Seed),
            AskedSnapshotFault = context.Live.AskedSnapshotFault ?? Overwritten(context, successor),
        };
        return new(desired, live, context.Hashes, context.Gate) { IsPostponed = context.IsPostponed };
    }

    /// <summary>
    /// Returns an error message if the next snapshot in the rotation would overwrite the file to be restored. Otherwise returns null.
    /// </summary>
    private static string? Overwritten(EtcdPlanningContext context, SuccessorCluster successor)
    {
        var next = KeptSnapshot.FileAfter(context.Record.Snapshot, context.Accepted.Spec.KeptSnapshots);
        return successor.From is { } from && from.File == next && RestoreRequest.IsOnOwnClaim(context, from)
            ? $"the snapshot would overwrite {next}, which spec.restore needs. Backups resume when the restore is complete or canceled"
            : null;
    }
}
