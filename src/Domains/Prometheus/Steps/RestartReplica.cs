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
                var gap = HasOthers(before) ? "the other replicas of the shard scrape meanwhile" : "nothing is scraped until it is back";
                return $"its history is lost, since it has no volume; {gap}";
            }

            return HasOthers(before)
                ? "none while the other replicas of the shard scrape; its own series have a gap"
                : "a gap: this is the only replica of its shard, and nothing is scraped until it is back";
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
