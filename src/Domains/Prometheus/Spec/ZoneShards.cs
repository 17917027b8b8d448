using System.Collections.Immutable;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// Shards that each scrape the monitors' targets of one zone, so that nothing is scraped across zones
/// (<c>shardingStrategy: {mode: Topology}</c>). Several shards of a zone divide its targets by their address.
/// </summary>
/// <param name="Zones">Values of the nodes' label <see cref="NodeLabel"/>.</param>
/// <param name="PerZone">At least 1.</param>
public sealed record ZoneShards(ImmutableArray<string> Zones, long PerZone)
{
    /// <summary>https://kubernetes.io/docs/reference/labels-annotations-taints/#topologykubernetesiozone</summary>
    public const string NodeLabel = "topology.kubernetes.io/zone";

    private const string Mode = "Topology";

    /// <summary>Null where targets are divided by their address alone.</summary>
    public static ZoneShards? FromSpec(SpecNode spec)
    {
        var strategy = spec["shardingStrategy"];
        var zones = ZonesOf(spec);
        return strategy["mode"].Text == Mode && zones.Length > 0 ? new(zones, Math.Max(1, ShardsOf(spec) / zones.Length)) : null;
    }

    /// <summary>Returns the label with a shard's zone in its samples. Empty if there is none. It does not depend on the zones.</summary>
    public static string GetExternalLabel(SpecNode spec)
    {
        var strategy = spec["shardingStrategy"];
        return strategy["mode"].Text == Mode && strategy["topology"].Exists ? strategy["topology"]["externalLabelName"].Text ?? "zone" : "";
    }

    /// <summary>Why some targets would be scraped by no shard, or by several; null where each is by one.</summary>
    public static string? Fault(SpecNode spec)
    {
        var zones = ZonesOf(spec);
        var shards = ShardsOf(spec);
        if (spec["shardingStrategy"]["mode"].Text != Mode)
        {
            return null;
        }

        if (zones.Length == 0)
        {
            return "names no zone in topology.values, so that nothing would be scraped; name those of the nodes";
        }

        if (zones.Distinct().Count() < zones.Length)
        {
            return "names a zone twice, so that its targets would be scraped twice; name each once";
        }

        return shards % zones.Length != 0
            ? $"divides {shards} shards among {zones.Length} zones, so that some targets would be scraped by none or by two; give "
                + $"spec.shards {zones.Length} or a multiple of it"
            : null;
    }

    /// <summary>
    /// Neighbours are of different zones, so that a further shard for each zone leaves the others where they are, and shard
    /// i of n has the targets that leave i when divided by n, as without zones.
    /// </summary>
    public string ZoneOf(int shard) => Zones[shard % Zones.Length];

    /// <summary>Its number among those of its zone.</summary>
    public int PlaceOf(int shard) => shard / Zones.Length;

    private static ImmutableArray<string> ZonesOf(SpecNode spec) => [.. spec["shardingStrategy"]["topology"]["values"].Texts];

    private static long ShardsOf(SpecNode spec) => Math.Max(1, spec["shards"].WholeNumber ?? 1);
}
