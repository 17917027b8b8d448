using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Decisions;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>
/// Compares the first upgraded replica with a replica of the previous version. The upgraded replica must scrape about as many targets as
/// the old replica. <see cref="Monitoring.Health.HealthCanary"/> compares the health checks.
/// </summary>
internal static class CanaryComparison
{
    /// <summary>
    /// The minimum target count of the upgraded replica, as a fraction of the old replica's count. The counts do not have to be equal,
    /// because some targets are always down and each replica sees different failures.
    /// </summary>
    private const double MinTargetRatio = 0.9;

    /// <summary>Returns a decision that pauses or blocks the upgrade, or null if the remaining replicas can be restarted.</summary>
    public static Decision<ServerStep>? DecideCanaryHold(PrometheusComparison context, ShardLive shard)
    {
        bool IsUpdated(ReplicaLive replica) => replica.TemplateHash == shard.Set!.TemplateHash;
        var reportingReplicas = shard.Replicas.Where(HasReportedTargets).ToList();
        var oldReplica = reportingReplicas.Find(replica => !IsUpdated(replica));
        var canary = reportingReplicas.Find(replica => IsUpdated(replica) && replica.Server!.Version != oldReplica?.Server!.Version);
        if (oldReplica is null || canary is null)
        {
            return null;
        }

        var oldProcess = oldReplica.GetProcess()!;
        var newProcess = canary.GetProcess()!;
        var oldTargets = oldProcess.Targets!;
        var newTargets = newProcess.Targets!;

        // Skip the comparison during a rollback. A replica of the faulty version must not block the return to the last known good version.
        if (newProcess.Release is { } release && release == context.Live.KeptHistory?.Version)
        {
            return null;
        }

        var canaryLabel = $"{context.GetPodName(shard, canary)} (version {newProcess.Version})";
        var oldReplicaLabel = $"{context.GetPodName(shard, oldReplica)} (version {oldProcess.Version})";
        if (IsStillDiscovering(newTargets, oldTargets))
        {
            return new Progress(
                WaitKind.Check,
                $"{canaryLabel} to scrape as many targets as {oldReplicaLabel}: {newTargets.Known} of {oldTargets.Known} so far"
            );
        }

        return newTargets.Up < oldTargets.Up * MinTargetRatio
            ? CreateRolloutBlock(
                $"{canaryLabel} has fewer healthy targets than {oldReplicaLabel}: {newTargets.Up} compared with {oldTargets.Up}"
            )
            : null;
    }

    /// <summary>Returns whether a replica has scraped too few targets to be compared with another replica.</summary>
    public static bool IsStillDiscovering(ScrapedTargets targets, ScrapedTargets baseline) =>
        targets.Known < baseline.Known * MinTargetRatio;

    private static bool HasReportedTargets(ReplicaLive replica) => replica.GetProcess() is { Targets: not null };

    private static Blocked CreateRolloutBlock(string reason) =>
        new(
            ServerBlockers.CanaryWorse,
            $"{reason}. The operator has paused the rollout",
            "Fix the errors shown on the upgraded replica's Targets page, or revert spec.version"
        );
}
