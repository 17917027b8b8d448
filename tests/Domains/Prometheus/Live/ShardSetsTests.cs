using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Live.Observing;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>A Prometheus may have the same name as a shard of another Prometheus, provided that the shard is not requested.</summary>
public sealed class ShardSetsTests
{
    [Theory]
    [InlineData("shards: 1", new[] { 0 })]
    [InlineData("shards: 2", new[] { 0, 1 })]
    public void StatefulSet_of_another_Prometheus_is_included_only_if_a_shard_needs_its_name(string shards, int[] indexes)
    {
        var desired = PrometheusTestStates.Desired(shards);
        var upstream = new V1OwnerReference
        {
            ApiVersion = "monitoring.coreos.com/v1",
            Kind = "Prometheus",
            Name = "main-shard-1",
            Controller = true,
        };
        var first = Set("prometheus-main", "main");

        Assert.Equal(indexes, ShardSets.IndexByShard(desired, [first, Set("prometheus-main-shard-1", "main-shard-1")]).Keys);
        Assert.Equal(indexes, ShardSets.IndexByShard(desired, [first, Set("prometheus-main-shard-1", cluster: null, upstream)]).Keys);
    }

    [Fact]
    public void StatefulSets_of_removed_shards_and_unknown_owners_are_included()
    {
        var desired = PrometheusTestStates.Desired("shards: 1");

        var sets = ShardSets.IndexByShard(desired, [Set("prometheus-main-shard-1", "main"), Set("prometheus-main-shard-2", cluster: null)]);

        Assert.Equal([1, 2], sets.Keys);
    }

    /// <param name="cluster">
    /// The name of the Prometheus that owns the StatefulSet, or null if this operator did not create the StatefulSet.
    /// </param>
    private static V1StatefulSet Set(string name, string? cluster, params V1OwnerReference[] owners)
    {
        var labels = new Dictionary<string, string>();
        if (cluster is not null)
        {
            labels[ObjectLabels.Owner] = new OwnerId("default").Label;
            labels[ObjectLabels.Cluster] = cluster;
        }

        return new()
        {
            Metadata = new()
            {
                Name = name,
                NamespaceProperty = "monitoring",
                Labels = labels,
                OwnerReferences = owners,
            },
        };
    }
}
