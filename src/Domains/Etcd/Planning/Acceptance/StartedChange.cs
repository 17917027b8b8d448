using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Recognizes a member change that has already started. Such a change may finish outside the maintenance window.</summary>
internal static class StartedChange
{
    public static bool IsContinuedBy(EtcdLive live, EtcdStep step)
    {
        // A restart or removal in the cluster record has already passed the maintenance window check. The change counts as started once it
        // is recorded, even before its step runs.
        if (live.Record is { Intent: EtcdIntent.Update or EtcdIntent.Remove })
        {
            return true;
        }

        // A restore or deletion is a separate change, even if restarts are still pending.
        return live.Record is { HasBegun: true } && !LeadsToStop(live, step);
    }

    private static bool LeadsToStop(EtcdLive live, EtcdStep step) =>
        step is EtcdStep.EndRestore || (step is EtcdStep.WriteRecord write && write.StopsCluster(live));
}
