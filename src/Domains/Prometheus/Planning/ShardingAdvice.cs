using System.Collections.Immutable;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>The warning for changed zones: each shard gives targets to the others, so no order of reloads avoids a gap.</summary>
internal static class ShardingAdvice
{
    public static IEnumerable<string> ListZoneChangeWarnings(PrometheusDesired desired, PrometheusLive live)
    {
        // A single shard keeps all targets until the others have found theirs, and takes all of them before the others let go.
        if (
            live.Confirmed is { Own: { } before, Shards: [{ ScrapingShards: > 1 }, ..] }
            && desired.Shards > 1
            && !ZonesOf(before.Spec).SequenceEqual(ZonesOf(desired.Spec))
        )
        {
            yield return "spec.shardingStrategy divides the targets in another way, and the shards load that one after the other: "
                + "until the last one has found its targets, which may take minutes, some are scraped twice and some not at all";
        }
    }

    private static ImmutableArray<string> ZonesOf(SpecNode spec) => ZoneShards.FromSpec(spec)?.Zones ?? [];
}
