using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>A change of members that was admitted once, and is finished outside of maintenance windows, too.</summary>
internal static class BegunChange
{
    public static bool IsContinuedBy(EtcdLive live, EtcdStep step)
    {
        // What was announced was admitted, and takes effect before its own step.
        if (live.Record is { Intent: EtcdIntent.Update or EtcdIntent.Remove })
        {
            return true;
        }

        // A restore or a deletion is a change of its own, whatever restarts are left to do.
        return live.Record is { HasBegun: true } && !LeadsToStop(live, step);
    }

    private static bool LeadsToStop(EtcdLive live, EtcdStep step) =>
        step is EtcdStep.EndRestore || (step is EtcdStep.WriteRecord write && write.StopsCluster(live));
}
