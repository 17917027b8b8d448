using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Decisions.Steps;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>The steps that are specific to Prometheus or that have Prometheus-specific descriptions.</summary>
public static partial class PrometheusStep
{
    /// <summary>Applies a shard's StatefulSet or DaemonSet.</summary>
    public sealed record ApplyShard(int Shard, int Replicas, bool IsNew) : ServerStep.ApplySet(Shard, Replicas, IsNew)
    {
        /// <summary>Whether the manifest keeps the volumes of removed replicas.</summary>
        public bool KeepsVolumes { get; init; }

        protected override string WorkloadNoun => "the shard";

        protected override ClientImpact DescribeImpact(ServersLive liveBefore)
        {
            var isAgent = ((PrometheusLive)liveBefore).Names.Mode.IsAgent;
            if (!IsNew)
            {
                var stopsShardWithData = Replicas == 0 && !isAgent;
                return stopsShardWithData ? DescribeStopImpact(liveBefore.FindShard(Shard)!) : "";
            }

            if (HasPods(liveBefore))
            {
                return DescribeKeptPods(liveBefore, Shard);
            }

            // A shard that has run before may have left its volumes behind.
            var hasRunBefore = Shard < liveBefore.Confirmed?.ShardCount;
            return isAgent || hasRunBefore ? ClientImpact.None : ClientImpact.NoneBecause("the new replicas start without historical data");
        }

        private string DescribeStopImpact(ShardLive shard)
        {
            if (shard.Set!.Claim is null)
            {
                return shard.Replicas.Any(replica => replica.HoldsData)
                    ? "the shard's data is lost, because it has no persistent volumes"
                    : "";
            }

            return KeepsVolumes
                ? "the shard's data remains on its volumes but can no longer be queried"
                : "the shard's data is deleted with its volumes, because persistentVolumeClaimRetentionPolicy.whenScaled is Delete";
        }
    }
}
