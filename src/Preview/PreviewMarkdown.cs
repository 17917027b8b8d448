using System.Text;
using System.Text.RegularExpressions;
using static GitOpsOperator.Specs.Text.MarkdownText;

namespace GitOpsOperator.Preview;

/// <summary>Renders a preview as a section of a pull request comment.</summary>
public static partial class PreviewMarkdown
{
    private const int MaxNames = 5;
    private const int MaxCellLength = 500;

    /// <summary>The limits to try, until the section fits.</summary>
    private static readonly TableLimits[] Limits = [new(20, 100, 4000), new(20, 100), new(20, 20), new(5, 5), new(1, 1)];

    /// <param name="maxLength">The maximum length. If not even one row fits, the result is empty.</param>
    /// <param name="findUrl">Returns the URL of a line in the reviewed commit, or null if no URL is available.</param>
    public static string Render(AlertPreview preview, int maxLength, Func<SourceLocation, string?> findUrl)
    {
        if (preview.IsEmpty)
        {
            return "";
        }

        var renderings = Limits.Select(limits => RenderWithLimits(preview, limits, findUrl));
        return renderings.FirstOrDefault(markdown => markdown.Length <= maxLength, defaultValue: "");
    }

    /// <summary>Removes the counts and timelines of a comment, so that comments that differ only in them compare as equal.</summary>
    public static string RemoveCounts(string comment) =>
        RuleRowsRegex().Replace(CountRegex().Replace(comment, ""), SplitIntoSortedRowPerAlert);

    /// <summary>The counts decide which rules share a row, so each rule gets its own row, in a fixed order.</summary>
    private static string SplitIntoSortedRowPerAlert(Match table)
    {
        var rows = new List<string>();
        foreach (var (namesCell, resultCells) in table.Groups["names"].Captures.Zip(table.Groups["result"].Captures))
        {
            var alertNames = namesCell.Value.Split(", ");
            rows.AddRange(alertNames.Select(alertName => $"| {alertName} | {resultCells.Value}\n"));
        }

        return string.Concat(rows.Order(StringComparer.Ordinal));
    }

    private static string RenderWithLimits(AlertPreview preview, TableLimits limits, Func<SourceLocation, string?> findUrl)
    {
        var ruleClusters = preview.Rules.Concat(preview.Reworded).Select(rule => rule.Cluster);
        var clusters = ruleClusters
            .Union(preview.Rerouted.Select(alert => alert.Cluster))
            .Union(preview.Losses.Select(loss => loss.Cluster))
            .ToList();
        var titleSuffix = clusters is [{ } onlyCluster] ? $" for {Escape($"{onlyCluster}")}" : "";
        var markdown = new StringBuilder($"\n**Alert preview**{titleSuffix}\n");

        var blocks = BuildBlocks(preview, limits, showsClusters: clusters.Count > 1, findUrl);
        foreach (var (header, rows, maxRows) in blocks.Where(block => block.Rows.Count > 0))
        {
            markdown.Append('\n').Append(header).AppendJoin('\n', rows.Take(maxRows)).Append('\n');
        }

        if (!preview.Rules.IsEmpty)
        {
            markdown.Append($"\n<samp>{FiringText.DescribePeriod(preview)}</samp>\n");
        }

        var omittedRowCount = blocks.Sum(block => Math.Max(0, block.Rows.Count - block.MaxRows));
        if (omittedRowCount > 0)
        {
            markdown.Append($"\nOmitted lines: {omittedRowCount}. The text output of the CLI has the full preview.\n");
        }

        return markdown.ToString();
    }

    private static MarkdownBlock[] BuildBlocks(
        AlertPreview preview,
        TableLimits limits,
        bool showsClusters,
        Func<SourceLocation, string?> findUrl
    )
    {
        var (maxRows, maxDetailRows, maxDetailLength) = limits;
        var maxDetailNames = Math.Max(MaxNames, maxDetailRows);
        string RenderDetailRow(params string[] cells) => $"| {string.Join(" | ", cells.Select(cell => Escape(cell, maxDetailLength)))} |";
        var rulesWithWarningsFirst = preview.Rules.OrderByDescending(rule => PreviewMessages.ListWarnings(rule, MaxNames).Any());

        // RemoveCounts sorts only the first table, so the counts must not decide the order of the other blocks.
        var namesByResult = rulesWithWarningsFirst
            .OrderByDescending(rule => rule.ChangesFirings)
            .GroupBy(RenderResultCells, rule => RenderAlertName(rule, showsClusters, findUrl));
        var ruleRows = namesByResult.SelectMany(names => RenderRuleRows(names, maxNamesPerRow: maxRows * MaxNames));
        var fieldRows = PreviewMessages
            .GroupChangedFields(rulesWithWarningsFirst, maxDetailNames)
            .Select(row => RenderDetailRow(row.Alerts, row.Field, row.Before, row.After));
        var summaryRows = PreviewMessages
            .GroupNewSummaries(rulesWithWarningsFirst, maxDetailNames)
            .Select(row => RenderDetailRow(row.Alerts, row.Summary));
        var reroutedRows = PreviewMessages
            .GroupReroutedAlerts(preview, MaxNames)
            .Select(row => $"| {EscapeCell(row.Alerts)} | {EscapeCell(row.Before)} | {EscapeCell(row.After)} |");
        var warnings = PreviewMessages.ListWarnings(preview, MaxNames).Select(warning => $"- **Warning:** {EscapeCell(warning)}");
        var notes = PreviewMessages.ListNotes(preview, MaxNames).Select(note => $"- {EscapeCell(note)}");
        var losses = PreviewMessages.ListLosses(preview, maxDetailNames).Select(loss => $"- {Escape(loss, maxDetailLength)}");
        return
        [
            new(Header: "", [.. losses], maxRows),
            new("| alert | rule | fires before | fires after | receivers |\n|---|---|---|---|---|\n", [.. ruleRows], maxRows),
            new("| alert | changed field | before | after |\n|---|---|---|---|\n", [.. fieldRows], maxDetailRows),
            new("| new alert | summary |\n|---|---|\n", [.. summaryRows], maxDetailRows),
            new("| existing alerts | receivers before | receivers after |\n|---|---|---|\n", [.. reroutedRows], maxRows),
            new(Header: "", [.. warnings], maxRows),
            new(Header: "", [.. notes], maxRows),
        ];
    }

    private static IEnumerable<string> RenderRuleRows(IGrouping<string, string> namesWithSameResult, int maxNamesPerRow)
    {
        var resultCells = namesWithSameResult.Key;
        return namesWithSameResult.Chunk(maxNamesPerRow).Select(names => $"| {string.Join(", ", names)} | {resultCells} |");
    }

    private static string RenderAlertName(RulePreview rule, bool showsCluster, Func<SourceLocation, string?> findUrl)
    {
        var url = rule.Location is { } location ? findUrl(location) : null;
        var linkedName = url is null ? EscapeCell(rule.Alert) : $"[{EscapeCell(rule.Alert)}]({url})";
        var clusterSuffix = showsCluster ? $" in {Escape($"{rule.Cluster}")}" : "";
        return linkedName + clusterSuffix;
    }

    private static string RenderResultCells(RulePreview rule)
    {
        var receivers = EscapeCell(PreviewMessages.DescribeReceivers(rule, MaxNames));
        return $"{rule.Change} | {RenderFirings(rule.Before, rule)} | {RenderFirings(rule.After, rule)} | {receivers}";
    }

    private static string RenderFirings(RuleOutcome? outcome, RulePreview rule) =>
        outcome switch
        {
            null => "",
            { History.Firings: { } firings } =>
                $"<samp>{FiringText.Describe(firings)}</samp><br><samp>{FiringText.DrawCoveredTimeline(firings, rule)}</samp>",
            _ => PreviewMessages.Unknown,
        };

    private static string EscapeCell(string text) => Escape(text, MaxCellLength);

    [GeneratedRegex("<samp>[^<]*</samp>", RegexOptions.CultureInvariant)]
    private static partial Regex CountRegex();

    [GeneratedRegex(@"(?<=\| fires after \| receivers \|\n[-|]+\n)(?>\| (?<names>.*?) \| (?<result>.*)\n)+", RegexOptions.CultureInvariant)]
    private static partial Regex RuleRowsRegex();

    /// <summary>A table, or a list if the header is empty.</summary>
    private sealed record MarkdownBlock(string Header, List<string> Rows, int MaxRows);

    /// <param name="MaxDetailRows">The row limit for changed fields and summaries, which rarely share a row.</param>
    private sealed record TableLimits(int MaxRows, int MaxDetailRows, int MaxDetailLength = MaxCellLength);
}
