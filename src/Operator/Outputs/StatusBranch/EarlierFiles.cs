using System.Collections.Immutable;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>
/// The status files that the operator wrote before its last restart. A cluster's files remain on the status branch until this process has
/// observed the cluster. If the cluster's Kubernetes objects were deleted, these files may be the only evidence that the cluster existed.
/// </summary>
/// <param name="files">The file contents of the branch's <c>status</c> and <c>drift</c> folders, keyed by path.</param>
internal sealed class EarlierFiles(IReadOnlyDictionary<string, string> files)
{
    public static readonly EarlierFiles None = new(ImmutableDictionary<string, string>.Empty);

    /// <summary>The base path of each cluster's files, as returned by <see cref="StatusFiles.FileOf"/>.</summary>
    private readonly SortedDictionary<ClusterKey, string> _places = FindStatusPaths(files);

    private readonly string[] _statusRows = RowsOf(files, StatusFiles.SummaryPath);
    private readonly string[] _driftRows = RowsOf(files, "drift/README.md");

    /// <summary>The content of <c>status/README.md</c>, or null if the file does not exist.</summary>
    public string? Summary => files.GetValueOrDefault(StatusFiles.SummaryPath);

    /// <summary>Returns a sorted list of the clusters whose files from before the restart must be kept.</summary>
    /// <param name="isUnseen">Returns true for a cluster that this process has not observed yet.</param>
    public ImmutableArray<ClusterKey> Where(Func<ClusterKey, bool> isUnseen) => [.. _places.Keys.Where(isUnseen)];

    /// <summary>Returns the previously written files and summary rows of a cluster.</summary>
    public RenderedCluster Get(ClusterKey cluster)
    {
        var place = _places[cluster];
        string[] paths =
        [
            $"status/{place}.yaml",
            SelectedResourceFiles.PathOf(place),
            DriftFiles.PathOf(place, "yaml"),
            DriftFiles.PathOf(place, "md"),
        ];
        return new(
            Reconcile.Reporting.ClusterReport.Unseen(cluster, revision: null),
            place,
            paths.Where(files.ContainsKey).ToImmutableSortedDictionary(path => path, path => files[path], StringComparer.Ordinal),
            Row(_statusRows, $"]({place}.yaml) ") ?? "",
            Row(_driftRows, $"]({place}.md) ")
        );
    }

    private static SortedDictionary<ClusterKey, string> FindStatusPaths(IReadOnlyDictionary<string, string> files)
    {
        var places = new SortedDictionary<ClusterKey, string>();
        foreach (var (path, content) in files)
        {
            if (
                path.StartsWith("status/", StringComparison.Ordinal)
                && path.EndsWith(".yaml", StringComparison.Ordinal)
                && ClusterKey.TryParse(RecordedStatusReader.ClusterOf(content), out var cluster)
            )
            {
                places[cluster] = path["status/".Length..^".yaml".Length];
            }
        }

        return places;
    }

    private static string[] RowsOf(IReadOnlyDictionary<string, string> files, string summary) =>
        files.TryGetValue(summary, out var text) ? text.Split('\n') : [];

    private static string? Row(string[] rows, string link) =>
        rows.FirstOrDefault(row => row.Contains(link, StringComparison.Ordinal)) is { } row ? $"{row}\n" : null;
}
