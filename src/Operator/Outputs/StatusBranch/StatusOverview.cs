using System.Text;
using System.Text.RegularExpressions;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Plans.Text;
using GitOpsOperator.Reconcile.Reviews.Text;
using GitOpsOperator.Specs.Text;
using static GitOpsOperator.Specs.Text.MarkdownText;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>Renders the page on which the status branch opens.</summary>
internal static partial class StatusOverview
{
    private const string NoProblems = $"{Headline.Good} No problems.";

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

    /// <summary>Returns the overview at <see cref="SummaryPath"/> and at the branch's root, where its relative links differ.</summary>
    public static ImmutableSortedDictionary<string, string> CreateFiles(string summary) =>
        ImmutableSortedDictionary
            .Create<string, string>(StringComparer.Ordinal)
            .Add(SummaryPath, summary)
            .Add("README.md", RelativeLinkStart().Replace(summary, link => link.Groups["parent"].Success ? "](" : "](status/"));

    public static string Render(IReadOnlyCollection<RenderedCluster> clusters, RepositorySnapshot repository, string? emergencyStop)
    {
        var name = $"{repository.StatusId}/{repository.Name}".TrimStart('/');
        var text = new StringBuilder($"# Status of {Escape(name)}\n\n{RenderCommit(repository)} · [Drift reports](../drift/README.md)\n\n");
        WriteProblems(text, clusters, repository.Report, emergencyStop);
        text.Append("## Clusters\n\n");
        if (repository.Report.Rollout is { } rollout)
        {
            text.Append($"**Rollout of {PlanText.ShortenCommit(rollout.Revision)}**, {Escape(rollout.Summary)}\n\n");
        }

        const string TableHead = "| cluster | phase | since | current | desired | activity | drift |\n|---|---|---|---|---|---|---|\n";
        text.Append(clusters.Count == 0 ? "No clusters.\n" : TableHead);
        text.AppendJoin("", clusters.OrderBy(cluster => cluster.ProblemLine is null).Select(cluster => cluster.StatusRow));
        if (RenderFindings(repository.Report, FindingSeverity.Warning) is [_, ..] warnings)
        {
            text.Append(
                $"\n<details><summary>{Plural.Format(warnings.Count, "warning")}</summary>\n\n{string.Concat(warnings)}\n</details>\n"
            );
        }

        return text.Append("\nGitOps Operator writes this branch, and overwrites manual edits.\n").ToString();
    }

    public static string RenderRow(ClusterReport report, string basePath)
    {
        // Non-breaking hyphens keep the date on one line.
        var since = report.PhaseTextSince?.UtcDateTime.ToString("yyyy\u2011MM\u2011dd HH:mm\u00a0'UTC'", CultureInfo.InvariantCulture);
        var driftText = report.CountDrift() switch
        {
            null => "unknown",
            0 => report.Drifts.Any(drift => drift.ResolvedAt is not null) ? "resolved" : "none",
            var count => $"{count} open",
        };
        var driftCell = report.Drifts.IsEmpty ? driftText : $"[{driftText}](../{DriftFiles.GetPath(basePath, "md")})";
        // The list of problems has the blocker's reason.
        var activity = report.Blocker?.Rule ?? report.ActivityInTable;
        return $"| [{report.Cluster}]({basePath}.yaml) | {report.PhaseText} | {since} "
            + $"| {Escape(report.Summary)} | {Escape(report.Desired)} | {Escape(activity)} | {driftCell} |\n";
    }

    /// <summary>Returns null if the cluster needs no attention.</summary>
    public static string? RenderProblem(ClusterReport report, string basePath)
    {
        var hasFailedMember = report.Phase != ClusterPhase.Progressing && report.Members.Any(member => !member.Healthy);
        string?[] causes =
        [
            hasFailedMember || report.Phase == ClusterPhase.Orphaned ? report.Summary : null,
            (report.Outage ?? report.Degradation)?.Message,
            .. report.ListDataRisks(),
            report.CountDrift() > 0 ? "The cluster has drifted from Git" : null,
            DriftEntry.RenderLinesToKeep(report.Drifts) is null
                ? null
                : "To keep the manual edits, first commit the lines in the drift report. Otherwise, resuming or approving reverts them",
            report.Blocker?.Reason,
        ];
        var sentences = string.Concat(causes.OfType<string>().Distinct().Select(cause => $"<br>{Escape(cause)}."));
        var fix = report.Blocker is { } blocker ? $"<br>**Fix:** {Escape(blocker.Remediation)}." : "";
        return sentences.Length == 0 ? null : $"- **[{report.Cluster}]({basePath}.yaml)**{sentences}{fix}\n";
    }

    private static string RenderCommit(RepositorySnapshot repository)
    {
        if (repository.Applied is not { } commit)
        {
            return "No commit has been applied";
        }

        var id = $"`{PlanText.ShortenCommit(commit.Revision)}`";
        var link = repository.Links is { } links ? $"[{id}]({links.GetCommitUrl(commit.Revision)})" : id;
        return $"Applied commit: {link} {Escape(commit.Subject, 100)}";
    }

    private static void WriteProblems(
        StringBuilder text,
        IReadOnlyCollection<RenderedCluster> clusters,
        RepositoryReport repository,
        string? emergencyStop
    )
    {
        var skipErrors = clusters
            .SelectMany(cluster => cluster.Report.Skipped.Select(error => $"{cluster.Report.Cluster}: {error}"))
            .ToList();
        string?[] lines =
        [
            emergencyStop is null ? null : $"- **No changes or repairs run:** {Escape(emergencyStop)}\n",
            repository.Rollout?.Stopped is { } stopReason ? $"- **Stopped:** {Escape(stopReason)}\n" : null,
            .. clusters.Select(cluster => cluster.ProblemLine),
            .. RenderFindings(repository, FindingSeverity.Error),
            .. skipErrors.Take(MaxSkipped).Select(error => $"- {Escape(error)}\n"),
            skipErrors.Count > MaxSkipped ? $"- and {skipErrors.Count - MaxSkipped} more (see each cluster's status file)\n" : null,
        ];
        if (repository.Error is { } syncError)
        {
            text.Append($"{Banner}{Escape(syncError)}{BannerMarker}\n\n");
        }

        if (string.Concat(lines) is [_, ..] problems)
        {
            text.Append($"## {Headline.Bad} Problems\n\n{problems}\n");
        }
        else if (repository.Error is null)
        {
            var isChanging = clusters.Any(cluster => cluster.Report.Phase == ClusterPhase.Progressing);
            text.Append(isChanging ? $"{Headline.Waiting} A change or repair is in progress." : NoProblems).Append("\n\n");
        }
    }

    private static List<string> RenderFindings(RepositoryReport repository, FindingSeverity severity) =>
        [
            .. repository
                .ListedFindings.Where(finding => finding.Severity == severity)
                .Select(finding => $"- {Escape(finding.ToString())}\n"),
        ];

    [GeneratedRegex(@"(?<!\\)\]\((?!https?://)(?<parent>\.\./)?")]
    private static partial Regex RelativeLinkStart();

    /// <summary>Inserts the repository's current sync error above the table of a previously written summary.</summary>
    public static string WithSyncErrorBanner(string summary, string error)
    {
        const int LeadingParagraphCount = 2;
        const string OutdatedNotice = "**The status below may be out of date.** It was written before the operator last restarted.";

        var paragraphs = summary.Split("\n\n").ToList();
        paragraphs.RemoveAll(paragraph => paragraph == NoProblems || IsBannerParagraph(paragraph));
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
