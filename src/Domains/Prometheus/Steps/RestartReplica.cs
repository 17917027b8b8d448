using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Decisions.Steps;

namespace GitOpsOperator.Domains.Prometheus.Steps;

public static partial class PrometheusStep
{
    /// <summary>Deletes the pod of a replica, so that its StatefulSet or DaemonSet recreates it.</summary>
    public sealed record RestartReplica(int Shard, int Ordinal, string PodUid) : ServerStep.Restart(Shard, Ordinal, PodUid)
    {
        /// <summary>Whether the replica is a DaemonSet agent. The agents on other nodes do not share its targets.</summary>
        public bool OnEachNode { get; init; }

        protected override string DataNoun => "samples";

        protected override string DescribeImpact(ServersLive liveBefore)
        {
            if (OnEachNode)
            {
                return "the targets on this agent's node are not scraped until the agent is ready";
            }

            var peerAvailability = GetBestPeerAvailability(liveBefore);
            var scrapeImpact = DescribeScrapeImpact(peerAvailability);
            if (LosesHistory(liveBefore))
            {
                return $"{scrapeImpact}. The replica loses its data, because it has no persistent volume";
            }

            return peerAvailability == Availability.Serving ? $"{scrapeImpact}, but this replica's data will have a gap" : scrapeImpact;
        }

        private static string DescribeScrapeImpact(Availability? peerAvailability) =>
            peerAvailability switch
            {
                null => "the shard's targets are not scraped while its only replica restarts",
                Availability.Down => "the shard's targets are not scraped until a replica is ready, because the other replicas are down",
                Availability.Unresponsive => "the shard's targets may not be scraped, because no other replica responds",
                _ => "the shard's other replicas keep scraping",
            };

        protected override RiskClass GetRisk(ServersLive liveBefore)
        {
            if (LosesHistory(liveBefore))
            {
                return RiskClass.Data;
            }

            return HasPeers(liveBefore) ? RiskClass.Availability : RiskClass.Outage;
        }

        private bool LosesHistory(ServersLive liveBefore) => !((PrometheusLive)liveBefore).Names.Mode.IsAgent && DeletesData(liveBefore);
    }
}
