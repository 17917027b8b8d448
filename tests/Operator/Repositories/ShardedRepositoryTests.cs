namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>Tests two shards that divide the clusters of one repository between them.</summary>
[Tier(Tier.Test)]
public sealed class ShardedRepositoryTests : IDisposable
{
    private static readonly string[] Names = [.. Enumerable.Range(0, 8).Select(number => $"c{number}")];

    private readonly TestRepository _repository = new();

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task Each_cluster_is_managed_and_released_by_exactly_one_shard()
    {
        _repository.Commit("A fleet", [.. Names.Select(name => ($"{name}.yaml", (string?)Document(name)))]);
        await using var first = Life(0);
        await using var second = Life(1);
        await using var firstFollower = new FollowedRepository("a", _repository, first);
        await using var other = new FollowedRepository("a", _repository, second);

        var ofFirst = await firstFollower.PassAsync();
        var ofSecond = await other.PassAsync();
        Assert.NotEmpty(ofFirst);
        Assert.NotEmpty(ofSecond);
        Assert.Equal(Names.Select(name => $"etcd/{name} with size 3"), ofFirst.Concat(ofSecond).Order(StringComparer.Ordinal));

        var removed = Names.First(name => first.Shard.Contains(Key(name)));
        var broken = Names.First(name => second.Shard.Contains(Key(name)));
        _repository.Commit("One goes", ($"{removed}.yaml", null), ($"{broken}.yaml", Document(broken).Replace("size: 3", "size: many")));

        // An unreadable manifest could define any cluster. Here, the cluster name is readable, so the error affects only one shard.
        Assert.Contains($"etcd/{removed} let go", await firstFollower.PassAsync());
        Assert.Contains($"etcd/{broken} kept", await other.PassAsync());
        Assert.Empty(firstFollower.Errors);
        Assert.Equal(Key(broken), Assert.Single(other.Errors).Subject);
        Assert.DoesNotContain(second.Domain.HandedOver, message => message.EndsWith("let go", StringComparison.Ordinal));
    }

    /// <summary>A single approval must unblock all shards, and it must match the approval that was shown in the pull request.</summary>
    [Fact]
    public async Task All_shards_hold_a_bulk_change_and_request_the_same_approval()
    {
        _repository.Commit("A fleet", [.. Names.Select(name => ($"{name}.yaml", (string?)Document(name)))]);
        await using var first = Life(0);
        await using var second = Life(1);
        await using var firstFollower = new FollowedRepository("a", _repository, first, limit: 7);
        await using var other = new FollowedRepository("a", _repository, second, limit: 7);
        await firstFollower.PassAsync();
        await other.PassAsync();
        _repository.Commit("More", [.. Names.Select(name => ($"{name}.yaml", (string?)Document(name).Replace("size: 3", "size: 5")))]);

        await firstFollower.PassAsync();
        await other.PassAsync();

        Assert.Equal(Names.Length, firstFollower.Errors.Length + other.Errors.Length);
        var message = Assert.Single(firstFollower.Errors.Concat(other.Errors).Select(error => error.Message).Distinct());
        Assert.Matches("^8 clusters would change .* limit of 7 ", message);
    }

    private static ClusterKey Key(string name) => new("etcd", "default", name);

    /// <summary>Creates a shard for which all clusters already exist.</summary>
    private OperatorIncarnation Life(int index)
    {
        var domain = new RecordingDomain();
        foreach (var name in Names)
        {
            domain.LiveOrigins[Key(name)] = new(_repository.FileUrl, $"{name}.yaml");
        }

        return new(domain, new RepositoryScope("a", _repository.FileUrl, "", [])) { Shard = new(index, 2) };
    }

    private static string Document(string name) =>
        $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: {{name}}}
            spec:
              size: 3
              version: 3.5.16
              storage: {size: 1Gi}
            """;
}
