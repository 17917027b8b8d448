using System.Text;
using GitOpsOperator.Operator.Commands.Coloring;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>Formats tables in the style of kubectl. Columns are separated by three spaces, and the last column is not padded.</summary>
internal static class TextTable
{
    /// <param name="rows">The rows of the table, starting with the header row.</param>
    public static string Format(IReadOnlyList<TextCell[]> rows, TerminalColors colors)
    {
        var shown = rows.Select(row => row.Select(cell => cell with { Text = MarkdownText.Printable(cell.Text) }).ToArray()).ToList();
        var widths = shown[0].Select((_, column) => shown.Max(row => row[column].Text.Length)).ToArray();
        var text = new StringBuilder();
        foreach (var row in shown)
        {
            // Omit empty cells at the end of the row.
            var last = Array.FindLastIndex(row, cell => cell.Text.Length > 0);
            var cells = row.Take(last + 1)
                .Select((cell, column) => colors.Write(cell.Text, cell.Color) + (column < last ? Blanks(cell, column) : ""));
            text.Append(string.Join("   ", cells).TrimEnd()).Append('\n');
        }

        return text.ToString();

        string Blanks(TextCell cell, int column) => new(' ', widths[column] - cell.Text.Length);
    }
}

/// <summary>The text and color of a table cell.</summary>
internal readonly record struct TextCell(string Text, TextColor Color = TextColor.None)
{
    public static implicit operator TextCell(string text) => new(text);
}
