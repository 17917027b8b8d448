using System.Collections.Immutable;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Outputs.Page;

/// <summary>
/// The clusters that the overview shows: those first that somebody should look at, and of many that are equal one row.
/// </summary>
/// <param name="Total">Of all clusters, whatever is asked for.</param>
/// <param name="Phases">How many of all clusters are in each phase, of those phases that there are.</param>
/// <param name="Shown">How many are in <paramref name="Rows"/>.</param>
public sealed record ClusterList(
    int Total,
    ImmutableArray<(ClusterPhase Phase, int Count)> Phases,
    int Shown,
    ImmutableArray<ClusterRow> Rows,
    OverviewFilter Filter
)
{
    /// <summary>So many fit on a screen or two; each then has a row of its own.</summary>
    private const int MaxSingleRows = 30;

    /// <summary>Fewer equal ones are no more to read than a group of them.</summary>
    private const int LeastGroup = 3;

    public static ClusterList Create(ImmutableArray<ReportedCluster> clusters, OverviewFilter filter)
    {
        var shown = clusters.Where(filter.Takes).OrderBy(cluster => cluster.Report, ReportOrder.ByTrouble).ToList();
        return new(
            clusters.Length,
            [
                .. ReportOrder
                    .Phases.Select(phase => (phase, clusters.Count(cluster => cluster.Report.Phase == phase)))
                    .Where(entry => entry.Item2 > 0),
            ],
            shown.Count,
            shown.Count <= MaxSingleRows
                ? [.. shown.Select(cluster => new ClusterRow([cluster]))]
                :
                [
                    // The first of a group decides on its place.
                    .. shown
                        .GroupBy(Likeness)
                        .SelectMany(group =>
                            group.Count() < LeastGroup ? group.Select(cluster => new ClusterRow([cluster])) : [new ClusterRow([.. group])]
                        ),
                ],
            filter
        );
    }

    /// <summary>All that a row says but for name, times and commit.</summary>
    private static (string, ClusterPhase, string, string, string, int, int) Likeness(ReportedCluster cluster) =>
        (
            cluster.Report.Cluster.Domain,
            cluster.Report.Phase,
            cluster.Report.Summary,
            cluster.Report.Desired,
            cluster.Report.Doing,
            cluster.Report.Drifts.Count(drift => drift.IsOpen),
            cluster.Report.Findings.Length
        );
}

/// <summary>One cluster, or several of which the same is to be said.</summary>
public sealed record ClusterRow(ImmutableArray<ReportedCluster> Clusters)
{
    public ClusterReport First => Clusters[0].Report;

    /// <summary>The key that identifies the row when the page is refreshed: that of its first cluster, which is in no other row.</summary>
    public string Key => $"{First.Cluster}";
}

/// <summary>Which clusters somebody wants to see.</summary>
/// <param name="Text">Part of a name, version, step, repository or whatever else a row says; empty: all.</param>
/// <param name="Phase">Null: all.</param>
public sealed record OverviewFilter(string Text, ClusterPhase? Phase)
{
    public static OverviewFilter Parse(string? text, string? phase) =>
        new(
            (text ?? "").Trim(),
            Enum.TryParse<ClusterPhase>(phase, ignoreCase: true, out var parsed) && Enum.IsDefined(parsed) ? parsed : null
        );

    public bool Takes(ReportedCluster cluster) =>
        (Phase is null || cluster.Report.Phase == Phase)
        && Array.TrueForAll(
            Text.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            word => Words(cluster.Report).Append(cluster.Repository).Any(said => said.Contains(word, StringComparison.OrdinalIgnoreCase))
        );

    private static IEnumerable<string> Words(ClusterReport report) =>
        [$"{report.Cluster}", $"{report.Phase}", report.Summary, report.Desired, report.Doing, report.Path ?? ""];
}
