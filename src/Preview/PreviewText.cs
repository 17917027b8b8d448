using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Preview;

public static class PreviewText
{
    private const int AllNames = int.MaxValue;

    /// <returns>The text without a trailing newline.</returns>
    public static string Write(AlertPreview preview)
    {
        List<string> lines = ["Alert preview", .. PreviewMessages.ListLosses(preview, AllNames).Select(loss => $"  ! {loss}")];
        var rulesWithSameResult = preview
            .Rules.OrderByDescending(rule => rule.ChangesFirings)
            .GroupBy(rule => (rule.Cluster, rule.Change, string.Join('\n', DescribeFiringsAndReceivers(rule))));
        foreach (var rules in rulesWithSameResult)
        {
            lines.AddRange(DescribeRules([.. rules]));
        }

        foreach (var (alertNames, receiversBefore, receiversAfter) in PreviewMessages.GroupReroutedAlerts(preview, AllNames))
        {
            lines.AddRange([$"  > {alertNames}", $"      receivers before: {receiversBefore}", $"      receivers after: {receiversAfter}"]);
        }

        lines.AddRange(PreviewMessages.ListWarnings(preview, AllNames).Select(warning => $"  ! {warning}"));
        if (!preview.Rules.IsEmpty)
        {
            lines.Add($"  {FiringText.DescribePeriod(preview)}");
        }

        lines.AddRange(PreviewMessages.ListNotes(preview, AllNames).Select(note => $"  {note}"));
        return string.Join('\n', lines.Select(MarkdownText.ToPrintable));
    }

    private static List<string> DescribeRules(List<RulePreview> rules)
    {
        var firstRule = rules[0];
        var changeSymbol = firstRule switch
        {
            { Before: null } => '+',
            { After: null } => '-',
            _ => '~',
        };
        var alertNames = string.Join(", ", rules.Select(rule => rule.Alert));
        var clusterSuffix = firstRule.Cluster is { } cluster ? $" in {cluster}" : "";
        List<string> lines = [$"  {changeSymbol} {alertNames}{clusterSuffix}"];
        string NameSubset(string alerts) => alerts == alertNames ? "" : $" of {alerts}";
        foreach (var (alerts, summary) in PreviewMessages.GroupNewSummaries(rules, AllNames))
        {
            lines.Add($"      summary{NameSubset(alerts)}: {summary}");
        }

        foreach (var fieldChange in PreviewMessages.GroupChangedFields(rules, AllNames))
        {
            lines.Add($"      {fieldChange.Field}{NameSubset(fieldChange.Alerts)}: {fieldChange.Before} → {fieldChange.After}");
        }

        lines.AddRange(DescribeFiringsAndReceivers(firstRule));
        return lines;
    }

    private static IEnumerable<string> DescribeFiringsAndReceivers(RulePreview rule)
    {
        if (rule.Before is { } outcomeBefore)
        {
            yield return $"      fires before: {FormatFirings(outcomeBefore.History.Firings, rule)}";
        }

        if (rule.After is { } outcomeAfter)
        {
            yield return $"      fires after:  {FormatFirings(outcomeAfter.History.Firings, rule)}";
        }

        yield return $"      receivers: {PreviewMessages.DescribeReceivers(rule, AllNames)}";
    }

    private static string FormatFirings(FiringSummary? firings, RulePreview rule) =>
        $"{FiringText.DrawTimeline(firings, rule)} {FiringText.Describe(firings)}".TrimStart();
}
