namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>A typo in the fields that identify a manifest hides which cluster the file defines.</summary>
[Tier(Tier.Long)]
public sealed class MisspelledIdentityTests : IDisposable
{
    private const string Etcd = """
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata:
          name: orders
        spec: {size: 3, version: 3.5.16, storage: {size: 1Gi}}

        """;

    private const string Prometheus = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata:
          name: orders
        spec: {version: v3.5.3}

        """;

    private readonly TestRepository _repository = new();

    public void Dispose() => _repository.Dispose();

    [Theory]
    [InlineData("etcd", "EtcdCluster", "EtcdClustr", "Did you mean \"EtcdCluster\"")]
    [InlineData("etcd", "kind:", "knid:", "knid: unknown field. Did you mean \"kind\"")]
    [InlineData("etcd", "apiVersion:", "apiVerson:", "Did you mean \"apiVersion\"")]
    [InlineData("etcd", "operator.dev", "operater.dev", "Did you mean \"gitops-operator.dev/v1alpha1\"")]
    [InlineData("etcd", "v1alpha1", "v1alpah1", "Use gitops-operator.dev/v1alpha1")]
    [InlineData("etcd", "gitops-operator.dev", "operator.dev", "This operator uses apiVersion gitops-operator.dev/v1alpha1")]
    [InlineData("etcd", "metadata:", "metdata:", "Did you mean \"metadata\"")]
    [InlineData("etcd", "  name:", "  nmae:", "metadata.nmae: unknown field. Did you mean \"name\"")]
    [InlineData("etcd", "orders", "Orders_", "orders.yaml:4:9: metadata.name")]
    [InlineData("prometheus", "Prometheus", "Promethues", "Did you mean \"Prometheus\"")]
    [InlineData("prometheus", "Prometheus", "Prom", "unknown kind \"Prom\"")]
    [InlineData("prometheus", "coreos.com", "coreos.con", "Did you mean \"monitoring.coreos.com/v1\"")]
    [InlineData("prometheus", "monitoring.coreos.com/", "", "Did you mean \"monitoring.coreos.com/v1\"")]
    public async Task Blocker_shows_the_error_in_the_file(string domainName, string text, string typo, string expected)
    {
        var (domain, manifest) = (new RecordingDomain { Domain = domainName }, domainName == "etcd" ? Etcd : Prometheus);
        await using var repository = Follow(domain);
        _repository.Commit("Cluster", ("orders.yaml", manifest));
        await repository.PassAsync();

        _repository.Commit("Typo", ("orders.yaml", manifest.Replace(text, typo, StringComparison.Ordinal)));
        await repository.PassAsync();

        Assert.Contains(expected, Assert.Single(domain.Kept.Values).HoldReason!.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain(repository.Errors, error => error.Message.Contains("delete", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Group_of_another_vendor_is_no_typo()
    {
        await using var repository = Follow(new());
        _repository.Commit("Azure", ("monitor.yaml", "apiVersion: azmonitoring.coreos.com/v1\nkind: PodMonitor\nmetadata: {name: a}\n"));

        await repository.PassAsync();

        Assert.Empty(repository.Follower.Report.Findings);
    }

    private FollowedRepository Follow(RecordingDomain domain) =>
        new("platform", _repository, new(domain, new RepositoryScope("platform", _repository.FileUrl, "", [])));
}
