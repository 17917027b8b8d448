using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>
/// Holds the files of one repository's status branch. Files are cached per cluster, so that only changed clusters are rendered again. This
/// class is not thread-safe.
/// </summary>
/// <param name="repository">The repository's name in the configuration.</param>
/// <param name="getExtraDrifts">
/// Returns drift that the cluster's reconcile loop does not detect, such as edits to the custom resource.
/// </param>
internal sealed class StatusTree(string repository, ClusterReportStore reports, Func<ClusterKey, ImmutableArray<DriftEntry>> getExtraDrifts)
{
    private readonly SortedDictionary<ClusterKey, RenderedCluster> _clusters = [];
    private (RepositoryReport Report, ImmutableArray<ClusterKey> Unseen, ImmutableSortedDictionary<string, string> Files)? _files;
    private EarlierFiles _earlierFiles = EarlierFiles.None;

    /// <summary>The most recently rendered content of each cluster, in sorted order.</summary>
    public IReadOnlyCollection<RenderedCluster> Clusters => _clusters.Values;

    /// <summary>
    /// The content of <c>status/README.md</c> from before the operator restarted, or null if the branch has no such file.
    /// </summary>
    public string? EarlierSummary => _earlierFiles.Summary;

    /// <summary>Keeps each cluster's status files from before the restart until this process has a report for that cluster.</summary>
    public void SetEarlierFiles(EarlierFiles files) => _earlierFiles = files;

    public void Update(IEnumerable<ClusterKey> changedClusters, FirstSeen firstSeen)
    {
        foreach (var cluster in WithCollidingClusters(changedClusters))
        {
            _files = null;
            if (reports.Find(repository, cluster) is not { } report)
            {
                _clusters.Remove(cluster);
                continue;
            }

            // Each step of a change skips other comparisons, which would add commits without information.
            var drifts = report.Drifts.Where(entry => !entry.Fact.IsNotChecked || report.Phase != ClusterPhase.Progressing);
            _clusters[cluster] = RenderedCluster.Render(
                firstSeen.RestoreTimes(report with { Drifts = [.. drifts, .. getExtraDrifts(cluster)] }),
                StatusFiles.GetBasePath(cluster, HasReport(StatusFiles.GetCollidingKey(cluster)))
            );
        }
    }

    /// <summary>Returns all files of the branch. Returns the same instance until the content changes.</summary>
    public ImmutableSortedDictionary<string, string> GetFiles(RepositoryReport report)
    {
        var unobservedKeys = _earlierFiles.ListUnobserved(IsUnobserved);
        if (_files is var (cachedReport, cachedKeys, cachedFiles) && cachedReport == report && cachedKeys.SequenceEqual(unobservedKeys))
        {
            return cachedFiles;
        }

        var clusters = _clusters.Values.Concat(unobservedKeys.Select(_earlierFiles.GetCluster));
        var files = RenderFiles([.. clusters.OrderBy(cluster => cluster.Report.Cluster)], report);
        _files = (report, unobservedKeys, files);
        return files;
    }

    /// <summary>
    /// Returns true if the cluster has no report yet but may still be defined in the repository. If the repository could not be read
    /// completely, the unread files could define any cluster.
    /// </summary>
    private bool IsUnobserved(ClusterKey cluster) =>
        !_clusters.ContainsKey(cluster) && (reports.FindRepository(cluster) == repository || !reports.IsFullyListed(repository));

    /// <param name="clusters">The rendered clusters, in sorted order.</param>
    public static ImmutableSortedDictionary<string, string> RenderFiles(
        IReadOnlyCollection<RenderedCluster> clusters,
        RepositoryReport report
    )
    {
        var files = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var (path, content) in clusters.SelectMany(cluster => cluster.Files))
        {
            files[path] = content;
        }

        files[StatusFiles.SummaryPath] = StatusFiles.RenderSummary(
            [.. clusters.Select(cluster => cluster.StatusRow)],
            report,
            [.. clusters.SelectMany(cluster => cluster.Report.Skipped.Select(error => $"{cluster.Report.Cluster}: {error}"))]
        );
        files["drift/README.md"] = DriftFiles.RenderSummary([.. clusters.Select(cluster => cluster.DriftRow).OfType<string>()]);
        return files.ToImmutable();
    }

    /// <summary>
    /// Returns the given clusters and any other clusters that would have the same status file names. A cluster's files are renamed when a
    /// cluster with colliding file names is added or removed.
    /// </summary>
    private List<ClusterKey> WithCollidingClusters(IEnumerable<ClusterKey> clusters) =>
        [
            .. clusters
                .SelectMany(cluster =>
                    StatusFiles.GetCollidingKey(cluster) is { } other && HasReport(other) ? [cluster, other] : new[] { cluster }
                )
                .Distinct(),
        ];

    private bool HasReport(ClusterKey? cluster) => cluster is { } key && reports.Find(repository, key) is not null;
}
