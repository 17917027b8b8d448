using System.Text;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Cli.Running;

/// <summary>Formats tables in the style of kubectl. Columns are separated by three spaces, and the last column is not padded.</summary>
internal static class TextTable
{
    private static readonly string Separator = new(' ', ColumnWidths.Gap);

    /// <summary>The width of the terminal, or null if the output is redirected or the terminal does not report its size.</summary>
    public static int? TerminalWidth => Console.IsOutputRedirected || Console.WindowWidth <= 0 ? null : Console.WindowWidth;

    /// <param name="rows">The rows of the table, starting with the header row.</param>
    /// <param name="width">The maximum length of a line, or null to print every cell in full.</param>
    /// <param name="optional">The headers of the columns to hide if the table is too wide, least important first.</param>
    public static string Format(IReadOnlyList<TextCell[]> rows, TerminalColors colors, int? width = null, string[]? optional = null)
    {
        var table = rows.Select(row => row.Select(cell => cell with { Text = MarkdownText.ToPrintable(cell.Text) }).ToArray()).ToList();
        var widths = table[0].Select((_, column) => table.Max(row => row[column].Text.Length)).ToArray();
        if (width is { } limit)
        {
            var indexes = (optional ?? []).Select(header => Array.FindIndex(table[0], cell => cell.Text == header));
            widths = ColumnWidths.Fit(widths, limit, indexes.Where(index => index >= 0));
        }

        var text = new StringBuilder();
        foreach (var row in table)
        {
            var cells = row.Zip(widths).Where(pair => pair.Second > 0).Select(pair => FormatCell(pair.First, pair.Second, colors));
            text.Append(string.Join(Separator, cells).TrimEnd()).Append('\n');
        }

        return text.ToString();
    }

    /// <summary>Truncates or pads a cell. The padding is added after the color codes, which occupy no space on the screen.</summary>
    private static string FormatCell(TextCell cell, int width, TerminalColors colors)
    {
        var text = cell.Text.Length > width ? Truncate(cell.Text, width) : cell.Text;
        return colors.Colorize(text, cell.Color) + new string(' ', width - text.Length);
    }

    private static string Truncate(string text, int width)
    {
        // Do not split a surrogate pair.
        var end = width > 1 && char.IsLowSurrogate(text[width - 1]) ? width - 2 : width - 1;
        return $"{text[..end]}…";
    }
}

internal readonly record struct TextCell(string Text, TextColor Color = TextColor.None)
{
    public static implicit operator TextCell(string text) => new(text);
}
