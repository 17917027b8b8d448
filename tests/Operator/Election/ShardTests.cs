using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Operator.Tests.Election;

/// <summary>Tests how clusters are assigned to shards, and how they are reassigned when the number of shards changes.</summary>
public sealed class ShardTests
{
    private static readonly ClusterKey[] Clusters =
    [
        .. Enumerable.Range(0, 10_000).Select(number => new ClusterKey("etcd", $"team-{number % 50}", $"orders-{number}")),
    ];

    [Fact]
    public void Shards_are_balanced_and_adding_one_moves_clusters_only_to_the_new_shard()
    {
        var three = Clusters.ToDictionary(cluster => cluster, cluster => GetOwner(cluster, 3));
        var four = Clusters.ToDictionary(cluster => cluster, cluster => GetOwner(cluster, 4));

        Assert.All(three.Values.CountBy(shard => shard), count => Assert.InRange(count.Value, 3_200, 3_470));
        var moved = Clusters.Where(cluster => three[cluster] != four[cluster]).ToList();
        Assert.All(moved, cluster => Assert.Equal(3, four[cluster]));
        Assert.InRange(moved.Count, 2_350, 2_650);
    }

    /// <summary>Replaces two shards with three, one replica at a time, as in a rolling update.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Resharding_never_assigns_a_cluster_to_two_active_shards()
    {
        await using var api = await ApiServer.StartAsync(new ApiServerOptions(), TestContext.Current.CancellationToken);
        var old = Enumerable.Range(0, 2).Select(index => new Contender(api, $"old-{index}", new Shard(index, 2))).ToList();
        var young = new List<Contender>();
        await Contender.RunUntilAsync(() => old.All(replica => replica.Holds), Never, [.. old]);

        foreach (var ending in old)
        {
            young.Add(new(api, $"young-{young.Count}", new Shard(young.Count, 3)));
            await RunAsync(Contender.Duration);
            Assert.All(young, replica => Assert.False(replica.Holds));
            await ending.ReleaseAsync();
        }

        young.Add(new(api, "young-2", new Shard(2, 3)));
        await Contender.RunUntilAsync(() => young.All(replica => replica.Holds), Never, [.. old, .. young]);
        Assert.All(old, replica => Assert.False(replica.Holds));

        // A partitioned shard does not affect the other shards.
        young[1].Line.Cut = true;
        await RunAsync(2 * Contender.Duration);
        Assert.Equal([true, false, true], young.Select(replica => replica.Holds));
        foreach (var replica in old.Concat(young))
        {
            await replica.DisposeAsync();
        }

        Task RunAsync(TimeSpan time) => Contender.RunForAsync(time, Never, [.. old, .. young]);

        void Never()
        {
            var acting = old.Concat(young).Where(replica => replica.Holds).ToList();
            Assert.All(Clusters[..100], cluster => Assert.InRange(acting.Count(replica => replica.Shard.Contains(cluster)), 0, 1));
        }
    }

    private static int GetOwner(ClusterKey cluster, int of) =>
        Assert.Single(Enumerable.Range(0, of), index => new Shard(index, of).Contains(cluster));
}
