using System.Text;
using GitOpsOperator.Operator.Commands.Coloring;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>As kubectl has its tables: three spaces between columns, and the last as long as it is.</summary>
internal static class TextTable
{
    /// <param name="rows">The first has the heads.</param>
    public static string Format(IReadOnlyList<TextCell[]> rows, TerminalColors colors)
    {
        var shown = rows.Select(row => row.Select(cell => cell with { Text = MarkdownText.Printable(cell.Text) }).ToArray()).ToList();
        var widths = shown[0].Select((_, column) => shown.Max(row => row[column].Text.Length)).ToArray();
        var text = new StringBuilder();
        foreach (var row in shown)
        {
            // What is empty at the end of a line is left out.
            var last = Array.FindLastIndex(row, cell => cell.Text.Length > 0);
            var cells = row.Take(last + 1)
                .Select((cell, column) => colors.Write(cell.Text, cell.Color) + (column < last ? Blanks(cell, column) : ""));
            text.Append(string.Join("   ", cells).TrimEnd()).Append('\n');
        }

        return text.ToString();

        string Blanks(TextCell cell, int column) => new(' ', widths[column] - cell.Text.Length);
    }
}

/// <summary>One text of a table.</summary>
internal readonly record struct TextCell(string Text, TextColor Color = TextColor.None)
{
    public static implicit operator TextCell(string text) => new(text);
}
