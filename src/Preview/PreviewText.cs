namespace GitOpsOperator.Preview;

public static class PreviewText
{
    private const int AllNames = int.MaxValue;

    /// <returns>The text without a trailing newline.</returns>
    public static string Write(AlertPreview preview)
    {
        List<string> lines = ["Alert preview"];
        foreach (var rules in preview.Rules.GroupBy(rule => (rule.Cluster, rule.Change, string.Join('\n', DescribeResult(rule)))))
        {
            lines.AddRange(DescribeRules([.. rules]));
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

    private static IEnumerable<string> DescribeRules(List<RulePreview> rules)
    {
        var symbol = rules[0] switch
        {
            { Before: null } => '+',
            { After: null } => '-',
            _ => '~',
        };
        var names = string.Join(", ", rules.Select(rule => rule.Alert));
        var title = rules[0].Cluster is { } cluster ? $"  {symbol} {names} in {cluster}" : $"  {symbol} {names}";
        var fields =
            from change in PreviewMessages.GroupChangedFields(rules, AllNames)
            let scope = change.Alerts == names ? "" : $" of {change.Alerts}"
            select $"      {change.Field}{scope}: {change.Before} → {change.After}";
        return [title, .. fields, .. DescribeResult(rules[0])];
    }

    private static IEnumerable<string> DescribeResult(RulePreview rule)
    {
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
