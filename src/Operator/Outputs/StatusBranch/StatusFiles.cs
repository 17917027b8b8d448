using System.Text;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using YamlDotNet.Core;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;
using static GitOpsOperator.Specs.MarkdownText;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>Renders reports as the files of the status branch. The output is deterministic.</summary>
public static class StatusFiles
{
    public const string SummaryPath = "status/README.md";

    private const string Banner = "**Cannot sync the repository:** ";

    /// <summary>Ends each paragraph of the banner. At the start of a line, an HTML comment would disable Markdown for that line.</summary>
    private const string BannerMarker = " <!-- sync-error -->";

    /// <summary>Older releases wrote the banner without a marker, so this wording must not change.</summary>
    private static readonly string[] UnmarkedBannerPrefixes =
    [
        "**Cannot sync the repository:** ",
        "**The status below may be out of date.** ",
        "**The repository cannot be followed:** ",
        "**What follows may be out of date:** ",
    ];

    /// <summary>
    /// The maximum number of skipped resources, such as invalid monitors and rules, to list in <c>status/README.md</c>. Git providers do
    /// not render longer lists. Each cluster's own status file has the full list for that cluster.
    /// </summary>
    private const int MaxSkipped = 1000;

    internal static readonly ISerializer Yaml = StatusYaml.CreateBuilder().Build();

    private static readonly IDeserializer Reader = new DeserializerBuilder()
        .WithNamingConvention(CamelCaseNamingConvention.Instance)
        .IgnoreUnmatchedProperties()
        .Build();

    public static ImmutableSortedDictionary<string, string> Render(ClusterReport report, string basePath) =>
        ImmutableSortedDictionary<string, string>
            .Empty.WithComparers(StringComparer.Ordinal)
            .Add($"status/{basePath}.yaml", Yaml.Serialize(ClusterReportDto.FromReport(report)));

    /// <summary>
    /// Parses a file that <see cref="Render"/> wrote. Returns null if the file is unreadable, for example because a user edited it or
    /// another operator version wrote it.
    /// </summary>
    public static ClusterReport? ParseReport(string content)
    {
        try
        {
            return Reader.Deserialize<ClusterReportDto?>(content)?.ToReport();
        }
        catch (YamlException)
        {
            return null;
        }
    }

    public static string RenderRow(ClusterReport report, string basePath) =>
        $"| [{report.Cluster}]({basePath}.yaml) | {report.PhaseText} | {DriftTime.ToText(report.PhaseTextSince)} "
        + $"| {Escape(report.Summary)} | {Escape(report.Desired)} | {Escape(report.ActivityInTable)} |\n";

    /// <summary>
    /// Returns the base path of a cluster's status files, without the top-level folder and extension. The path of an etcd cluster normally
    /// has no <c>etcd</c> prefix, because users and scripts depend on that format. If the path collides with another cluster's path (see
    /// <see cref="GetCollidingKey"/>), an alternative path is used. The alternative path cannot collide, because it contains a dot and
    /// cluster names cannot contain dots.
    /// </summary>
    internal static string GetBasePath(ClusterKey cluster, bool hasCollision = false)
    {
        if (cluster.Domain != "etcd")
        {
            return $"{cluster.Namespace}/{cluster.Domain}-{cluster.Name}";
        }

        return hasCollision ? $"{cluster.Namespace}/{cluster.Domain}.{cluster.Name}" : $"{cluster.Namespace}/{cluster.Name}";
    }

    /// <summary>
    /// Returns the key of a cluster whose status file names would collide with those of the given cluster. The two clusters have different
    /// workload types. Returns null if no collision is possible. For example, the Prometheus <c>main</c> collides with the etcd cluster
    /// <c>prometheus-main</c>.
    /// </summary>
    internal static ClusterKey? GetCollidingKey(ClusterKey cluster)
    {
        if (cluster.Domain != "etcd")
        {
            return new("etcd", cluster.Namespace, $"{cluster.Domain}-{cluster.Name}");
        }

        if (cluster.Name.Split('-', 2) is not [var domainPrefix, var unprefixedName])
        {
            return null;
        }

        return new ClusterKey(domainPrefix, cluster.Namespace, unprefixedName);
    }

    /// <param name="skipErrors">The skipped resources, such as invalid monitors, each with its cluster and validation error.</param>
    public static string RenderSummary(
        IReadOnlyCollection<string> rows,
        RepositoryReport repository,
        IReadOnlyCollection<string> skipErrors
    )
    {
        var text = new StringBuilder(
            "# Status\n\nWritten by GitOps Operator. The operator reads back only each cluster's uid, nextMember, revision, phase, "
                + "timestamps and history.\n\n"
        );
        if (repository.Error is { } error)
        {
            text.Append(Banner).Append(Escape(error)).Append(BannerMarker).Append("\n\n");
        }

        if (repository.Rollout is { } rollout)
        {
            text.Append($"**Rollout of {PlanText.ShortenCommit(rollout.Revision)}**, ").Append(Escape(rollout.Summary)).Append("\n\n");
            if (rollout.Stopped is { } stopReason)
            {
                text.Append($"**Stopped:** {Escape(stopReason)}\n\n");
            }
        }

        if (rows.Count == 0)
        {
            text.Append("No clusters.\n");
        }
        else
        {
            text.Append("| cluster | phase | since | current | desired | activity |\n|---|---|---|---|---|---|\n").AppendJoin("", rows);
        }

        AppendFindings(text, repository, skipErrors);
        return text.ToString();
    }

    private static void AppendFindings(StringBuilder text, RepositoryReport repository, IReadOnlyCollection<string> skipErrors)
    {
        List<string> findings = [.. repository.ListedFindings.Select(finding => finding.ToString()), .. skipErrors.Take(MaxSkipped)];
        if (skipErrors.Count > MaxSkipped)
        {
            findings.Add($"and {skipErrors.Count - MaxSkipped} more (see each cluster's status file)");
        }

        if (findings.Count > 0)
        {
            text.Append("\n## Findings\n\n");
            foreach (var finding in findings)
            {
                text.Append("- ").Append(Escape(finding)).Append('\n');
            }
        }
    }

    /// <summary>Inserts the repository's current sync error above the table of a previously written summary.</summary>
    public static string WithSyncErrorBanner(string summary, string error)
    {
        const int LeadingParagraphCount = 2;
        const string OutdatedNotice = "**The status below may be out of date.** It was written before the operator last restarted.";

        var paragraphs = summary.Split("\n\n").ToList();
        paragraphs.RemoveAll(IsBannerParagraph);
        paragraphs.InsertRange(
            Math.Min(LeadingParagraphCount, paragraphs.Count),
            [Banner + Escape(error) + BannerMarker, OutdatedNotice + BannerMarker]
        );
        return string.Join("\n\n", paragraphs);
    }

    private static bool IsBannerParagraph(string paragraph) =>
        paragraph.EndsWith(BannerMarker, StringComparison.Ordinal)
        || UnmarkedBannerPrefixes.Any(prefix => paragraph.StartsWith(prefix, StringComparison.Ordinal));
}
