using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// Finds the firing alerts that another number of shards can move. A shard that loses a target reports its alerts as resolved for 15
/// minutes, while the new shard fires them. Muting the old shard could hide a real incident, so the targets move only when it is quiet.
/// </summary>
internal static class MovedAlerts
{
    public static List<LoadedAlertRule> List(SpecNode spec, PrometheusLive live)
    {
        var rulesByShard = ListMovingShards(spec, live)
            .ConvertAll(shard => shard.Replicas.SelectMany(replica => replica.ListAlertRules()).Where(rule => rule.IsFiring).ToList());

        // A watchdog fires on every shard, and so does absent() unless a shard has the series. One shard has no other to contradict it.
        bool FiresEverywhere(LoadedAlertRule rule) =>
            rulesByShard.TrueForAll(rules => rules.Exists(other => other.Expression == rule.Expression));
        bool CanMove(LoadedAlertRule rule) => rule.NeedsSeries || (spec["shards"].WholeNumber > 1 && !FiresEverywhere(rule));

        return [.. rulesByShard.SelectMany(rules => rules).Where(CanMove)];
    }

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
        if (shardCount == (spec["shards"].WholeNumber ?? 1) || spec["replicas"].WholeNumber == 0 || !PrometheusManifest.SendsAlerts(spec))
        {
            return [];
        }

        var shards = live.Shards.Where(shard => shard.Index < shardCount).ToList();
        var processes = shards.SelectMany(shard => shard.Replicas).Select(replica => replica.GetProcess());
        return processes.Any(process => process is { IsAssumed: false } && process.ScrapingShards != shardCount) ? [] : shards;
    }
}
