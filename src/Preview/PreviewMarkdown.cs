using System.Text;
using System.Text.RegularExpressions;
using static GitOpsOperator.Specs.MarkdownText;

namespace GitOpsOperator.Preview;

/// <summary>Renders a preview as a section of a pull request comment.</summary>
public static partial class PreviewMarkdown
{
    private const int MaxNames = 5;
    private const int MaxCellLength = 500;

    /// <summary>The row limits to try for each table and list, until the section fits.</summary>
    private static readonly int[] RowLimits = [20, 5, 1];

    /// <param name="maxLength">The maximum length. If not even one row fits, the result is empty.</param>
    /// <param name="findUrl">Returns the URL of a line in the reviewed commit, or null if no URL is available.</param>
    public static string Write(AlertPreview preview, int maxLength, Func<SourceLocation, string?> findUrl) =>
        preview.IsEmpty
            ? ""
            : RowLimits.Select(rows => WriteRows(preview, rows, findUrl)).FirstOrDefault(text => text.Length <= maxLength, "");

    /// <summary>Removes the counts and timelines of a comment, so that comments that differ only in them compare as equal.</summary>
    public static string RemoveCounts(string comment) => RuleRowsRegex().Replace(CountRegex().Replace(comment, ""), UngroupRows);

    /// <summary>The counts decide which rules share a row, so each rule gets its own row, in a fixed order.</summary>
    private static string UngroupRows(Match table)
    {
        var rows = table
            .Groups["names"]
            .Captures.Zip(table.Groups["result"].Captures)
            .SelectMany(row => row.First.Value.Split(", "), (row, name) => $"| {name} | {row.Second.Value}\n");
        return string.Concat(rows.Order(StringComparer.Ordinal));
    }

    private static string WriteRows(AlertPreview preview, int maxRows, Func<SourceLocation, string?> findUrl)
    {
        var clusters = preview
            .Rules.Select(rule => rule.Cluster)
            .Concat(preview.Rerouted.Select(alert => alert.Cluster))
            .Distinct()
            .ToList();
        var scope = clusters is [{ } onlyCluster] ? $" for {Escape($"{onlyCluster}")}" : "";
        var text = new StringBuilder($"\n**Alert preview**{scope}\n");
        var omitted = 0;
        var rulesWithWarningsFirst = preview.Rules.OrderByDescending(rule => PreviewMessages.ListWarnings(rule, MaxNames).Any());
        var reroutedRows = PreviewMessages
            .GroupRerouted(preview, MaxNames)
            .Select(row => $"| {EscapeCell(row.Alerts)} | {EscapeCell(row.Before)} | {EscapeCell(row.After)} |");
        var warnings = PreviewMessages.ListWarnings(preview, MaxNames).Select(warning => $"- **Warning:** {EscapeCell(warning)}");
        var notes = PreviewMessages.ListNotes(preview, MaxNames).Select(note => $"- {EscapeCell(note)}");
        var ruleRows =
            from rules in rulesWithWarningsFirst.GroupBy(RenderResult, RenderName)
            from names in rules.Chunk(maxRows * MaxNames)
            select $"| {string.Join(", ", names)} | {rules.Key} |";
        var fieldRows = PreviewMessages
            .GroupChangedFields(rulesWithWarningsFirst, MaxNames)
            .Select(row => $"| {EscapeCell(row.Alerts)} | {EscapeCell(row.Field)} | {EscapeCell(row.Before)} | {EscapeCell(row.After)} |");
        AppendSection("| alert | rule | fires before | fires after | receivers |\n|---|---|---|---|---|\n", ruleRows);
        AppendSection("| alert | changed field | before | after |\n|---|---|---|---|\n", fieldRows);
        AppendSection("| existing alerts | receivers before | receivers after |\n|---|---|---|\n", reroutedRows);
        AppendSection("", warnings);
        AppendSection("", notes);
        if (!preview.Rules.IsEmpty)
        {
            text.Append($"\n<samp>{FiringText.DescribePeriod(preview)}</samp>\n");
        }

        if (omitted > 0)
        {
            text.Append($"\nOmitted lines: {omitted}. The text output of the CLI has the full preview.\n");
        }

        return text.ToString();

        void AppendSection(string header, IEnumerable<string> lines)
        {
            var rows = lines.ToList();
            omitted += Math.Max(0, rows.Count - maxRows);
            if (rows.Count > 0)
            {
                text.Append('\n').Append(header).AppendJoin('\n', rows.Take(maxRows)).Append('\n');
            }
        }

        string RenderName(RulePreview rule)
        {
            var name =
                rule.Location is { } location && findUrl(location) is { } url
                    ? $"[{EscapeCell(rule.Alert)}]({url})"
                    : EscapeCell(rule.Alert);
            var cluster = clusters.Count > 1 ? $" in {Escape($"{rule.Cluster}")}" : "";
            return name + cluster;
        }
    }

    private static string RenderResult(RulePreview rule)
    {
        var receivers = EscapeCell(PreviewMessages.DescribeReceivers(rule, MaxNames));
        return $"{rule.Change} | {RenderFirings(rule.Before, rule)} | {RenderFirings(rule.After, rule)} | {receivers}";
    }

    private static string RenderFirings(RuleOutcome? outcome, RulePreview rule) =>
        outcome switch
        {
            null => "",
            { History.Firings: { } firings } =>
                $"<samp>{FiringText.Describe(firings)}</samp><br><samp>{FiringText.DrawTimeline(firings, rule)}</samp>",
            _ => PreviewMessages.Unknown,
        };

    private static string EscapeCell(string text) => Escape(text, MaxCellLength);

    [GeneratedRegex("<samp>[^<]+</samp>", RegexOptions.CultureInvariant)]
    private static partial Regex CountRegex();

    [GeneratedRegex(@"(?<=\| fires after \| receivers \|\n[-|]+\n)(?>\| (?<names>.*?) \| (?<result>.*)\n)+", RegexOptions.CultureInvariant)]
    private static partial Regex RuleRowsRegex();
}
