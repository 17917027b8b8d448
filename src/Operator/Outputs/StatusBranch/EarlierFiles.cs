using System.Collections.Immutable;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>
/// What an earlier process has written of clusters. It stays on the branch for those that this process has not looked at: it may be the
/// only thing that knows of a cluster that is lost.
/// </summary>
/// <param name="files">The folders <c>status</c> and <c>drift</c> of the branch, content by path.</param>
internal sealed class EarlierFiles(IReadOnlyDictionary<string, string> files)
{
    public static readonly EarlierFiles None = new(ImmutableDictionary<string, string>.Empty);

    /// <summary>The files of a cluster without their folder and ending, as <see cref="StatusFiles.FileOf"/> names them.</summary>
    private readonly SortedDictionary<ClusterKey, string> _places = PlacesIn(files);

    private readonly string[] _statusRows = RowsOf(files, StatusFiles.SummaryPath);
    private readonly string[] _driftRows = RowsOf(files, "drift/README.md");

    /// <summary>The file for people. Null if there is none.</summary>
    public string? Summary => files.GetValueOrDefault(StatusFiles.SummaryPath);

    /// <summary>Returns the clusters that are still written as they were, in order.</summary>
    /// <param name="isUnseen">Whether this process knows nothing of a cluster yet.</param>
    public ImmutableArray<ClusterKey> Where(Func<ClusterKey, bool> isUnseen) => [.. _places.Keys.Where(isUnseen)];

    /// <summary>Returns what was written of a cluster.</summary>
    public RenderedCluster Get(ClusterKey cluster)
    {
        var place = _places[cluster];
        string[] paths =
        [
            $"status/{place}.yaml",
            PartFiles.PathOf(place),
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

    private static SortedDictionary<ClusterKey, string> PlacesIn(IReadOnlyDictionary<string, string> files)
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
