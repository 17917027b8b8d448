using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Reconcile.Preview;

public static class PreviewText
{
    private const int AllNames = int.MaxValue;

    /// <returns>The text without a trailing newline.</returns>
    public static string Write(AlertPreview preview)
    {
        List<string> lines = ["Alert preview"];
        foreach (var rule in preview.Rules)
        {
            lines.AddRange(DescribeRule(rule));
        }

        foreach (var (alerts, before, after) in PreviewMessages.GroupRerouted(preview, AllNames))
        {
            lines.AddRange([$"  > {alerts}", $"      receivers before: {before}", $"      receivers after: {after}"]);
        }

        lines.AddRange(PreviewMessages.ListWarnings(preview, AllNames).Select(warning => $"  ! {warning}"));
        if (!preview.Rules.IsEmpty)
        {
            lines.Add($"  {FiringText.DescribePeriod(preview)}");
        }

        lines.AddRange(PreviewMessages.ListNotes(preview, AllNames).Select(note => $"  {note}"));
        return string.Join('\n', lines.Select(MarkdownText.ToPrintable));
    }

    private static IEnumerable<string> DescribeRule(RulePreview rule)
    {
        var symbol = rule switch
        {
            { Before: null } => '+',
            { After: null } => '-',
            _ => '~',
        };
        yield return rule.Cluster is { } cluster ? $"  {symbol} {rule.Alert} in {cluster}" : $"  {symbol} {rule.Alert}";
        if (rule.Before is { } before)
        {
            yield return $"      fires before: {Describe(before.History.Firings)}";
        }

        if (rule.After is { } after)
        {
            yield return $"      fires after:  {Describe(after.History.Firings)}";
        }

        yield return $"      receivers: {PreviewMessages.DescribeReceivers(rule, AllNames)}";

        string Describe(FiringSummary? firings) => $"{FiringText.DrawTimeline(firings, rule)} {FiringText.Describe(firings)}".TrimStart();
    }
}
