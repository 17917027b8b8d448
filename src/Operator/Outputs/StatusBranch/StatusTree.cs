using System.Collections.Immutable;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>
/// The files of one repository's status branch, kept by cluster: of a thousand clusters only those are rendered that there is news of. For
/// one caller at a time.
/// </summary>
/// <param name="repository">Its name in the configuration.</param>
/// <param name="furtherDrifts">What differs from git of a cluster beyond what its domain looks at.</param>
internal sealed class StatusTree(string repository, ClusterReportStore known, Func<ClusterKey, ImmutableArray<DriftEntry>> furtherDrifts)
{
    private readonly SortedDictionary<ClusterKey, RenderedCluster> _rendered = [];
    private (RepositoryReport Report, ImmutableArray<ClusterKey> Unseen, ImmutableSortedDictionary<string, string> Files)? _files;
    private EarlierFiles _earlier = EarlierFiles.None;

    /// <summary>Every cluster as it was last rendered, in order.</summary>
    public IReadOnlyCollection<RenderedCluster> Clusters => _rendered.Values;

    /// <summary>The summary that an earlier process has written. Null if the branch has none.</summary>
    public string? EarlierSummary => _earlier.Summary;

    /// <summary>Keeps what an earlier process has written for as long as this one knows nothing of the cluster.</summary>
    public void Continue(EarlierFiles earlier) => _earlier = earlier;

    /// <summary>Renders the clusters that there is news of.</summary>
    public void Update(IEnumerable<ClusterKey> news, FirstSeen seen)
    {
        foreach (var cluster in WithNamesakes(news))
        {
            _files = null;
            if (known.Find(repository, cluster) is not { } report)
            {
                _rendered.Remove(cluster);
                continue;
            }

            _rendered[cluster] = RenderedCluster.Render(
                seen.Apply(report with { Drifts = [.. report.Drifts, .. furtherDrifts(cluster)] }),
                StatusFiles.FileOf(cluster, IsKnown(StatusFiles.Namesake(cluster)))
            );
        }
    }

    /// <summary>All of the branch, made of what was rendered; the same object while there is no news.</summary>
    public ImmutableSortedDictionary<string, string> Files(RepositoryReport report)
    {
        var unseen = _earlier.Where(IsUnseen);
        if (_files is not var (of, without, files) || of != report || !without.SequenceEqual(unseen))
        {
            files = Files([.. _rendered.Values.Concat(unseen.Select(_earlier.Get)).OrderBy(cluster => cluster.Report.Cluster)], report);
            _files = (report, unseen, files);
        }

        return files;
    }

    /// <summary>
    /// Whether the repository defines the cluster, or may define it, and nothing was reported of it yet. A repository that could not be
    /// read as a whole may define any.
    /// </summary>
    private bool IsUnseen(ClusterKey cluster) =>
        !_rendered.ContainsKey(cluster) && (known.RepositoryOf(cluster) == repository || !known.IsCertain(repository));

    /// <param name="clusters">In order.</param>
    public static ImmutableSortedDictionary<string, string> Files(IReadOnlyCollection<RenderedCluster> clusters, RepositoryReport report)
    {
        var files = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var (path, content) in clusters.SelectMany(cluster => cluster.Files))
        {
            files[path] = content;
        }

        files[StatusFiles.SummaryPath] = StatusFiles.Summary(
            [.. clusters.Select(cluster => cluster.StatusRow)],
            report,
            [.. clusters.SelectMany(cluster => cluster.Report.LeftOut.Select(fault => $"{cluster.Report.Cluster}: {fault}"))]
        );
        files["drift/README.md"] = DriftFiles.Summary([.. clusters.Select(cluster => cluster.DriftRow).OfType<string>()]);
        return files.ToImmutable();
    }

    /// <summary>The files of a cluster are renamed when another that has their name comes or goes.</summary>
    private List<ClusterKey> WithNamesakes(IEnumerable<ClusterKey> clusters) =>
        [
            .. clusters
                .SelectMany(cluster => StatusFiles.Namesake(cluster) is { } other && IsKnown(other) ? [cluster, other] : new[] { cluster })
                .Distinct(),
        ];

    private bool IsKnown(ClusterKey? cluster) => cluster is { } key && known.Find(repository, key) is not null;
}
