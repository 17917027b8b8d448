using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Postpones the steps that would destroy data because of a setting that was added outside Git.</summary>
internal static class AddedSettingRules
{
    /// <summary>With these variables, a restarted member forms its own cluster or no longer finds its data.</summary>
    private static readonly string[] DestructiveVariables = ["ETCD_FORCE_NEW_CLUSTER", "ETCD_DATA_DIR", "ETCD_WAL_DIR", "ETCD_CONFIG_FILE"];

    /// <summary>Blocks the deletion of StatefulSets whose PVCs must be kept.</summary>
    public static Blocked? BlockStop(EtcdPlanningContext context, params IEnumerable<MemberLive> members) =>
        members.Where(member => member is { StatefulSet.DeletesClaim: true, Claim.Terminating: false }).ToArray() is [_, ..] affected
            ? new(
                ReconcileBlockers.DestructiveSetting,
                $"cannot stop {context.JoinNames(affected)}: because of persistentVolumeClaimRetentionPolicy or a PVC's ownerReferences, "
                    + "Kubernetes would delete the data together with the StatefulSet",
                ReconcileBlockers.RemoveSettingRemediation
            )
            : null;

    public static Blocked? BlockStart(EtcdPlanningContext context, Decision<EtcdStep> decision) =>
        (decision as Act)?.Step switch
        {
            EtcdStep.UpdateMember restart => BlockRestart(context, restart.Index),
            EtcdStep.RestoreMember restore => BlockRestart(context, restore.Index),
            EtcdStep.RevertDrift { Index: { } index } when context.FindMember(index) is { Pod: null } => BlockRestart(context, index),
            _ => null,
        };

    private static Blocked? BlockRestart(EtcdPlanningContext context, int index)
    {
        string[] targets = [$"StatefulSet/{context.GetName(index)}", $"ConfigMap/{context.Names.GetBootName(index)}"];
        var addition = context.Live.Drifts.FirstOrDefault(drift =>
            drift.IsAddition
            && targets.Contains(drift.Target)
            && DestructiveVariables.Any(name => drift.Path.Contains(name, StringComparison.Ordinal))
        );
        return addition is null
            ? null
            : new(
                ReconcileBlockers.DestructiveSetting,
                $"cannot restart {context.GetName(index)}: {addition.Location} was added outside Git, and the member could lose its data",
                ReconcileBlockers.RemoveSettingRemediation
            );
    }
}
