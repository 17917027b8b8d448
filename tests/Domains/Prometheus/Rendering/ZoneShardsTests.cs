using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Specs.Configuration;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>Tests topology sharding, in which each shard scrapes the targets of one zone.</summary>
public sealed class ZoneShardsTests
{
    /// <summary>Each target has one zone and one hash value, so every combination of the two must belong to exactly one shard.</summary>
    [Fact]
    public void Each_zone_partition_maps_to_exactly_one_shard()
    {
        for (var zones = 1; zones <= 5; zones++)
        {
            for (var perZone = 1; perZone <= 5; perZone++)
            {
                var shards = ZoneShards.FromSpec(Spec(zones, zones * perZone))!;
                Assert.Equal(perZone, shards.ShardsPerZone);
                Assert.Equal(
                    zones * perZone,
                    Enumerable
                        .Range(0, zones * perZone)
                        .Select(shard => (shards.GetZone(shard), shards.GetIndexInZone(shard)))
                        .Distinct()
                        .Count()
                );
                Assert.All(Enumerable.Range(0, zones * perZone), shard => Assert.InRange(shards.GetIndexInZone(shard), 0, perZone - 1));
            }
        }
    }

    [Theory]
    [InlineData(2, 4, null)]
    [InlineData(3, 3, null)]
    [InlineData(2, 1, "spec.shards to a multiple of 2")]
    [InlineData(2, 3, "spec.shards to a multiple of 2")]
    [InlineData(0, 1, "topology.values is empty")]
    public void Zone_and_shard_counts_that_would_miss_targets_are_reported(int zones, int shards, string? error)
    {
        var message = ZoneShards.FindError(Spec(zones, shards));

        Assert.Equal(error is null, message is null);
        Assert.Contains(error ?? "", message ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void Shard_is_scheduled_in_its_zone_and_selects_the_targets_of_that_zone()
    {
        var desired = PrometheusTestStates.Desired(
            "shards: 4\nnodeSelector: {disk: fast}\nshardingStrategy: {mode: Topology, topology: {values: [north, south]}}"
        );

        var pod = PrometheusRendering.RenderStatefulSet(desired, shard: 3, replicas: 1).Spec.Template.Spec;

        Assert.Equal("south", pod.NodeSelector["topology.kubernetes.io/zone"]);
        Assert.Equal("fast", pod.NodeSelector["disk"]);
        var rules = new ConfigMapping { { "regex", "$(TOPOLOGY_ZONE);$(INZONE_SHARD);$(SHARD)" } };
        Assert.Equal("regex: south;1;3\n", ShardConfiguration.RenderText(rules, 3, desired.Spec));
    }

    [Theory]
    [InlineData("""{"mode": "Topology", "topology": {"values": ["north"]}}""", "zone")]
    [InlineData("""{"mode": "Topology", "topology": {}}""", "zone")]
    [InlineData("""{"mode": "Topology", "topology": {"externalLabelName": "site"}}""", "site")]
    [InlineData("""{"mode": "Topology", "topology": {"externalLabelName": ""}}""", "")]
    [InlineData("""{"mode": "Topology"}""", "")]
    [InlineData("""{"mode": "Address", "topology": {"values": ["north"]}}""", "")]
    public void Zone_external_label_depends_on_the_mode_and_not_on_the_zone_list(string strategy, string label) =>
        Assert.Equal(label, ZoneShards.GetExternalLabel(SpecNode.Parse($$"""{"shardingStrategy": {{strategy}} }""")));

    private static SpecNode Spec(int zones, int shards)
    {
        var names = string.Join(',', Enumerable.Range(0, zones).Select(zone => $"\"zone-{zone}\""));
        return SpecNode.Parse(
            $$"""{"shards": {{shards}}, "shardingStrategy": {"mode": "Topology", "topology": {"values": [{{names}}] } } }"""
        );
    }
}
