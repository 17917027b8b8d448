using GitOpsOperator.Domains.Prometheus.Steps;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Servers.Steps.ServerStep>;

namespace GitOpsOperator.Domains.Prometheus.Planning;

internal static class ModeRules
{
    /// <summary>
    /// Rejects adoption if prometheus-operator runs the agents in a different kind of workload (StatefulSet or DaemonSet) than
    /// <c>spec.mode</c> requires. Only a workload of the same kind can adopt the pods. Otherwise, the old agents would keep running next to
    /// the new ones, and every sample would be sent twice.
    /// </summary>
    public static Refused? OtherMode(PrometheusComparison context)
    {
        if (context.Live.OtherMode.FirstOrDefault(set => set.IsOthers) is not { } other)
        {
            return null;
        }

        var asked = context.Desired.OnEachNode ? NodeSet.Kind : "StatefulSet";
        return new(
            PrometheusBlockers.OtherMode,
            $"cannot take over {other.Kind} {other.Name} from prometheus-operator, because spec.mode in "
                + $"{context.Desired.Document.Location.Path} requires a {asked}",
            $"Set spec.mode to {other.Kind} until the takeover is complete. If you no longer need the existing pods, "
                + $"delete {other.Kind} {other.Name} instead"
        );
    }
}
