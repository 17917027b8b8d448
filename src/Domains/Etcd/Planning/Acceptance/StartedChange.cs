using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Recognizes a member change that has already started. Such a change may finish outside the maintenance window.</summary>
internal static class StartedChange
{
    public static bool IsContinuedBy(EtcdLive live, EtcdStep step)
    {
        // A restart or removal passes the maintenance window check before it is written to the cluster record. From then on, the change
        // counts as started, even if its step has not run yet.
        if (live.Record is { Intent: EtcdIntent.Update or EtcdIntent.Remove })
        {
            return true;
        }

        // A restore or cluster deletion needs its own maintenance window, even if a rolling restart has already started.
        return live.Record is { HasBegun: true } && !LeadsToStop(live, step);
    }

    private static bool LeadsToStop(EtcdLive live, EtcdStep step) =>
        step is EtcdStep.EndRestore || (step is EtcdStep.WriteRecord write && write.StopsCluster(live));
}
