using System.Text;
using GitOpsOperator.Preview;
using GitOpsOperator.Preview.Impact;
using GitOpsOperator.Reconcile.Plans.Text;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Text;
using static GitOpsOperator.Specs.Text.MarkdownText;

namespace GitOpsOperator.Reconcile.Reviews.Text;

/// <summary>Renders a review as a pull request comment. The output is deterministic.</summary>
public static class ReviewMarkdown
{
    private const int MaxFindings = 50;
    private const int MaxFieldLength = 200;
    private const int MaxPathLength = 300;
    private const int MaxMessageLength = 500;
    private const int MaxLossLength = 2000;
    private const int MaxWaveLength = 1000;

    /// <summary>
    /// The prefix of the line that shows the observation time. The operator does not update a comment if only this line has changed.
    /// </summary>
    public const string ObservationTimePrefix = "Live state as of ";

    /// <summary>The number of characters reserved for the note about omitted content.</summary>
    private const int ReservedLength = 600;

    /// <param name="maxLength">The maximum length. The least important content is omitted first, and a note reports the omission.</param>
    public static string Render(Review review, int maxLength, ReviewLinks? links = null)
    {
        links ??= ReviewLinks.None;
        var text = new StringBuilder();
        WriteVerdict(text, review);
        WriteAlertEffects(text, review, maxLength / 4);
        WriteLimitations(text, review, maxLength / 3);
        if (review.Blocker is { } blocker)
        {
            WriteBlocker(text, blocker);
        }

        // Limit the validation findings to half of the comment, so that the other half is available for the clusters.
        WriteFindings(text, review, links, maxLength / 2);
        WriteRolloutWaves(text, review, maxLength / 2);
        ReleaseReview.WriteMarkdown(text, review.Releases, links, maxLength / 2);

        // The advisory preview gets at most a third of the remaining space.
        var maxPreviewLength = (maxLength - text.Length) / 3;
        text.Append(PreviewMarkdown.Render(review.Alerts with { Losses = [] }, maxPreviewLength, links.GetFileUrl));
        WriteClusters(text, review, maxLength, links);

        // A change that must not be merged improves nothing, and can lose a warning only because it removes the feature.
        WriteResolvedWarnings(text, review.Advice == MergeAdvice.DoNotMerge ? [] : review.ResolvedWarnings, maxLength - ReservedLength);
        WriteObservationTime(text, review, links);
        return text.ToString();
    }

    public static string GetSymbol(Review review) =>
        review.Advice switch
        {
            MergeAdvice.Merge when review.NotChecked.IsEmpty && review.Releases.All(release => release is { IsPlanned: true, Notes: [] }) =>
                Headline.Good,
            MergeAdvice.Merge or MergeAdvice.MergeWithCare => Headline.Risky,
            MergeAdvice.Wait or MergeAdvice.ActFirst => Headline.Waiting,
            _ => Headline.Bad,
        };

    private static void WriteVerdict(StringBuilder text, Review review)
    {
        text.Append(Headline.Render(GetSymbol(review), review.Environment, ReviewMessages.DescribeVerdict(review)));
        text.Append($" (at {PlanText.ShortenCommit(review.Head)})\n");
        if (!review.DisallowedVerdicts.IsEmpty)
        {
            var names = string.Join(" or ", review.DisallowedVerdicts.Select(name => $"`{name}`"));
            text.Append($"\nThe check fails, because `pullRequests.passingVerdicts` does not list {names} for this author. ");
            text.Append("Remove the cause, or let a permitted author propose the change from their own branch.\n");
        }
        else if (!review.AwaitedChecks.IsEmpty)
        {
            text.Append("\nA check that cannot run right now may find a harm that this author is not allowed to merge. ");
            text.Append("The operator retries it for up to an hour. If this plan comes from a CI job, run the job again.\n");
        }
    }

    private static void WriteResolvedWarnings(StringBuilder text, ImmutableArray<Finding> warnings, int maxLength)
    {
        // The line numbers of resolved warnings refer to the target branch.
        var lines = string.Concat(warnings.Take(MaxFindings).Select(warning => RenderFinding(warning, ReviewLinks.None)));
        var summary = $"Improvement: this change resolves {Plural.Format(warnings.Length, "existing warning")}";
        text.AppendWhileFits(maxLength, warnings.IsEmpty ? [] : [$"\n<details><summary>{summary}</summary>\n\n{lines}\n</details>\n"]);
    }

    private static void WriteAlertEffects(StringBuilder text, Review review, int maxLength)
    {
        // Each loss appears once, so the list omits the one that the headline already has in full.
        var headline = text.ToString();
        var lines = AlertLoss
            .Describe(review.Alerts.Losses, MaxFindings)
            .Where(loss => !headline.Contains(Escape(loss.Text, MaxLossLength), StringComparison.Ordinal))
            .Select(loss => $"- {GetLabel(loss.Kind)}: {Escape(loss.Text, MaxLossLength)}\n")
            .ToList();
        text.Append(lines.Count > 0 ? "\n**Effects** on alerts\n\n" : "");
        var omittedCount = lines.Count - text.AppendWhileFits(maxLength, lines);
        text.Append(omittedCount > 0 ? $"- and {omittedCount} more\n" : "");
    }

    private static string GetLabel(AlertLossKind kind) =>
        kind switch
        {
            AlertLossKind.Outage => "outage",
            AlertLossKind.AtRisk => "at risk",
            _ => "Not checked",
        };

    private static void WriteLimitations(StringBuilder text, Review review, int maxLength)
    {
        if (review.MissingLiveStateReason is { } reason && review.Blocker is null)
        {
            text.Append($"\nLive state is not shown: {Escape(reason)}.\n");
        }

        var lines = review
            .NotChecked.Except(review.Alerts.Judgment.UndecidedLosses)
            .Select(check => $"\nNot checked: {Escape(check, MaxMessageLength)}.\n")
            .ToList();
        var omittedCount = lines.Count - text.AppendWhileFits(maxLength, lines);
        if (omittedCount > 0)
        {
            text.Append($"\nNot checked: {Plural.Format(omittedCount, "more item")}.\n");
        }
    }

    private static void WriteRolloutWaves(StringBuilder text, Review review, int maxLength)
    {
        if (!review.Waves.IsEmpty)
        {
            text.Append("\n**Rollout waves**\n\n");
            text.AppendWhileFits(maxLength, review.Waves.Select(wave => $"- {Escape(wave, MaxWaveLength)}\n"));
        }
    }

    private static void WriteObservationTime(StringBuilder text, Review review, ReviewLinks links)
    {
        if (review.AsOf is { } observedAt && review.Clusters.Any(cluster => cluster.Plan is not null))
        {
            var observedAtText = observedAt.UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture);
            var statusLink = links.Page is { } webUiUrl ? $" [Current status of all clusters]({webUiUrl})" : "";
            text.Append($"\n{ObservationTimePrefix}{observedAtText} UTC. This comment is updated when the plan changes.{statusLink}\n");
        }
    }

    private static void WriteClusters(StringBuilder text, Review review, int maxLength, ReviewLinks links)
    {
        var clustersByRisk = review
            .Clusters.OrderByDescending(cluster => (cluster.Verdict, RiskMessages.ListRisks(cluster.Plan).Length))
            .ThenBy(cluster => cluster.Cluster);
        var groups = IdenticalChangeGroup.Group(clustersByRisk).ToArray();
        var alertRisks = review.AlertEffects.Select(effect => $"**{effect.Label}**").Distinct().ToList();
        if (groups.Length > 0)
        {
            text.Append("\n| cluster | change | risk |\n|---|---|---|\n");
            text.Append(alertRisks.Count > 0 ? $"| alerts | | {string.Join("; ", alertRisks)} |\n" : "");
        }

        var rows = groups.Select(group => ClusterReviewMarkdown.RenderRow(group, links, stopsAlerts: alertRisks.Count > 0));
        var rowCount = text.AppendWhileFits(maxLength - ReservedLength, rows);
        var verdict = review.DisallowedVerdicts.IsEmpty ? review.Verdict : ReviewVerdict.Refused;
        var details = groups[..rowCount].Select(group => ClusterReviewMarkdown.RenderDetails(group, verdict));
        var detailCount = text.AppendWhileFits(maxLength - ReservedLength, details);
        if (detailCount < groups.Length)
        {
            var omittedRowCount = CountClusters(groups[rowCount..]);
            var omittedDetailCount = CountClusters(groups[detailCount..]);
            WriteOmissionNote(text, maxLength, review.Clusters.Length, omittedRowCount, omittedDetailCount);
        }
    }

    private static void WriteOmissionNote(StringBuilder text, int maxLength, int clusterCount, int omittedRowCount, int omittedDetailCount)
    {
        text.Append($"\nA comment is limited to {maxLength} characters, so ");
        if (omittedRowCount > 0)
        {
            text.Append($"the table omits {omittedRowCount} of {clusterCount} changed clusters. ");
            text.Append($"Details are omitted for {omittedDetailCount} of the {clusterCount} clusters. ");
        }
        else
        {
            text.Append($"details are omitted for {omittedDetailCount} of {clusterCount} clusters. ");
        }
        text.Append("Only the riskiest changes are shown. Run `gitops-operator plan --revision` to see all changes.\n");
    }

    private static int CountClusters(IdenticalChangeGroup[] groups) => groups.Sum(clusters => 1 + clusters.Others.Length);

    private static void WriteBlocker(StringBuilder text, ReviewBlocker blocker)
    {
        text.Append($"\n{Escape(blocker.Cause.Reason)} [{blocker.Cause.Rule}].\n");
        text.AppendBullets(blocker.Paths.Select(path => Escape(path, MaxPathLength)), MaxFindings);

        text.Append($"\nRemediation: {Escape(blocker.Cause.Remediation)}.\n");
    }

    private static void WriteFindings(StringBuilder text, Review review, ReviewLinks links, int maxLength)
    {
        if (review.Findings.Length > 0)
        {
            text.Append("\n**Findings**\n\n");
            var topFindings = review.Findings.OrderByDescending(finding => finding.Severity).Take(MaxFindings);
            var writtenCount = text.AppendWhileFits(maxLength, topFindings.Select(finding => RenderFinding(finding, links)));
            if (review.Findings.Length > writtenCount)
            {
                text.Append($"- and {review.Findings.Length - writtenCount} more. Run `gitops-operator validate` to see all findings\n");
            }
        }

        if (review.ExistingErrorCount > 0)
        {
            text.Append(
                $"\nThe target branch already has {Plural.Format(review.ExistingErrorCount, "error")}. "
                    + "See the status branch for details.\n"
            );
        }
    }

    private static string RenderFinding(Finding finding, ReviewLinks links)
    {
        var severity = finding.Severity == FindingSeverity.Error ? "**error**" : "warning";
        var field = finding.Field.Length > 0 ? $"{Escape(finding.Field, MaxFieldLength)}: " : "";
        return $"- {severity} {links.RenderLink(finding.Location)} {field}{Escape(finding.Message, MaxMessageLength)} [{finding.Rule}]\n";
    }
}
