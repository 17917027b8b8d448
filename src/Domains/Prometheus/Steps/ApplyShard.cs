using GitOpsOperator.Domains.Prometheus.Live;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>The steps that are specific to Prometheus or that have Prometheus-specific descriptions.</summary>
public static partial class PrometheusStep
{
    /// <summary>Applies a shard's StatefulSet or DaemonSet.</summary>
    public sealed record ApplyShard(int Shard, int Replicas, bool IsNew) : ServerStep.ApplySet(Shard, Replicas, IsNew)
    {
        /// <inheritdoc/>
        protected override string What => "the shard";

        /// <inheritdoc/>
        protected override string Impact(ServersLive before)
        {
            var isAgent = ((PrometheusLive)before).Names.Mode.IsAgent;
            if (!IsNew)
            {
                return Replicas == 0 && !isAgent ? "the shard's data remains on its volumes but can no longer be queried" : "";
            }

            if (HasPods(before))
            {
                return "none: the pods keep running";
            }

            return isAgent ? "none" : "none: the new replicas start without historical data";
        }
    }
}
