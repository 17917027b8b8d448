namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>Tests which repository owns a cluster that two repositories define.</summary>
[Tier(Tier.Long)]
public sealed class OwnershipTests : IDisposable
{
    private static readonly ClusterKey Orders = new("etcd", "default", "orders");

    private readonly TestRepository _a = new();
    private readonly TestRepository _b = new();

    public void Dispose()
    {
        _a.Dispose();
        _b.Dispose();
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Existing_cluster_belongs_to_its_original_repository_in_any_read_order(bool aFirst)
    {
        Define(_a, size: 1);
        Define(_b, size: 3);
        await using var life = Life(origin: _a);
        await using var a = new FollowedRepository("a", _a, life);
        await using var b = new FollowedRepository("b", _b, life);

        foreach (var repository in aFirst ? (FollowedRepository[])[a, b] : [b, a])
        {
            await repository.PassAsync();
        }

        Assert.Equal(["etcd/orders with size 1"], life.Domain.HandedOver);
        var finding = Assert.Single(b.Errors);
        Assert.Equal("cluster-of-another-repository", finding.Rule);
        Assert.Contains("belongs to repository 'a'", finding.Message, StringComparison.Ordinal);
        Assert.Empty(a.Errors);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task New_cluster_belongs_to_the_first_configured_repository_in_any_read_order(bool aFirst)
    {
        Define(_a, size: 1);
        Define(_b, size: 3);
        await using var life = new OperatorIncarnation(new(), Scope("a", _a), Scope("b", _b));
        await using var a = new FollowedRepository("a", _a, life);
        await using var b = new FollowedRepository("b", _b, life);

        foreach (var repository in aFirst ? (FollowedRepository[])[a, b, b] : [b, a, b])
        {
            await repository.PassAsync();
        }

        Assert.Equal(["etcd/orders with size 1"], life.Domain.HandedOver);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Unreadable_repository_keeps_ownership_of_its_clusters()
    {
        Define(_b, size: 3);
        await using var life = Life(origin: _a);
        await using var a = new FollowedRepository("a", _a, life, url: _a.FileUrl + "-gone");
        await using var b = new FollowedRepository("b", _b, life);

        await a.PassAsync();

        Assert.Empty(await b.PassAsync());
        Assert.Contains("belongs to repository 'a'", Assert.Single(b.Errors).Message, StringComparison.Ordinal);
        Assert.Null(life.Known.Find("b", Orders));
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Ownership_moves_with_the_manifest_to_another_repository()
    {
        Define(_a, size: 1);
        Define(_b, size: 3);
        _a.Commit("Another", ("other.yaml", Document("other", 1)));
        await using var life = Life(origin: _a);
        await using var a = new FollowedRepository("a", _a, life);
        await using var b = new FollowedRepository("b", _b, life);
        await a.PassAsync();
        await b.PassAsync();

        _a.Commit("Moved to b", ("orders.yaml", null));
        await a.PassAsync();
        Assert.Equal(ClusterPhase.Orphaned, life.Known.Find("a", Orders)!.Phase);

        // Repository b takes over without a new commit.
        Assert.Equal(["etcd/orders with size 3"], await b.PassAsync());
        await WaitUntilOwnedByBAsync(life);
        Assert.Empty(b.Errors);
        Assert.Null(life.Known.Find("a", Orders));
    }

    [Fact]
    public async Task Cluster_of_an_unconfigured_repository_is_adopted_only_through_formerUrls()
    {
        Define(_b, size: 3);
        await using (var life = new OperatorIncarnation(CreateDomain(_a), Scope("b", _b)))
        {
            await using var b = new FollowedRepository("b", _b, life);
            Assert.Empty(await b.PassAsync());
            Assert.Contains("formerUrls under repository 'b'", Assert.Single(b.Errors).Message, StringComparison.Ordinal);
        }

        await using var next = new OperatorIncarnation(CreateDomain(_a), Scope("b", _b) with { FormerUrls = [_a.FileUrl] });
        await using var successor = new FollowedRepository("b", _b, next);
        Assert.Equal(["etcd/orders with size 3"], await successor.PassAsync());
        await WaitUntilOwnedByBAsync(next);
        Assert.Empty(successor.Errors);
    }

    [Fact]
    public async Task Two_folders_of_one_repository_do_not_release_the_clusters_of_each_other()
    {
        _a.Commit("Two teams", ("one/orders.yaml", Document("orders", 1)), ("two/stock.yaml", Document("stock", 1)));
        await using var life = new OperatorIncarnation(
            new(),
            Scope("one", _a) with
            {
                Path = "one",
            },
            Scope("two", _a) with
            {
                Path = "two",
            }
        );
        await using var first = new FollowedRepository("one", _a, life, path: "one");
        await using var two = new FollowedRepository("two", _a, life, path: "two");

        await first.PassAsync();
        await two.PassAsync();
        _a.Commit("Larger", ("one/orders.yaml", Document("orders", 3)));

        Assert.Equal(["etcd/orders with size 3"], await first.PassAsync());
        Assert.Equal(["etcd/stock with size 1"], await two.PassAsync());
    }

    /// <summary>
    /// Otherwise, an error in the previous folder would prevent the cluster from being reconciled after the next restart.
    /// </summary>
    [Fact]
    public async Task Source_path_is_updated_when_a_manifest_moves_to_another_folder()
    {
        _a.Commit("Handed over", ("two/orders.yaml", Document("orders", 1)), ("one/stock.yaml", Document("stock", 1)));
        var domain = new RecordingDomain();
        domain.LiveOrigins[Orders] = new(_a.FileUrl, "one/orders.yaml");
        await using var life = new OperatorIncarnation(
            domain,
            Scope("one", _a) with
            {
                Path = "one",
            },
            Scope("two", _a) with
            {
                Path = "two",
            }
        );
        await using var first = new FollowedRepository("one", _a, life, path: "one");
        await using var two = new FollowedRepository("two", _a, life, path: "two");

        await first.PassAsync();
        await two.PassAsync();

        await OperatorWorld.UntilAsync(
            () => Task.FromResult(domain.ReportedOrigins.GetValueOrDefault(Orders)?.Path == "two/orders.yaml"),
            "the cluster's objects name the new folder"
        );
    }

    [Fact]
    public async Task Source_URL_of_a_kept_cluster_is_updated_once_its_manifest_is_valid()
    {
        const string Former = "https://git.example.com/former.git";
        var domain = new RecordingDomain();
        domain.LiveOrigins[Orders] = new(Former, "orders.yaml");
        await using var life = new OperatorIncarnation(domain, Scope("b", _b) with { FormerUrls = [Former] });
        await using var b = new FollowedRepository("b", _b, life);
        Define(_b, size: 0);
        Assert.Equal(["etcd/orders kept"], await b.PassAsync());

        Define(_b, size: 3);
        await b.PassAsync();

        await WaitUntilOwnedByBAsync(life);
    }

    [Theory]
    [InlineData("https://git.example.com/team/state.git", "ssh://git@git.example.com/team/state", true)]
    [InlineData("https://git.example.com/team/state", "https://git.example.com:443/team/state/", true)]
    [InlineData("https://git.example.com/team/state", "https://git.example.com:8443/team/state", false)]
    [InlineData("https://git.example.com/team/state", "https://git.example.com/team/other", false)]
    [InlineData("https://git.example.com/team/state", "ssh://git@git.example.com:22/team/state", true)]
    [InlineData("https://git.example.com/team/state", "ssh://git@git.example.com:2222/team/state", false)]
    [InlineData("https://git.example.com/team/state", "https://git.example.com/Team/state", false)]
    [InlineData("https://github.com/Team/State", "ssh://git@ssh.github.com:443/team/state.git", true)]
    [InlineData("https://gitlab.com/team/state", "ssh://git@altssh.gitlab.com:443/team/state.git", true)]
    [InlineData("https://acme@dev.azure.com/acme/My%20Team/_git/state", "git@ssh.dev.azure.com:v3/acme/My%20Team/state", true)]
    [InlineData("https://dev.azure.com/acme/team/_git/state", "git@ssh.dev.azure.com:v3/acme/other/state", false)]
    [InlineData("file:///srv/state.git", "/srv/state.git", true)]
    public void Equivalent_URLs_identify_the_same_repository(string was, string now, bool same) =>
        Assert.Equal(
            same,
            new RepositoryScopes(new RepositoryScope("a", now, "", [])).FindOwningScope(new(was, "orders.yaml")) is not null
        );

    /// <summary>
    /// Waits until the cluster's objects name repository b as their source. Without this update, a restart would assign the cluster to its
    /// previous repository.
    /// </summary>
    private Task WaitUntilOwnedByBAsync(OperatorIncarnation life) =>
        OperatorWorld.UntilAsync(
            () => Task.FromResult(life.Domain.ReportedOrigins.GetValueOrDefault(Orders)?.Repository == _b.FileUrl),
            "the cluster's objects say where they are made from"
        );

    private OperatorIncarnation Life(TestRepository origin) => new(CreateDomain(origin), Scope("a", _a), Scope("b", _b));

    private static RecordingDomain CreateDomain(TestRepository from)
    {
        var domain = new RecordingDomain();
        domain.LiveOrigins[Orders] = new(from.FileUrl, "orders.yaml");
        return domain;
    }

    private static RepositoryScope Scope(string name, TestRepository repository) => new(name, repository.FileUrl, "", []);

    private static void Define(TestRepository repository, int size) =>
        repository.Commit(
            "One cluster",
            ("orders.yaml", Document("orders", size)),
            ("other.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: other}\n")
        );

    private static string Document(string name, int size) =>
        $"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata:
              name: {name}
            spec:
              size: {size}
              version: 3.5.16
              storage:
                size: 1Gi

            """;
}
