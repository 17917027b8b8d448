using GitOpsOperator.Drift.Ledger;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>
/// Holds the files of one repository's status branch. Files are cached per cluster, so that only changed clusters are rendered again. This
/// class is not thread-safe.
/// </summary>
/// <param name="repository">The repository's name in the configuration.</param>
/// <param name="getCustomResourceDrifts">
/// Returns drift that the cluster's reconcile loop does not detect, such as edits to the custom resource.
/// </param>
internal sealed class StatusTree(
    string repository,
    ClusterReportStore reports,
    Func<ClusterKey, ImmutableArray<DriftEntry>> getCustomResourceDrifts
)
{
    private readonly SortedDictionary<ClusterKey, RenderedCluster> _renderedClusters = [];
    private Rendering? _cachedRendering;
    private EarlierFiles _earlierFiles = EarlierFiles.None;

    /// <summary>The most recently rendered content of each cluster, in sorted order.</summary>
    public IReadOnlyCollection<RenderedCluster> Clusters => _renderedClusters.Values;

    /// <summary>
    /// The content of <c>status/README.md</c> from before the operator restarted, or null if the branch has no such file.
    /// </summary>
    public string? EarlierSummary => _earlierFiles.Summary;

    /// <summary>Keeps each cluster's status files from before the restart until this process has a report for that cluster.</summary>
    public void SetEarlierFiles(EarlierFiles files) => _earlierFiles = files;

    public void RenderChangedClusters(IEnumerable<ClusterKey> changedClusters, FirstSeen firstSeen)
    {
        foreach (var cluster in WithCollidingClusters(changedClusters))
        {
            _cachedRendering = null;
            if (reports.Find(repository, cluster) is not { } report)
            {
                _renderedClusters.Remove(cluster);
                continue;
            }

            // Each step of a change skips other comparisons, which would add commits without information.
            var isProgressing = report.Phase == ClusterPhase.Progressing;
            var drifts = isProgressing ? report.Drifts.Where(drift => !drift.Fact.IsNotChecked) : report.Drifts;
            var reportToWrite = firstSeen.PruneAndRestoreTimes(report with { Drifts = [.. drifts, .. getCustomResourceDrifts(cluster)] });
            var hasCollision = HasReport(StatusFiles.GetCollidingKey(cluster));
            _renderedClusters[cluster] = RenderedCluster.Render(reportToWrite, StatusFiles.GetBasePath(cluster, hasCollision));
        }
    }

    /// <summary>Returns all files of the branch. Returns the same instance until the content changes.</summary>
    public ImmutableSortedDictionary<string, string> GetFiles(RepositorySnapshot snapshot, string? emergencyStop = null)
    {
        var unobservedKeys = _earlierFiles.ListUnobserved(IsUnobserved);
        if (
            _cachedRendering is { } cache
            && (cache.Report, cache.EmergencyStop) == (snapshot.Report, emergencyStop)
            && cache.UnobservedKeys.SequenceEqual(unobservedKeys)
        )
        {
            return cache.Files;
        }

        var unobservedClusters = unobservedKeys.Select(_earlierFiles.RestoreRenderedCluster);
        var clusters = _renderedClusters.Values.Concat(unobservedClusters);
        var files = RenderFiles([.. clusters.OrderBy(cluster => cluster.Report.Cluster)], snapshot, emergencyStop);
        _cachedRendering = new(snapshot.Report, emergencyStop, unobservedKeys, files);
        return files;
    }

    /// <summary>
    /// Returns true if the cluster has no report yet but may still be defined in the repository. If the repository could not be read
    /// completely, the unread files could define any cluster.
    /// </summary>
    private bool IsUnobserved(ClusterKey cluster)
    {
        if (_renderedClusters.ContainsKey(cluster))
        {
            return false;
        }

        var isDefinedInRepository = reports.FindRepository(cluster) == repository;
        if (isDefinedInRepository)
        {
            return true;
        }

        var mayBeDefinedInUnreadFiles = !reports.IsFullyListed(repository);
        return mayBeDefinedInUnreadFiles;
    }

    /// <param name="clusters">The rendered clusters, in sorted order.</param>
    public static ImmutableSortedDictionary<string, string> RenderFiles(
        IReadOnlyCollection<RenderedCluster> clusters,
        RepositorySnapshot snapshot,
        string? emergencyStop = null
    )
    {
        var files = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var (path, content) in clusters.SelectMany(cluster => cluster.Files))
        {
            files[path] = content;
        }

        var driftRows = clusters.Select(cluster => cluster.DriftRow).OfType<string>().ToList();
        files.AddRange(StatusOverview.CreateFiles(StatusOverview.Render(clusters, snapshot, emergencyStop)));
        files["drift/README.md"] = DriftFiles.RenderSummary(driftRows);
        return files.ToImmutable();
    }

    /// <summary>
    /// Returns the given clusters and any other clusters that would have the same status file names. A cluster's files are renamed when a
    /// cluster with colliding file names is added or removed.
    /// </summary>
    private List<ClusterKey> WithCollidingClusters(IEnumerable<ClusterKey> clusters)
    {
        List<ClusterKey> affectedClusters = [];
        foreach (var cluster in clusters)
        {
            affectedClusters.Add(cluster);
            if (StatusFiles.GetCollidingKey(cluster) is { } collidingCluster && HasReport(collidingCluster))
            {
                affectedClusters.Add(collidingCluster);
            }
        }

        return [.. affectedClusters.Distinct()];
    }

    private bool HasReport(ClusterKey? cluster) => cluster is { } key && reports.Find(repository, key) is not null;

    private sealed record Rendering(
        RepositoryReport Report,
        string? EmergencyStop,
        ImmutableArray<ClusterKey> UnobservedKeys,
        ImmutableSortedDictionary<string, string> Files
    );
}
