using GitOpsOperator.Cli.Folders;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Configuration.Reading;
using GitOpsOperator.Reconcile.Engine.Contract;

namespace GitOpsOperator.Cli.Tests.Folders;

/// <summary>
/// In these tests, a local folder defines etcd/orders in b/, but the cluster was created from a/ by the repository entry 'a'.
/// </summary>
public sealed class FolderSyncCheckTests : IDisposable
{
    private const string Elsewhere = "/srv/git/a.git";
    private const string NotChecked = "whether this repository may manage etcd/orders.";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    private readonly ClusterReportDto _orders = new()
    {
        Cluster = "etcd/orders",
        Repository = "a",
        Path = "a/orders.yaml",
        Phase = "Converged",
    };

    private string Clone => _folder.FullName;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Cluster_still_defined_by_another_repository_is_an_error() =>
        Assert.StartsWith("etcd/orders belongs to repository 'a'", Evaluate(Elsewhere, Clone, [_orders]), StringComparison.Ordinal);

    [Fact]
    public void Move_between_two_entries_of_the_same_repository_is_not_an_error() =>
        Assert.StartsWith(NotChecked, Evaluate(Clone, Clone, [_orders]), StringComparison.Ordinal);

    [Fact]
    public void Ownership_is_not_checked_without_a_status_from_the_operator() =>
        Assert.StartsWith(NotChecked, Evaluate(Elsewhere, Clone, []), StringComparison.Ordinal);

    [Fact]
    public void Ownership_is_not_checked_if_the_owner_is_missing_from_the_settings() =>
        Assert.StartsWith(NotChecked, Evaluate(Elsewhere, Clone, [_orders], origin: "/srv/git/hidden.git"), StringComparison.Ordinal);

    [Fact]
    public void Orphaned_cluster_of_another_repository_is_not_an_error()
    {
        _orders.Phase = "Orphaned";

        Assert.StartsWith(NotChecked, Evaluate(Elsewhere, Clone, [_orders]), StringComparison.Ordinal);
    }

    [Fact]
    public void Guessed_repository_is_not_assumed_to_be_the_owner() =>
        Assert.StartsWith(NotChecked, Evaluate(Elsewhere, "/srv/git/b.git", [_orders], file: "a/orders.yaml"), StringComparison.Ordinal);

    [Fact]
    public void Cluster_owned_by_the_same_repository_produces_no_message() =>
        Assert.Equal("", Evaluate(Clone, Elsewhere, [_orders], file: "a/orders.yaml"));

    /// <summary>Returns the error, or the list of skipped checks if there is no error.</summary>
    private string Evaluate(string urlOfA, string urlOfB, ClusterReportDto[] known, string file = "b/orders.yaml", string? origin = null)
    {
        _folder.CreateSubdirectory(".git");
        _folder.CreateSubdirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(
            Path.Combine(Clone, file),
            "apiVersion: gitops-operator.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {name: orders}\n"
                + "spec: {size: 3, version: 3.5.16, storage: {size: 1Gi}}\n"
        );
        var config = Path.Combine(Clone, ".git", "operator");
        File.WriteAllText(
            config,
            $"repositories:\n- {{name: a, url: {urlOfA}, path: a}}\n- {{name: b, url: {urlOfB}, path: b, writeBack: false}}\n"
        );
        var configuration = ConfigurationReader.Read(config, _ => null, _ => { });
        var folder = FolderManifests.ReadFromFolder(new(Clone, configuration.Modules), configuration, known);
        var admission = new FolderSyncCheck(
            new RepositoryScopes(configuration.Repositories.Select(repository => repository.Scope)),
            new Dictionary<ClusterKey, ClusterOrigin> { [Assert.Single(folder.Manifests).Cluster] = new(origin ?? urlOfA, "a/orders.yaml") }
        );
        return admission.PredictSyncOutcome(folder, known, []).ConflictErrors is [var error]
            ? error.Message
            : string.Concat(admission.DescribeSkippedChecks(folder, maxChangedClusters: 1));
    }
}
