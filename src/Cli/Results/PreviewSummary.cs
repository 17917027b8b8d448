using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Preview;
using GitOpsOperator.Specs.Checkouts;

namespace GitOpsOperator.Cli.Results;

/// <summary>The conditions under which a team wants a valid change to fail.</summary>
internal sealed record PreviewPolicy(bool FailsOnWarnings, int? MaxFirings);

/// <summary>The verdict of <c>preview</c>, and the headline that explains it.</summary>
internal sealed record PreviewSummary(Verdict Verdict, string Text)
{
    public static readonly PreviewSummary Unchanged = new(Verdict.Done, "No rule has changed.");

    /// <summary>True if the only changes are unread ones that do not mention monitoring, so that a CI job posts no comment.</summary>
    public bool IsQuiet { get; init; }
}

internal sealed class PreviewSummarizer(RenderedChange checkout, CheckoutReport report, AlertPreview preview, bool isOffline)
{
    private const string NotPreviewedText = "Some changes were not previewed.";

    public PreviewSummary Summarize(RuleChange ruleChange, PreviewPolicy policy)
    {
        if (SummarizeInvalidInput() is { } invalidInputSummary)
        {
            return invalidInputSummary;
        }

        if (isOffline && report.MissingTools.Count > 0)
        {
            return new(Verdict.Unknown, $"The validation is incomplete: {report.MissingTools[0]}.");
        }

        // An outage of a server does not concern a change that needs no query.
        var changes = DescribeChanges(ruleChange).ToList();
        var serverError = report.ServerErrors.FirstOrDefault() ?? preview.ServerError;
        if (changes.Count == 0 && (serverError is null || !report.ChangesJobs))
        {
            var scope = report.IgnoredPaths.Count > 0 ? " outside of the ignored files" : "";
            var data = report is { ChangesJobs: true, RemovesTargets: false } ? ", and every alert keeps its data" : "";
            return report.HasAlertingFiles || report.IgnoredPaths.Count > 0
                ? new(Verdict.Done, $"No rule has changed{scope}{data}.")
                : new(Verdict.Unknown, "Cannot find any rule in the checkout or at the base commit. Check the path.");
        }

        if (serverError is not null)
        {
            return new(Verdict.Unknown, $"The preview is incomplete, because {serverError}.");
        }

        if (isOffline)
        {
            changes.Add("Nothing was replayed.");
        }

        var violations = ListViolations(policy).ToList();
        var verdict = violations.Count > 0 ? Verdict.Blocked : Verdict.Changes;
        if (SummarizeFailedReleases() is { } failure)
        {
            verdict = violations.Count > 0 ? verdict : failure.Verdict;
            changes.Insert(0, failure.Text);
        }

        var isImplausible = changes is [NotPreviewedText] && !report.NotPreviewed.Exists(change => change.NeedsReview);
        return new(verdict, string.Join(' ', changes.Concat(violations))) { IsQuiet = verdict == Verdict.Changes && isImplausible };
    }

    /// <summary>An unsupported or unlisted release is only reported. If the base fails too, the cause may be an outage.</summary>
    private PreviewSummary? SummarizeFailedReleases()
    {
        var failed = checkout.Releases.Where(release => release is { After: null, IsEnabled: true, IsFixable: true }).ToList();
        var verdict = failed.Exists(release => release.Before is not null) ? Verdict.Blocked : Verdict.Unknown;
        return failed.Count == 0 ? null : new(verdict, $"Cannot render {Plural.Format(failed.Count, "release")}.");
    }

    private PreviewSummary? SummarizeInvalidInput()
    {
        if (report.Findings.Exists(finding => finding.Severity == FindingSeverity.Error && finding.Rule == ManifestRules.DefinedTwice.Id))
        {
            return new(Verdict.Blocked, "Cannot preview duplicate manifests. Remove the duplicates, or specify one environment.");
        }

        if (report.HasErrors)
        {
            return new(Verdict.Blocked, "Cannot preview invalid files. Correct the errors.");
        }

        var errors = preview.Judgment.BrokenRules.Select(broken => $"{broken.Rule.Location}: {broken.Text}.");
        return errors.FirstOrDefault() is { } error ? new(Verdict.Blocked, error) : null;
    }

    private IEnumerable<string> DescribeChanges(RuleChange ruleChange)
    {
        var losses = isOffline ? [] : PreviewMessages.ListLosses(preview, maxNames: 3).ToList();
        if (losses is [var worstLoss, .. var otherLosses])
        {
            yield return otherLosses is [] ? worstLoss : $"{worstLoss[..^1]} (and {Plural.Format(otherLosses.Count, "more effect")}).";
        }

        (int Count, string Noun)[] tallies =
        [
            (preview.Rules.Length + preview.Reworded.Length, "alerting rule"),
            (ruleChange.ChangedMetrics.Count, "recorded metric"),
        ];
        var affectedCounts = tallies.Where(tally => tally.Count > 0).Select(tally => Plural.Format(tally.Count, tally.Noun)).ToList();
        if (affectedCounts.Count > 0)
        {
            yield return $"The change affects {string.Join(", ", affectedCounts)}.";
        }

        foreach (var effect in PreviewMessages.CountHarmlessEffects(preview))
        {
            yield return $"{effect}.";
        }

        var failedReplayCount = isOffline ? 0 : preview.Rules.Count(rule => rule.After?.History.Failure is not null);
        if (failedReplayCount > 0)
        {
            yield return $"The firings of {Plural.Format(failedReplayCount, "rule")} are unknown.";
        }

        foreach (var doubt in isOffline || preview.ServerError is not null ? [] : preview.Judgment.ListDoubts())
        {
            yield return $"Not checked: {doubt}.";
        }

        if (report.ChangesRoutes)
        {
            yield return "The routing configuration changes.";
        }
        else if (!preview.Rerouted.IsEmpty)
        {
            yield return "The receivers of some alerts change.";
        }

        if (report.AssumedEnvironments.Count > 0 && (losses.Count > 0 || !preview.Rerouted.IsEmpty))
        {
            yield return $"This assumes that the server belongs to {AlertingText.FormatList(report.AssumedEnvironments)}.";
        }

        if (report.HasUnlistedRules)
        {
            yield return "The server does not list its rules, so only the alerts in this checkout were checked.";
        }

        if (report.NotPreviewed.Count > 0)
        {
            yield return NotPreviewedText;
        }

        if (HasChartNotes())
        {
            yield return "Servers, exporters or Services change in ways that the preview cannot predict.";
        }

        if (report.Findings.Count > 0)
        {
            yield return "The changed files have warnings.";
        }
    }

    private bool HasChartNotes() => checkout.Releases.SelectMany(release => ChartNotes.List(release)).Any();

    private bool HasWarnings(AlertPreview enforcedPreview, bool hasUnknownFiringCount)
    {
        var isIncomplete = hasUnknownFiringCount || enforcedPreview.HasSkippedChecks || HasChartNotes() || !preview.Losses.IsEmpty;
        var hasInputWarnings = report.Findings.Count > 0 || report.MissingTools.Count > 0 || report.NotPreviewed.Count > 0;
        return hasInputWarnings
            || isIncomplete
            || report.HasUnlistedRules
            || PreviewMessages.ListWarnings(enforcedPreview, maxNames: 1).Any();
    }

    private IEnumerable<string> ListViolations(PreviewPolicy policy)
    {
        // A new wording must not fail because of an old problem.
        var enforcedRules = preview.Rules.RemoveAll(rule => RuleFieldChange.AreOnlyAnnotations(rule.ChangedFields));
        var hasFailedReplay = enforcedRules.Any(rule => rule is { IsDependent: false, After.History.Failure: not null });
        var hasUnknownFiringCount = report.HasUnreadRules || hasFailedReplay;
        if (policy.FailsOnWarnings && HasWarnings(preview with { Rules = enforcedRules }, hasUnknownFiringCount))
        {
            yield return isOffline && hasUnknownFiringCount
                ? "The preview fails, because --fail-on-warnings needs a replay. Ask a maintainer to run it with access to the server."
                : "The preview fails because of --fail-on-warnings.";
        }

        if (policy.MaxFirings is not { } maxFirings)
        {
            yield break;
        }

        foreach (var rule in enforcedRules)
        {
            if (rule.After?.History.Firings is { } firings && firings.Count > maxFirings)
            {
                yield return $"{rule.Alert} would have fired {Plural.Format(firings.Count, "time")}, but --max-firings is {maxFirings}.";
            }
        }

        if (hasUnknownFiringCount)
        {
            yield return "The preview fails, because --max-firings cannot be checked for an unknown count.";
        }
    }
}
