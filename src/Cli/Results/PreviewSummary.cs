using GitOpsOperator.Preview;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Cli;

/// <summary>The conditions under which a team wants a valid change to fail.</summary>
internal sealed record PreviewPolicy(bool FailsOnWarnings, int? MaxFirings);

/// <summary>The verdict of <c>preview</c>, and the headline that explains it.</summary>
internal sealed record PreviewSummary(Verdict Verdict, string Text)
{
    public static PreviewSummary Create(CheckoutComparison checkout, RuleChange rules, AlertPreview preview, PreviewPolicy policy)
    {
        if (FindInvalidInput(checkout, preview) is { } invalid)
        {
            return invalid;
        }

        if (checkout is { IsOffline: true, MissingTools.Count: > 0 })
        {
            return new(Verdict.Unknown, $"The validation is incomplete: {checkout.MissingTools.First()}.");
        }

        // An outage of a server does not concern a change that needs no query.
        var changes = DescribeChanges(checkout, rules, preview).ToList();
        if (changes.Count == 0)
        {
            return checkout.HasAlertingFiles
                ? new(Verdict.Done, "No rule has changed.")
                : new(Verdict.Unknown, "Cannot find any rule in the checkout or at the base commit. Check the path.");
        }

        if ((checkout.ServerErrors.FirstOrDefault() ?? preview.ServerError) is { } error)
        {
            return new(Verdict.Unknown, $"The preview is incomplete, because {error}.");
        }

        changes.AddRange(checkout.IsOffline ? ["Nothing was replayed."] : []);
        var violations = ListViolations(checkout, preview, policy).ToList();
        return new(violations.Count > 0 ? Verdict.Blocked : Verdict.Changes, string.Join(' ', changes.Concat(violations)));
    }

    private static PreviewSummary? FindInvalidInput(CheckoutComparison checkout, AlertPreview preview)
    {
        if (checkout.Findings.Exists(finding => finding.Severity == FindingSeverity.Error && finding.Rule == ManifestRules.DefinedTwice.Id))
        {
            return new(Verdict.Blocked, "Cannot preview duplicate manifests. If they belong to several environments, specify one overlay.");
        }

        if (checkout.HasErrors)
        {
            return new(Verdict.Blocked, "Cannot preview invalid files. Correct the errors.");
        }

        if (FindFailedRule(preview, ReplayFailureKind.InvalidExpression) is { } invalid)
        {
            return new(Verdict.Blocked, $"{invalid.Location}: the expression of {invalid.Alert} is invalid.");
        }

        return preview.ServerError is null && FindFailedRule(preview, ReplayFailureKind.EvaluationError) is { } failing
            ? new(Verdict.Blocked, $"{failing.Location}: the expression of {failing.Alert} fails on the stored samples.")
            : null;
    }

    private static RulePreview? FindFailedRule(AlertPreview preview, ReplayFailureKind kind) =>
        preview.Rules.FirstOrDefault(rule => rule.After?.History.Failure?.Kind == kind);

    private static IEnumerable<string> DescribeChanges(CheckoutComparison checkout, RuleChange rules, AlertPreview preview)
    {
        (int Count, string Noun)[] counts = [(preview.Rules.Length, "alerting rule"), (rules.ChangedMetrics.Count, "recorded metric")];
        var affected = string.Join(", ", counts.Where(entry => entry.Count > 0).Select(entry => Plural.Format(entry.Count, entry.Noun)));
        var unknownCount = checkout.IsOffline ? 0 : preview.Rules.Count(rule => rule.After?.History.Failure is not null);
        string?[] sentences =
        [
            affected.Length > 0 ? $"The change affects {affected}." : null,
            unknownCount > 0 ? $"The firings of {Plural.Format(unknownCount, "rule")} are unknown." : null,
            checkout.ChangesRoutes ? "The routing configuration changes." : null,
            checkout.NotPreviewed.Any() ? "Some changes were not previewed." : null,
            checkout.Findings.Count > 0 ? "The changed files have warnings." : null,
        ];
        return sentences.OfType<string>();
    }

    private static bool ChangesOnlyWording(RulePreview rule) =>
        !rule.ChangedFields.IsEmpty && rule.ChangedFields.All(change => change.Field.StartsWith("annotations.", StringComparison.Ordinal));

    private static IEnumerable<string> ListViolations(CheckoutComparison checkout, AlertPreview preview, PreviewPolicy policy)
    {
        // A new wording must not fail because of an old problem.
        preview = preview with
        {
            Rules = preview.Rules.RemoveAll(ChangesOnlyWording),
        };
        var hasUnknownCount =
            checkout.HasUnreadRules || preview.Rules.Any(rule => rule is { IsDependent: false, After.History.Failure: not null });
        var isIncomplete = hasUnknownCount || preview.HasSkippedChecks;
        var hasInputWarnings = checkout.Findings.Count + checkout.MissingTools.Count > 0 || checkout.NotPreviewed.Any();
        if (policy.FailsOnWarnings && (hasInputWarnings || isIncomplete || PreviewMessages.ListWarnings(preview, maxNames: 1).Any()))
        {
            yield return checkout.IsOffline && hasUnknownCount
                ? "The preview fails, because --fail-on-warnings needs a replay. Ask a maintainer to run it with access to the server."
                : "The preview fails because of --fail-on-warnings.";
        }

        if (policy.MaxFirings is not { } limit)
        {
            yield break;
        }

        foreach (var rule in preview.Rules)
        {
            if (rule.After?.History.Firings is { } firings && firings.Count > limit)
            {
                yield return $"{rule.Alert} would have fired {Plural.Format(firings.Count, "time")}, but --max-firings is {limit}.";
            }
        }

        if (hasUnknownCount)
        {
            yield return "The preview fails, because --max-firings cannot be checked for an unknown count.";
        }
    }
}
