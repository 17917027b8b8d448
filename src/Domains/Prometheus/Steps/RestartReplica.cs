using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Prometheus.Steps;

public static partial class PrometheusStep
{
    /// <summary>Deletes the pod of a replica, so that its StatefulSet or DaemonSet recreates it.</summary>
    public sealed record RestartReplica(int Shard, int Ordinal, string PodUid) : ServerStep.Restart(Shard, Ordinal, PodUid)
    {
        /// <inheritdoc/>
        protected override string Impact(ServersLive before)
        {
            if (LosesHistory(before))
            {
                var gap = HasOthers(before) ? "The shard's other replicas keep scraping" : "Scraping stops until the replica is ready";
                return $"the replica loses its data, because it has no persistent volume. {gap}";
            }

            return HasOthers(before)
                ? "none: the shard's other replicas keep scraping, but this replica's data will have a gap"
                : "the shard's targets are not scraped while its only replica restarts";
        }

        /// <inheritdoc/>
        protected override RiskClass Risk(ServersLive before)
        {
            if (LosesHistory(before))
            {
                return RiskClass.Data;
            }

            return HasOthers(before) ? RiskClass.Availability : RiskClass.Outage;
        }

        private bool LosesHistory(ServersLive before) =>
            !((PrometheusLive)before).Names.Mode.IsAgent
            && before.Shard(Shard)!.Replicas.Any(replica => replica.PodUid == PodUid && replica.DataInPod);
    }
}
