namespace GitOpsOperator.Operator.Outputs.Page;

/// <summary>
/// The cluster table on the overview page. Clusters that need attention are listed first. In a long list, clusters with the same status
/// share a row.
/// </summary>
/// <param name="Total">The number of clusters before filtering.</param>
/// <param name="Phases">The number of clusters with each <see cref="ClusterReport.PhaseText"/> before filtering.</param>
public sealed record ClusterList(
    int Total,
    ImmutableArray<(string Phase, int Count)> Phases,
    ImmutableArray<ClusterRow> Rows,
    OverviewFilter Filter
)
{
    /// <summary>The maximum number of clusters that are listed without grouping. This many rows fit on one or two screens.</summary>
    private const int MaxSingleRows = 30;

    /// <summary>The minimum size of a group. A smaller group would be no easier to read than separate rows.</summary>
    private const int MinGroupSize = 3;

    public static ClusterList Create(ImmutableArray<ReportedCluster> clusters, OverviewFilter filter)
    {
        var sortedClusters = clusters.OrderBy(cluster => cluster.Report, ReportOrder.BySeverity).ToList();
        var matches = sortedClusters.FindAll(filter.Matches);
        var phaseCounts = sortedClusters.GroupBy(cluster => cluster.Report.PhaseText, (phase, group) => (phase, group.Count()));
        if (filter.Phase is { } selected && !sortedClusters.Exists((filter with { Text = "" }).Matches))
        {
            phaseCounts = phaseCounts.Append((selected, 0));
        }

        // The position of a group in the table is determined by the group's first cluster.
        var rows = matches.Count <= MaxSingleRows ? CreateSingleRows(matches) : matches.GroupBy(GetGroupKey).SelectMany(CreateGroupRows);
        return new(clusters.Length, [.. phaseCounts], [.. rows], filter);
    }

    private static IEnumerable<ClusterRow> CreateSingleRows(IEnumerable<ReportedCluster> clusters) =>
        clusters.Select(cluster => new ClusterRow($"{cluster.Report.Cluster}", [cluster]));

    private static IEnumerable<ClusterRow> CreateGroupRows(IGrouping<GroupKey, ReportedCluster> clusters) =>
        clusters.Count() < MinGroupSize
            ? CreateSingleRows(clusters)
            : [new ClusterRow($"{clusters.Key with { Summary = "", Activity = "" }}", [.. clusters])];

    /// <summary>
    /// Returns the key for grouping clusters into one row. The key contains every column except the name, timestamps and commit.
    /// </summary>
    private static GroupKey GetGroupKey(ReportedCluster cluster) =>
        new(
            cluster.Report.Cluster.Domain,
            cluster.Report.PhaseText,
            cluster.Report.Summary,
            cluster.Report.Desired,
            ClusterRow.DescribeActivity(cluster.Report),
            cluster.Report.CountDrift(),
            cluster.RevertedEditCount,
            cluster.Report.Findings.Length
        );

    private sealed record GroupKey(
        string Domain,
        string Phase,
        string Summary,
        string Desired,
        string Activity,
        int? DriftCount,
        int RevertedEditCount,
        int FindingCount
    );
}

/// <summary>A table row for one cluster, or for several clusters with the same status.</summary>
/// <param name="Key">Identifies the row when the page refreshes. A group keeps its key while its clusters and steps change.</param>
public sealed record ClusterRow(string Key, ImmutableArray<ReportedCluster> Clusters)
{
    public ClusterReport First => Clusters[0].Report;

    public static string DescribeActivity(ClusterReport report) =>
        string.Join(". ", report.ListDataRisks().Prepend(report.ActivityInTable).Where(text => text.Length > 0));
}

/// <summary>The user's filter for the cluster table.</summary>
/// <param name="Text">
/// The words to search for in a cluster's name, version, step, repository, commits and members. Empty text matches all clusters.
/// </param>
/// <param name="Phase">The phase to show, or null for all phases.</param>
public sealed record OverviewFilter(string Text, string? Phase)
{
    /// <summary>A shorter word, such as a number of members, would match commits by chance.</summary>
    private const int MinCommitLength = 6;

    public static OverviewFilter Parse(string? text, string? phase) => new((text ?? "").Trim(), string.IsNullOrEmpty(phase) ? null : phase);

    public bool Matches(ReportedCluster cluster)
    {
        if (Phase is not null && !Phase.Equals(cluster.Report.PhaseText, StringComparison.OrdinalIgnoreCase))
        {
            return false;
        }

        var searchWords = Text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return searchWords.All(word => ContainsWord(cluster, word));
    }

    private static bool ContainsWord(ReportedCluster cluster, string word)
    {
        var (report, key, commits) = (cluster.Report, cluster.Report.Cluster, cluster.FindCommits());
        string?[] names = [$"{key}", $"{key.Domain}/{key.Namespace}/{key.Name}", cluster.Repository, report.Path];
        string?[] columns = [report.PhaseText, report.Summary, report.Desired, ClusterRow.DescribeActivity(report)];
        string?[] commitIds = word.Length < MinCommitLength ? [] : [commits.Running, commits.Newer];
        string?[] texts = [.. names, .. columns, .. commitIds, .. report.Members.Select(member => member.Name)];
        return texts.Any(text => text?.Contains(word, StringComparison.OrdinalIgnoreCase) == true);
    }
}
