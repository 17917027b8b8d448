using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// Finds the firing alerts that another number of shards can move. A shard that loses a target reports its alerts as resolved for 15
/// minutes, while the new shard fires them. Muting the old shard could hide a real incident, so the targets move only when it is quiet.
/// </summary>
internal static class MovedAlerts
{
    /// <summary>A watchdog reads no target, so it fires on every shard.</summary>
    public static List<LoadedAlertRule> List(SpecNode spec, PrometheusLive live) =>
        [
            .. ListMovingShards(spec, live)
                .SelectMany(shard => shard.Replicas)
                .SelectMany(replica => replica.ListAlertRules())
                .Where(rule => rule.IsFiring && !rule.Expression.StartsWith("vector(", StringComparison.Ordinal)),
        ];

    public static bool HoldShards(PrometheusManifest manifest, PrometheusLive live)
    {
        static bool HasUnknownAlerts(ShardLive shard) =>
            shard.Replicas.Any(replica => replica.Running) && !shard.Replicas.Any(replica => replica.Server is { IsAssumed: false });

        var spec = manifest.Prometheus.Spec;
        return (List(spec, live).Count > 0 || ListMovingShards(spec, live).Exists(HasUnknownAlerts))
            && !HealthApproval.IsApproved(manifest);
    }

    /// <summary>Returns no shards once a replica has changed its share, because going back would move the targets again.</summary>
    private static List<ShardLive> ListMovingShards(SpecNode spec, PrometheusLive live)
    {
        var shardCount = live.Confirmed?.Shards.FirstOrDefault()?.ScrapingShards ?? 0;
        var sendsAlerts = spec["alerting"]["alertmanagers"].Count > 0 || spec["additionalAlertManagerConfigs"].Exists;
        if (shardCount == (spec["shards"].WholeNumber ?? 1) || spec["replicas"].WholeNumber == 0 || !sendsAlerts)
        {
            return [];
        }

        var shards = live.Shards.Where(shard => shard.Index < shardCount).ToList();
        var processes = shards.SelectMany(shard => shard.Replicas).Select(replica => replica.GetProcess());
        return processes.Any(process => process is { IsAssumed: false } && process.ScrapingShards != shardCount) ? [] : shards;
    }
}
