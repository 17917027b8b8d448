using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Engine.Contract;

namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>
/// If a manifest is removed deliberately, the operator releases its cluster. If the removal may be an accident, the operator keeps managing
/// the cluster.
/// </summary>
[Tier(Tier.Long)]
public sealed class RemovedManifestTests : IDisposable
{
    private static readonly ClusterKey Orders = new("etcd", "default", "orders");

    private readonly TestRepository _repository = new();

    public void Dispose() => _repository.Dispose();

    [Theory]
    [InlineData("")]
    [InlineData("# to be written again\n")]
    [InlineData("version https://git-lfs.github.com/spec/v1\noid sha256:4d7a\nsize 12345\n")]
    [InlineData("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: orders}\n")]
    [InlineData(
        "apiVersion: gitops-operators.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {name: orders}\nspec: {size: 3, version: 3.5.16}\n"
    )]
    [InlineData("apiVersion: example.com/v1\nkind: EtcdCluster\nmetadata: {name: orders}\nspec: {size: 3, version: 3.5.16}\n")]
    [InlineData("apiVersion: gitops-operator.dev/v1alpha1\nkind: EtcdClusters\nmetadata: {name: orders}\nspec: {size: 3}\n")]
    [InlineData("apiVersion: v1\nkind: List\nitems: [{apiVersion: example.com/v1, kind: EtcdCluster, metadata: {name: orders}}]\n")]
    public async Task Cluster_is_kept_if_its_file_is_replaced_with_unrelated_content(string content)
    {
        Define("orders.yaml", "stock.yaml");
        await using var life = Life();
        await using var repository = new FollowedRepository("platform", _repository, life);
        await repository.PassAsync();

        _repository.Commit("Something else", ("orders.yaml", content));
        var handedOver = await repository.PassAsync();

        Assert.DoesNotContain("etcd/orders let go", handedOver);
        Assert.Equal("platform", life.Known.FindRepository(Orders));
        Assert.Contains(repository.Errors, error => error.Location.Path == "orders.yaml");

        _repository.Commit("Gone", ("orders.yaml", null));
        Assert.Contains("etcd/orders let go", await repository.PassAsync());
        Assert.Empty(repository.Errors);
    }

    [Theory]
    [InlineData("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: orders}\n", false)]
    [InlineData("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: orders}\n", true)]
    [InlineData("", false)]
    [InlineData("kind: [EtcdCluster\n", false)]
    public async Task Orphan_stays_unmanaged_if_a_new_file_has_the_name_of_its_former_file(string content, bool isRestarted)
    {
        Define("orders.yaml", "stock.yaml");
        _repository.Commit("Gone", ("orders.yaml", null));
        var domain = new RecordingDomain();
        domain.LiveOrigins[Orders] = new(_repository.FileUrl, "orders.yaml");
        var statuses = isRestarted
            ? RecordedClusterStatuses.None with
            {
                FindReport = cluster => ClusterReport.CreateOrphaned(cluster),
            }
            : null;
        await using var life = new OperatorIncarnation(domain, Scope);
        await using var repository = new FollowedRepository("platform", _repository, life, statuses: statuses);
        if (!isRestarted)
        {
            await repository.PassAsync();
        }

        _repository.Commit("Other manifests", ("orders.yaml", content));

        Assert.DoesNotContain("etcd/orders kept", await repository.PassAsync());
        Assert.DoesNotContain(repository.Errors, error => error.Subject == Orders);
        Assert.Equal(ClusterPhase.Orphaned, life.Known.Find(Orders)?.Report.Phase);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Cluster_outside_the_configured_path_is_kept_until_its_file_is_deleted()
    {
        Define("prod/orders.yaml", "staging/stock.yaml");
        var domain = new RecordingDomain();
        domain.LiveOrigins[Orders] = new(_repository.FileUrl, "prod/orders.yaml");
        await using var life = new OperatorIncarnation(domain, Scope with { Path = "staging" });
        await using var repository = new FollowedRepository("platform", _repository, life, path: "staging");

        Assert.Equal(["etcd/orders kept", "etcd/stock with size 1"], await repository.PassAsync());
        var error = Assert.Single(repository.Errors);
        Assert.Equal(("outside-path", "prod/orders.yaml"), (error.Rule, error.Location.Path));

        _repository.Commit("Gone", ("prod/orders.yaml", null));
        Assert.Contains("etcd/orders let go", await repository.PassAsync());
        Assert.Empty(repository.Errors);
    }

    /// <summary>
    /// After a restart, the cluster runs from its stored record, so the status must explain why the manifest in Git is not applied.
    /// </summary>
    [Theory]
    [Tier(Tier.Test)]
    [InlineData("spec: {size: 3}\n", "document-unusable", "spec.version")]
    [InlineData("spec: {size: 3, version: 3.5.16, storage: {size: 1Gi}, sise: 5}\n", "document-unusable", "sise")]
    [InlineData("", "document-unusable", "orders.yaml")]
    public async Task Kept_cluster_reports_the_rule_and_reason(string spec, string rule, string text)
    {
        var head = "apiVersion: gitops-operator.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {name: orders}\n";
        _repository.Commit("A slip", ("orders.yaml", spec.Length == 0 ? "" : head + spec), ("stock.yaml", Document("stock")));
        var domain = new RecordingDomain();
        domain.LiveOrigins[Orders] = new(_repository.FileUrl, "orders.yaml");
        await using var life = new OperatorIncarnation(domain, Scope);
        await using var repository = new FollowedRepository("platform", _repository, life);

        Assert.Equal(["etcd/orders kept", "etcd/stock with size 1"], await repository.PassAsync());

        var reason = domain.Kept[Orders].HoldReason!;
        Assert.Equal(rule, reason.Rule);
        Assert.Contains(text, reason.Reason, StringComparison.Ordinal);
    }

    /// <summary>The unparsable manifest may define the cluster, unless the cluster was already released.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Restart_keeps_a_managed_cluster_whose_file_has_an_unparsable_manifest(bool wasManaged)
    {
        _repository.Commit("A slip", ("all.yaml", $"{Document("stock")}---\nkind: [EtcdCluster\n"));
        var domain = new RecordingDomain();
        domain.LiveOrigins[Orders] = new(_repository.FileUrl, "all.yaml");
        var statuses = new RecordedClusterStatuses(
            wasManaged
                ? ImmutableDictionary<string, RecordedClusterStatus>.Empty.Add($"{Orders}", new("uid", null))
                : ImmutableDictionary<string, RecordedClusterStatus>.Empty
        );
        await using var life = new OperatorIncarnation(domain, Scope);
        await using var repository = new FollowedRepository("platform", _repository, life, statuses: statuses);

        Assert.Equal(wasManaged, (await repository.PassAsync()).Contains("etcd/orders kept"));
    }

    [Theory]
    [InlineData(ClusterPhase.Converged, true)]
    [InlineData(ClusterPhase.Orphaned, false)]
    public async Task Restart_keeps_a_managed_cluster_whose_file_was_renamed_and_broken_in_one_commit(ClusterPhase written, bool wasManaged)
    {
        Define("orders.yaml", "stock.yaml");
        _repository.Commit(
            "A slip",
            ("orders.yaml", null),
            ("prod/orders.yaml", "apiVersion: gitops-operator.dev/v1alpha1\nkind: [Etcd\n")
        );
        var domain = new RecordingDomain();
        domain.LiveOrigins[Orders] = new(_repository.FileUrl, "orders.yaml");

        // The status has no UID, like the status of a Prometheus or Alertmanager.
        var statuses = RecordedClusterStatuses.None with
        {
            FindReport = cluster => ClusterReport.CreateUnobserved(cluster, null) with { Phase = written },
        };
        await using var life = new OperatorIncarnation(domain, Scope);
        await using var repository = new FollowedRepository("platform", _repository, life, statuses: statuses);

        Assert.Equal(wasManaged, (await repository.PassAsync()).Contains("etcd/orders kept"));
        Assert.All(repository.Errors, error => Assert.Equal("prod/orders.yaml", error.Location.Path));

        _repository.Commit("Gone", ("prod/orders.yaml", null));
        await repository.PassAsync();
        Assert.DoesNotContain(Orders, life.Clusters.ListManifestPaths("platform").Keys);
    }

    /// <summary>The operator cannot determine which clusters were already released, so it does not manage any of them.</summary>
    [Fact]
    public async Task Clusters_are_blocked_if_the_repository_is_unreadable_at_startup()
    {
        var domain = new RecordingDomain();
        domain.LiveOrigins[Orders] = new(_repository.FileUrl, "orders.yaml");
        await using var life = new OperatorIncarnation(domain, Scope);
        await using var repository = new FollowedRepository("platform", _repository, life);

        Assert.Empty(await repository.PassAsync());

        Assert.Equal("document-unread", life.Known.Find(Orders)?.Report.Blocker?.Rule);
        Define("orders.yaml");
        Assert.Equal(["etcd/orders with size 1"], await repository.PassAsync());
        Assert.Null(life.Known.Find(Orders));
    }

    [Fact]
    public async Task Bulk_removal_is_held_until_it_is_approved()
    {
        Define("a.yaml", "b.yaml", "c.yaml", "d.yaml");
        await using var life = Life();
        await using var repository = new FollowedRepository("platform", _repository, life, limit: 2);
        await repository.PassAsync();
        life.CreateClusters(_repository.FileUrl);

        _repository.Commit("A slip", ("a.yaml", null), ("b.yaml", null), ("c.yaml", null));
        Assert.Equal(["etcd/a kept", "etcd/b kept", "etcd/c kept", "etcd/d with size 1"], await repository.PassAsync());
        var held = repository.Errors;
        Assert.Equal(3, held.Length);
        Assert.Matches("^3 clusters were removed .* limit of 2 ", held[0].Message);

        var digest = held[0].Message.Split('"')[1];
        _repository.Commit("It is meant", ("d.yaml", Document("d", digest)));
        Assert.Equal(["etcd/a let go", "etcd/b let go", "etcd/c let go", "etcd/d with size 1"], await repository.PassAsync());
    }

    [Fact]
    public async Task Symlink_keeps_only_the_clusters_previously_defined_below_its_path()
    {
        File.CreateSymbolicLink(Path.Combine(_repository.Work, "README.md"), "docs/README.md");
        Define("orders.yaml", "stock.yaml", "team/bills.yaml");
        await using var life = Life();
        await using var repository = new FollowedRepository("platform", _repository, life);
        await repository.PassAsync();

        Directory.Delete(Path.Combine(_repository.Work, "team"), recursive: true);
        File.CreateSymbolicLink(Path.Combine(_repository.Work, "team"), "../elsewhere");
        _repository.Commit("One goes, and a folder becomes a link", ("orders.yaml", null));
        var handedOver = await repository.PassAsync();

        Assert.Contains("etcd/orders let go", handedOver);
        Assert.Contains("etcd/bills kept", handedOver);
    }

    [Fact]
    public void Unrelated_symlink_does_not_keep_a_rule_whose_file_was_deleted()
    {
        var unread = new UnreadFiles(["README.md", "team"], ["other.yaml"], ["README.md", "team"]);
        HashSet<string> before = ["rules.yaml", "team/rules.yaml"];

        Assert.Equal((false, true), (unread.MayContain("rules.yaml", before), unread.MayContain("team/rules.yaml", before)));
    }

    [Fact]
    public async Task Restart_keeps_the_clusters_of_a_rejected_folder()
    {
        Define("stock.yaml", "prod/orders.yaml");
        _repository.Commit("A clash", ("Prod/notes.txt", "hello"));
        var domain = new RecordingDomain();
        domain.LiveOrigins[Orders] = new(_repository.FileUrl, "prod/orders.yaml");
        var statuses = new RecordedClusterStatuses(
            ImmutableDictionary<string, RecordedClusterStatus>.Empty.Add($"{Orders}", new("uid", null))
        );
        await using var life = new OperatorIncarnation(domain, Scope);
        await using var repository = new FollowedRepository("platform", _repository, life, statuses: statuses);

        Assert.Contains("etcd/orders kept", await repository.PassAsync());
    }

    private RepositoryScope Scope => new("platform", _repository.FileUrl, "", []);

    private OperatorIncarnation Life() => new(new(), Scope);

    private void Define(params string[] files) =>
        _repository.Commit("Clusters", [.. files.Select(file => (file, (string?)Document(Path.GetFileNameWithoutExtension(file))))]);

    private static string Document(string name, string approval = "") =>
        $"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata:
              name: {name}
              annotations:
                gitops-operator.dev/approve: '{approval}'
            spec:
              size: 1
              version: 3.5.16
              storage:
                size: 1Gi

            """;
}
