using System.Collections.Immutable;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Operator.Tests.Outputs.StatusBranch;

/// <summary>Each cluster has its own status files, even if cluster names collide.</summary>
public sealed class StatusTreeTests
{
    private const string Repository = "platform";

    private static readonly ClusterKey Etcd = new("etcd", "shop", "prometheus-main");
    private static readonly ClusterKey Prometheus = new("prometheus", "shop", "main");

    private readonly OperatorState _state = new(
        LeadershipState.CreateAlwaysActive(TimeProvider.System),
        new([new(Repository, "https://git.example/platform.git")])
    );
    private readonly StatusTree _tree;

    public StatusTreeTests() => _tree = new(Repository, _state.Clusters, _ => ImmutableArray<DriftEntry>.Empty);

    [Fact]
    public void Clusters_of_two_domains_with_colliding_file_names_get_separate_files()
    {
        Assert.Equal(["status/shop/prometheus-main.yaml"], Written(Etcd).Keys);

        var both = Written(Prometheus);

        Assert.Equal(["status/shop/etcd.prometheus-main.yaml", "status/shop/prometheus-main.yaml"], both.Keys);
        Assert.Contains($"cluster: {Etcd}\n", both["status/shop/etcd.prometheus-main.yaml"], StringComparison.Ordinal);
        Assert.Contains($"cluster: {Prometheus}\n", both["status/shop/prometheus-main.yaml"], StringComparison.Ordinal);
        Assert.Contains("(shop/etcd.prometheus-main.yaml)", Summary(), StringComparison.Ordinal);

        _state.Clusters.MarkFullyListedAndUpdateOrphans(Repository, releasedClusters: [Prometheus], orphans: []);
        _tree.RenderChangedClusters([Prometheus], FirstSeen.FromFiles([]));
        Assert.Equal(["status/shop/prometheus-main.yaml"], Files().Keys);
    }

    [Fact]
    public void Statuses_are_read_back_after_a_file_name_collision()
    {
        Written(Etcd);
        var known = RecordedStatusReader.ReadStatuses(Written(Prometheus));

        Assert.Equal(["etcd", "prometheus"], new[] { Etcd, Prometheus }.Select(cluster => known.Find(cluster)?.Uid));
        Assert.Equal([Etcd, Prometheus], new[] { Etcd, Prometheus }.Select(cluster => known.FindReport(cluster)?.Cluster));
    }

    /// <summary>A status file may be the only record of a lost cluster.</summary>
    [Fact]
    public void Files_from_a_previous_process_stay_until_the_cluster_is_observed_or_released()
    {
        Written(Prometheus);
        Written(Etcd);
        var earlier = _tree.GetFiles(new(Repository, Url: "") { Report = new(Repository, null, null, []) });

        var known = new ClusterReportStore();
        var tree = new StatusTree(Repository, known, _ => []);
        tree.SetEarlierFiles(new(earlier));
        known.MarkManagedAndRemoveOldReports(Repository, Etcd);
        Assert.Equal(earlier, tree.GetFiles(new(Repository, Url: "") { Report = new(Repository, null, null, []) }));

        // The repository has now been read completely, and defines only one of the two clusters.
        known.MarkFullyListedAndUpdateOrphans(Repository, releasedClusters: [], orphans: []);
        var files = tree.GetFiles(new(Repository, Url: "") { Report = new(Repository, null, null, []) });
        Assert.Equal(
            ["status/README.md", "status/shop/etcd.prometheus-main.yaml"],
            files.Keys.Where(path => path.StartsWith("status", StringComparison.Ordinal))
        );
        Assert.Contains("| as desired |", files["status/README.md"], StringComparison.Ordinal);

        known.StoreReport(Repository, ClusterReport.CreateUnobserved(Etcd, revision: null) with { Uid = "etcd", Summary = "1/1 healthy" });
        tree.RenderChangedClusters([Etcd], FirstSeen.FromFiles([]));
        Assert.Contains(
            "1/1 healthy",
            tree.GetFiles(new(Repository, Url: "") { Report = new(Repository, null, null, []) })["status/README.md"],
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Summary_lists_the_skipped_resources_of_a_converged_cluster()
    {
        Written(Prometheus);
        var report = _state.Clusters.Find(Repository, Prometheus)!;
        _state.Clusters.StoreReport(
            Repository,
            report with
            {
                Skipped = [SkippedResource.Create("rules.yaml:1", "PrometheusRule a/b", "bad expression")],
            }
        );
        _tree.RenderChangedClusters([Prometheus], FirstSeen.FromFiles([]));

        Assert.Contains("| 1 selected resource rejected or skipped |", Summary(), StringComparison.Ordinal);
        Assert.Contains(
            "Problems\n\n- prometheus/shop/main: rules.yaml:1: PrometheusRule a/b is skipped: bad expression\n",
            Summary(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Summary_truncates_skipped_resources_and_counts_the_rest()
    {
        Written(Prometheus);
        var report = _state.Clusters.Find(Repository, Prometheus)!;
        _state.Clusters.StoreReport(
            Repository,
            report with
            {
                Skipped = [.. Enumerable.Range(0, 1005).Select(index => new SkippedResource($"part {index}"))],
            }
        );
        _tree.RenderChangedClusters([Prometheus], FirstSeen.FromFiles([]));

        Assert.Contains("| 1005 selected resources ", Summary(), StringComparison.Ordinal);
        Assert.Matches(@"\n- and 5 more .*\n\n", Summary());
    }

    [Fact]
    public void New_banner_replaces_the_previous_banner()
    {
        Written(Etcd);

        Assert.Equal(
            StatusOverview.WithSyncErrorBanner(Summary(), "second"),
            StatusOverview.WithSyncErrorBanner(StatusOverview.WithSyncErrorBanner(Summary(), "first"), "second")
        );
    }

    /// <summary>Reports a cluster's status and returns the status files of all clusters.</summary>
    private ImmutableSortedDictionary<string, string> Written(ClusterKey cluster)
    {
        _state.Clusters.MarkManagedAndRemoveOldReports(Repository, cluster);
        _state.Clusters.StoreReport(
            Repository,
            new()
            {
                Cluster = cluster,
                Uid = cluster.Domain,
                Desired = "",
                Phase = ClusterPhase.Converged,
                Summary = "as desired",
            }
        );
        _tree.RenderChangedClusters([cluster], FirstSeen.FromFiles([]));
        return Files();
    }

    private ImmutableSortedDictionary<string, string> Files() =>
        _tree
            .GetFiles(new(Repository, Url: "") { Report = new(Repository, null, null, []) })
            .Where(file => file.Key.EndsWith(".yaml", StringComparison.Ordinal))
            .ToImmutableSortedDictionary();

    private string Summary() => _tree.GetFiles(new(Repository, Url: "") { Report = new(Repository, null, null, []) })["status/README.md"];
}
