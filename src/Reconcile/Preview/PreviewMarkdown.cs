using System.Text;
using System.Text.RegularExpressions;
using static GitOpsOperator.Reconcile.Plans.MarkdownText;

namespace GitOpsOperator.Reconcile.Preview;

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

    /// <summary>Removes the series counts from a comment, so that comments that differ only in their counts compare as equal.</summary>
    public static string RemoveCounts(string comment) => SeriesCountRegex().Replace(comment, "");

    private static string WriteRows(AlertPreview preview, int maxRows, Func<SourceLocation, string?> findUrl)
    {
        var clusters = preview
            .Rules.Select(rule => rule.Cluster)
            .Concat(preview.Rerouted.Select(alert => alert.Cluster))
            .Distinct()
            .ToList();
        var scope = clusters is [var onlyCluster] ? $" for {Escape($"{onlyCluster}")}" : "";
        var text = new StringBuilder($"\n**Alert preview**{scope}\n");
        var omitted = 0;
        var rulesWithWarningsFirst = preview.Rules.OrderByDescending(rule => PreviewMessages.ListWarnings(rule, MaxNames).Any());
        var reroutedRows = PreviewMessages
            .GroupRerouted(preview, MaxNames)
            .Select(row => $"| {EscapeCell(row.Alerts)} | {EscapeCell(row.Before)} | {EscapeCell(row.After)} |");
        var warnings = PreviewMessages.ListWarnings(preview, MaxNames).Select(warning => $"- **Warning:** {EscapeCell(warning)}");
        var notes = PreviewMessages.ListNotes(preview).Select(note => $"- {EscapeCell(note)}");
        AppendSection("| alert | rule | series now | receivers |\n|---|---|---|---|\n", rulesWithWarningsFirst.Select(RenderRuleRow));
        AppendSection("| existing alerts | receivers before | receivers after |\n|---|---|---|\n", reroutedRows);
        AppendSection("", warnings.Concat(notes));
        if (omitted > 0)
        {
            text.Append($"\nOmitted lines: {omitted}. The text output of `gitops-operator plan` has the full preview.\n");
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

        string RenderRuleRow(RulePreview rule)
        {
            var name =
                rule.Location is { } location && findUrl(location) is { } url
                    ? $"[{EscapeCell(rule.Alert)}]({url})"
                    : EscapeCell(rule.Alert);
            var cluster = clusters.Count > 1 ? $" in {Escape($"{rule.Cluster}")}" : "";
            var series = PreviewMessages.DescribeSeries(rule, count => $"<samp>{count}</samp>");
            var receivers = EscapeCell(PreviewMessages.DescribeRoute(rule.Route, MaxNames));
            return $"| {name}{cluster} | {(rule.IsNew ? "new" : "changed")} | {series} | {receivers} |";
        }
    }

    private static string EscapeCell(string text) => Escape(text, MaxCellLength);

    [GeneratedRegex("<samp>[0-9]+</samp>", RegexOptions.CultureInvariant)]
    private static partial Regex SeriesCountRegex();
}
