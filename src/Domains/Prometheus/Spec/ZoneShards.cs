using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// The settings for zone-aware sharding (<c>shardingStrategy: {mode: Topology}</c>). To avoid cross-zone traffic, each shard scrapes the
/// monitors' targets in only one zone. If a zone has several shards, the zone's targets are divided among them by address.
/// </summary>
/// <param name="Zones">The values of the node label <see cref="NodeLabel"/>.</param>
/// <param name="ShardsPerZone">The number of shards in each zone, which is at least 1.</param>
public sealed record ZoneShards(ImmutableArray<string> Zones, long ShardsPerZone)
{
    /// <summary>
    /// The node label that contains the zone (https://kubernetes.io/docs/reference/labels-annotations-taints/#topologykubernetesiozone).
    /// </summary>
    public const string NodeLabel = "topology.kubernetes.io/zone";

    private const string TopologyMode = "Topology";

    /// <summary>Reads the settings from a spec. Returns null if targets are sharded by address only.</summary>
    public static ZoneShards? FromSpec(SpecNode spec)
    {
        var zones = GetZones(spec);
        if (spec["shardingStrategy"]["mode"].Text != TopologyMode || zones.Length == 0)
        {
            return null;
        }

        var shardsPerZone = Math.Max(1, GetShardCount(spec) / zones.Length);
        return new ZoneShards(zones, shardsPerZone);
    }

    /// <summary>
    /// Returns the name of the external label that contains a shard's zone, or an empty string if the label is disabled. The name does not
    /// depend on the list of zones.
    /// </summary>
    public static string GetExternalLabel(SpecNode spec)
    {
        var strategy = spec["shardingStrategy"];
        var shardsByZone = strategy["mode"].Text == TopologyMode && strategy["topology"].Exists;
        if (!shardsByZone)
        {
            return "";
        }

        return strategy["topology"]["externalLabelName"].Text ?? "zone";
    }

    /// <summary>
    /// Returns an error message if the sharding settings would leave a target unscraped or assign a target to several shards. Returns null
    /// if the settings are valid.
    /// </summary>
    public static string? FindError(SpecNode spec)
    {
        if (spec["shardingStrategy"]["mode"].Text != TopologyMode)
        {
            return null;
        }

        var zones = GetZones(spec);
        var shardCount = GetShardCount(spec);

        if (zones.Length == 0)
        {
            return "topology.values is empty, so no targets would be scraped. List the zones that your nodes run in";
        }

        if (zones.Distinct().Count() < zones.Length)
        {
            return "duplicate zone in topology.values. The zone's targets would be scraped twice, so list each zone only once";
        }

        return shardCount % zones.Length != 0
            ? $"cannot divide {Plural.Format(shardCount, "shard")} evenly among {zones.Length} zones. Some targets would be "
                + $"missed or scraped twice. Set spec.shards to a multiple of {zones.Length}"
            : null;
    }

    /// <summary>
    /// Returns the zone of a shard. Zones are assigned round-robin, so adding a shard to each zone does not move the existing shards to
    /// other zones. Round-robin assignment also lets resharding use the same formula with or without zones. Shard <c>i</c> of <c>n</c>
    /// scrapes the targets whose hash modulo <c>n</c> is <c>i</c>.
    /// </summary>
    public string GetZone(int shard) => Zones[shard % Zones.Length];

    public int GetIndexInZone(int shard) => shard / Zones.Length;

    private static ImmutableArray<string> GetZones(SpecNode spec) => [.. spec["shardingStrategy"]["topology"]["values"].Texts];

    private static long GetShardCount(SpecNode spec) => Math.Max(1, spec["shards"].WholeNumber ?? 1);
}
