using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Preview;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Reviews.Text;

namespace GitOpsOperator.Cli.Results;

/// <summary>Prints the result of <c>plan</c> or <c>diff</c> to standard output, and each problem to standard error.</summary>
internal static class ResultPrinter
{
    /// <summary>The maximum length of a review in Markdown. Text of this length fits in a comment on every major Git provider.</summary>
    private const int MaxReviewLength = 65_536 - PlanComment.MaxMarkerLength;

    public static Verdict Print(CommandResult result, string format, Terminal terminal)
    {
        if (format == "markdown" && result is { IsMerge: true, Reviews: [var review] })
        {
            // The review already lists its own problems.
            terminal.PrintText(ReviewMarkdown.Render(review, MaxReviewLength));
            terminal.Warn(result.Findings.Except(review.Findings).Select(finding => finding.ToString()));
        }
        else if (format == "json")
        {
            PrintDiagnostics(result, terminal);
            terminal.Warn(result.Warnings.Select(warning => $"Warning: {warning}").Concat(result.SkippedCheckNotes).Distinct());
            terminal.PrintJson(FormatJson(result));
        }
        else
        {
            PrintDiagnostics(result, terminal);
            PrintParagraphs(result, isMarkdown: format == "markdown", terminal);
        }

        return result.Verdict;
    }

    private static void PrintDiagnostics(CommandResult result, Terminal terminal)
    {
        terminal.Warn(result.CommitDescriptions.Distinct());
        Problem.PrintAndCombineVerdicts(terminal, result.Problems);
        terminal.Warn(result.Findings.Distinct().Select(finding => finding.ToString()));
    }

    private static void PrintParagraphs(CommandResult result, bool isMarkdown, Terminal terminal)
    {
        // Warnings, skipped checks and the conclusion belong in standard output, because a CI job may omit standard error when it posts a
        // pull request comment.
        var warningLabel = isMarkdown ? "> **Warning:**" : "Warning:";
        List<string?> paragraphs = [.. result.Warnings.Distinct().Select(warning => $"{warningLabel} {warning}")];
        paragraphs.AddRange(
            result.Releases.Select(release => isMarkdown ? MarkdownText.Escape($"{release}", MaxReviewLength) : $"{release}")
        );
        foreach (var cluster in result.Clusters)
        {
            paragraphs.Add(isMarkdown ? cluster.Markdown : ColorVerdictLine(cluster, result.IsDiff, terminal.Colors));
        }

        if (!result.Alerts.IsEmpty)
        {
            paragraphs.Add(FormatAlerts(result.Alerts, isMarkdown));
        }

        paragraphs.AddRange(result.SkippedCheckNotes.Distinct());
        paragraphs.Add(SummarizeProblems(result));
        paragraphs.AddRange(result.Reviews.Select(DescribeVerdict));
        terminal.PrintText(string.Join("\n\n", paragraphs.OfType<string>().Select(paragraph => paragraph.TrimEnd('\n'))));
    }

    private static string FormatAlerts(AlertPreview alerts, bool isMarkdown) =>
        isMarkdown
            ? PreviewMarkdown.Render(alerts, MaxReviewLength, ReviewLinks.None.GetFileUrl).TrimStart('\n')
            : PreviewText.Write(alerts);

    public static string FormatJson(CommandResult result)
    {
        (string, JsonNode?)[] alertFields = result.Alerts.IsEmpty ? [] : [("alertPreview", PreviewJson.Write(result.Alerts))];
        var worstReview = result.Reviews.MaxBy(review => review.Verdict);
        (string, JsonNode?)[] verdictFields = worstReview is null ? [] : [("verdict", ReviewMessages.DescribeVerdict(worstReview))];
        (string, JsonNode?)[] releaseFields =
            result.Releases.Count == 0 ? [] : [("releases", ResultJson.ToArray(result.Releases.Select(release => $"{release}")))];
        return ResultJson.Write(
            result.Findings.Distinct(),
            [
                .. verdictFields,
                ("warnings", ResultJson.ToArray(result.Warnings.Distinct())),
                ("clusters", new JsonArray([.. result.Clusters.Select(cluster => JsonNode.Parse(cluster.Json))])),
                ("commits", ResultJson.ToArray(result.CommitDescriptions.Distinct())),
                ("notCompared", ResultJson.ToArray(result.ListProblems(Verdict.Unknown))),
                ("notChecked", ResultJson.ToArray(result.SkippedCheckNotes.Distinct())),
                ("waiting", ResultJson.ToArray(result.ListProblems(Verdict.Waiting))),
                ("leftOut", ResultJson.ToArray(result.ListProblems(Verdict.Blocked))),
                .. alertFields,
                .. releaseFields,
            ]
        );
    }

    /// <summary>Colors the line that states the verdict, which is the first line of a drift report and the last line of a plan.</summary>
    private static string ColorVerdictLine(ClusterResult cluster, bool isDiff, TerminalColors colors)
    {
        var lines = cluster.Text.TrimEnd('\n').Split('\n');
        var verdictLineIndex = isDiff ? 0 : lines.Length - 1;
        lines[verdictLineIndex] = colors.Colorize(lines[verdictLineIndex], ColoredText.GetColor(cluster.Verdict));
        return string.Join('\n', lines);
    }

    private static string DescribeVerdict(Review review) =>
        string.Join('\n', review.Waves.Append($"{ReviewMessages.DescribeVerdict(review).ReplaceLineEndings(" ")}."));

    /// <summary>Returns null if there is no problem.</summary>
    private static string? SummarizeProblems(CommandResult result)
    {
        // If one cluster needs no changes, a reader could overlook that another cluster is blocked.
        var hasUnchangedCluster = result.Clusters.Exists(cluster => cluster.HasNoSteps);
        var blockedCountToReport = hasUnchangedCluster ? result.Clusters.Count(cluster => cluster.Verdict == Verdict.Blocked) : 0;
        (int Count, string Noun, string Description)[] problemKinds =
        [
            (result.Findings.Distinct().Count(finding => Verdicts.From(finding) == Verdict.Blocked), "error", "in the manifests"),
            (blockedCountToReport, "cluster", "waiting for a corrected manifest"),
            (result.ListProblems(Verdict.Blocked).Count(), "manifest", "rejected or skipped"),
            (result.ListProblems(Verdict.Waiting).Count(), "item", "not yet in sync"),
            (result.ListProblems(Verdict.Unknown).Count(), "item", "not checked"),
        ];
        var counts = problemKinds
            .Where(kind => kind.Count > 0)
            .Select(kind => $"{Plural.Format(kind.Count, kind.Noun)} {kind.Description}");
        var summary = string.Join(", ", counts);
        var driftCount = result.Clusters.Count(cluster => result.IsDiff && cluster.Verdict == Verdict.Changes);
        var driftSummary = driftCount > 0 ? $"{Plural.Format(driftCount, "cluster")} with drift, " : "";
        return summary.Length > 0 ? $"Problems found: {driftSummary}{summary}." : null;
    }
}
