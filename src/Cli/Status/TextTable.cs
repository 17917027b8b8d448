namespace GitOpsOperator.Cli.Status;

/// <summary>Formats tables in the style of kubectl. Columns are separated by three spaces, and the last column is not padded.</summary>
internal static class TextTable
{
    private static readonly string Separator = new(' ', ColumnWidths.Gap);

    /// <summary>The width of the terminal, or null if the output is redirected or the terminal does not report its size.</summary>
    public static int? TerminalWidth => Console.IsOutputRedirected || Console.WindowWidth <= 0 ? null : Console.WindowWidth;

    /// <param name="rows">The rows of the table, starting with the header row.</param>
    /// <param name="width">The maximum length of a line, or null to print every cell in full.</param>
    /// <param name="optionalHeaders">The headers of the columns to hide if the table is too wide, least important first.</param>
    public static string Format(IReadOnlyList<TextCell[]> rows, TerminalColors colors, int? width = null, string[]? optionalHeaders = null)
    {
        var printableRows = rows.Select(ToPrintableRow).ToList();
        var headerRow = printableRows[0];
        var columnWidths = Enumerable.Range(0, headerRow.Length).Select(column => MeasureColumn(printableRows, column)).ToArray();
        if (width is { } limit)
        {
            var optionalColumns = (optionalHeaders ?? []).Select(header => FindColumnIndex(headerRow, header)).Where(index => index >= 0);
            columnWidths = ColumnWidths.Fit(columnWidths, limit, optionalColumns);
        }

        return string.Concat(printableRows.Select(row => FormatRow(row, columnWidths, colors) + '\n'));
    }

    private static TextCell[] ToPrintableRow(TextCell[] row) =>
        [.. row.Select(cell => cell with { Text = MarkdownText.ToPrintable(cell.Text) })];

    private static int MeasureColumn(List<TextCell[]> rows, int column) => rows.Max(row => row[column].Text.Length);

    private static int FindColumnIndex(TextCell[] headerRow, string header) => Array.FindIndex(headerRow, cell => cell.Text == header);

    private static string FormatRow(TextCell[] row, int[] columnWidths, TerminalColors colors)
    {
        var visibleCells = new List<string>();
        foreach (var (cell, width) in row.Zip(columnWidths))
        {
            if (width > 0)
            {
                visibleCells.Add(FormatCell(cell, width, colors));
            }
        }

        return string.Join(Separator, visibleCells).TrimEnd();
    }

    /// <summary>Truncates or pads a cell. The padding is added after the color codes, which occupy no space on the screen.</summary>
    private static string FormatCell(TextCell cell, int width, TerminalColors colors)
    {
        var text = cell.Text.Length > width ? Truncate(cell.Text, width) : cell.Text;
        return colors.Colorize(text, cell.Color) + new string(' ', width - text.Length);
    }

    private static string Truncate(string text, int width)
    {
        var keptLength = width - 1;
        var splitsSurrogatePair = keptLength > 0 && char.IsLowSurrogate(text[keptLength]);
        if (splitsSurrogatePair)
        {
            keptLength--;
        }

        return $"{text[..keptLength]}…";
    }
}

internal readonly record struct TextCell(string Text, TextColor Color = TextColor.None)
{
    public static implicit operator TextCell(string text) => new(text);
}
