using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// Finds the firing alerts that another number of shards can move. A shard that loses a target reports its alerts as resolved for 15
/// minutes, while the new shard fires them. Muting the old shard could hide a real incident, so the targets move only when it is quiet.
/// </summary>
internal static class MovedAlerts
{
    /// <summary>Returns no alerts once a replica has changed its share, because going back would move the targets again.</summary>
    public static List<LoadedAlertRule> List(SpecNode spec, PrometheusLive live)
    {
        var shardCount = live.Confirmed?.Shards.FirstOrDefault()?.ScrapingShards ?? 0;
        var replicas = live.Shards.Where(shard => shard.Index < shardCount).SelectMany(shard => shard.Replicas).ToList();
        var willMoveTargets =
            shardCount != (spec["shards"].WholeNumber ?? 1)
            && spec["replicas"].WholeNumber != 0
            && replicas.TrueForAll(replica => (replica.GetProcess()?.ScrapingShards ?? shardCount) == shardCount);
        var sendsAlerts = spec["alerting"]["alertmanagers"].Count > 0 || spec["additionalAlertManagerConfigs"].Exists;

        // A watchdog reads no target, so it fires on every shard.
        return willMoveTargets && sendsAlerts
            ?
            [
                .. replicas
                    .SelectMany(replica => replica.ListAlertRules())
                    .Where(rule => rule.IsFiring && !rule.Expression.StartsWith("vector(", StringComparison.Ordinal)),
            ]
            : [];
    }

    public static bool HoldShards(PrometheusManifest manifest, PrometheusLive live) =>
        List(manifest.Prometheus.Spec, live).Count > 0 && !HealthApproval.IsApproved(manifest);
}
