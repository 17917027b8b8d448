namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>
/// Reports a change of the zones for zone-aware sharding. Such a change makes every shard hand targets over to other shards. Some
/// targets are temporarily not scraped, regardless of the order in which the shards reload.
/// </summary>
internal static class ShardingAdvice
{
    public static IEnumerable<string> ListScrapeGaps(PrometheusDesired desired, PrometheusLive live)
    {
        // Scaling from or to a single shard causes no gap in scraping, because that shard scrapes all targets during the transition.
        if (
            live.Confirmed is { Settings: { } confirmedSettings, Shards: [{ ScrapingShards: > 1 }, ..] }
            && desired.Shards > 1
            && !GetZones(confirmedSettings.Spec).SequenceEqual(GetZones(desired.Spec))
        )
        {
            yield return "the change to spec.shardingStrategy moves targets between shards, and the shards reload one at a time. "
                + "Until all shards have discovered their targets, some targets are scraped twice and others are not scraped. "
                + "This can take several minutes";
        }
    }

    private static ImmutableArray<string> GetZones(SpecNode spec) => ZoneShards.FromSpec(spec)?.Zones ?? [];
}
