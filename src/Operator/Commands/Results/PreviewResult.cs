using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Preview;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Derives the verdict of <c>preview</c>, and prints its result.</summary>
internal sealed class PreviewResult(CheckoutComparison checkout, RuleChange rules, RouteChange routes)
{
    /// <summary>These limits keep the output within the 65,536 characters of a pull request comment.</summary>
    private const int MaxPreviewLength = 40_000;
    private const int MaxFindings = 10;
    private const int MaxFindingLength = 500;

    public AlertPreview Preview { get; set; } = AlertPreview.Empty;

    public bool HasInvalidInput => checkout.Findings.Exists(finding => finding.Severity == FindingSeverity.Error);

    public Verdict Verdict => Summarize().Verdict;

    public void Print(Terminal terminal, string format)
    {
        var summary = Summarize().Text;
        if (format == "json")
        {
            var fields = PreviewJson.Write(Preview)!.AsObject().Select(field => (field.Key, field.Value?.DeepClone()));
            terminal.PrintJson(ResultJson.Write(checkout.Findings, [("summary", summary), .. fields]));
        }
        else if (format == "markdown")
        {
            var findings = checkout
                .Findings.OrderByDescending(finding => finding.Severity)
                .Take(MaxFindings)
                .Select(finding => $"\n- {MarkdownText.Escape($"{finding}", MaxFindingLength)}");
            var preview = PreviewMarkdown.Write(Preview, MaxPreviewLength, _ => null);
            terminal.PrintText($"**{MarkdownText.Escape(summary)}**\n{string.Concat(findings)}\n{preview}");
        }
        else
        {
            terminal.Print(checkout.Findings.Select(finding => $"{finding}"));
            terminal.PrintText(
                Preview.IsEmpty || (Verdict == Verdict.Done && !routes.IsChanged) ? summary : $"{PreviewText.Write(Preview)}\n{summary}"
            );
        }

        if (format != "text" && Verdict == Verdict.Unknown)
        {
            terminal.Warn(summary);
        }
    }

    private (Verdict Verdict, string Text) Summarize()
    {
        if (checkout.Findings.Exists(finding => finding.Severity == FindingSeverity.Error && finding.Rule == DocumentRules.DefinedTwice.Id))
        {
            return (Verdict.Blocked, "Cannot preview duplicate manifests. If they belong to several environments, specify one overlay.");
        }

        if (HasInvalidInput)
        {
            return (Verdict.Blocked, "Cannot preview invalid files. Correct the errors.");
        }

        if (Preview.Rules.FirstOrDefault(rule => rule.After?.History.Failure?.Kind == ReplayFailureKind.InvalidExpression) is { } invalid)
        {
            return (Verdict.Blocked, $"{invalid.Location}: the expression of {invalid.Alert} is invalid.");
        }

        if ((checkout.ServerErrors.FirstOrDefault() ?? Preview.ServerError) is { } error)
        {
            return (Verdict.Unknown, $"The preview is incomplete, because {error}.");
        }

        if (rules is { Before: { Rules: [], Recordings: [] }, After: { Rules: [], Recordings: [] } })
        {
            return (Verdict.Unknown, "Cannot find any rule in the checkout or at the base commit. Check the path.");
        }

        (int Count, string Noun)[] counts = [(Preview.Rules.Length, "alerting rule"), (rules.ChangedMetrics.Count, "recorded metric")];
        var changes = string.Join(", ", counts.Where(entry => entry.Count > 0).Select(entry => Plural.Format(entry.Count, entry.Noun)));
        var headline = changes.Length == 0 ? "No rule has changed." : $"The change affects {changes}.";
        var unknownCount = Preview.Rules.Count(rule => rule.After?.History.Failure is not null);
        string?[] sentences =
        [
            changes.Length > 0 || checkout.UncheckedChanges.Count == 0 ? headline : null,
            unknownCount > 0 ? $"The firings of {Plural.Format(unknownCount, "rule")} are unknown." : null,
            routes.IsChanged ? "The routes change." : null,
            checkout.UncheckedChanges.Count > 0 ? "Some changes were not previewed." : null,
        ];
        return (
            changes.Length + checkout.UncheckedChanges.Count == 0 ? Verdict.Done : Verdict.Changes,
            string.Join(' ', sentences.OfType<string>())
        );
    }
}
