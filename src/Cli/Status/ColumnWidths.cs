namespace GitOpsOperator.Cli.Status;

internal static class ColumnWidths
{
    /// <summary>The number of spaces between two columns.</summary>
    public const int Gap = 3;

    /// <summary>
    /// The preferred minimum width of a column. If the table does not fit with columns of this width, optional columns are hidden.
    /// </summary>
    private const int PreferredWidth = 16;

    /// <summary>
    /// The minimum readable width of a column, which fits every cluster phase name. The first column is truncated only after all other
    /// columns have shrunk to this width.
    /// </summary>
    private const int MinWidth = 11;

    /// <summary>
    /// Returns the width of each column, or 0 for a hidden column. The widest columns are truncated first. The first column is kept intact
    /// for as long as possible, because users copy names from it.
    /// </summary>
    /// <param name="naturalWidths">The length of the longest cell in each column.</param>
    /// <param name="optionalColumns">The indexes of the columns that may be hidden, least important first.</param>
    public static int[] Fit(int[] naturalWidths, int maxTableWidth, IEnumerable<int> optionalColumns)
    {
        const int NameColumn = 0;
        const int HiddenWidth = 0;
        int[] widths = [.. naturalWidths];
        foreach (var column in optionalColumns)
        {
            var preferredWidths = widths.Select((width, index) => index == NameColumn ? width : Math.Min(width, PreferredWidth));
            if (MeasureTableWidth(preferredWidths) > maxTableWidth)
            {
                widths[column] = HiddenWidth;
            }
        }

        ShrinkWidestColumns(widths, maxTableWidth, firstColumn: 1, minColumnWidth: MinWidth);
        ShrinkWidestColumns(widths, maxTableWidth, firstColumn: 0, minColumnWidth: 1);
        return widths;
    }

    /// <param name="firstColumn">The index of the first column that may be truncated.</param>
    private static void ShrinkWidestColumns(int[] widths, int maxTableWidth, int firstColumn, int minColumnWidth)
    {
        for (var excess = MeasureTableWidth(widths) - maxTableWidth; excess > 0; excess--)
        {
            var largestWidth = widths.Skip(firstColumn).DefaultIfEmpty().Max();
            if (largestWidth <= minColumnWidth)
            {
                return;
            }

            widths[Array.IndexOf(widths, largestWidth, firstColumn)]--;
        }
    }

    private static int MeasureTableWidth(IEnumerable<int> widths) => widths.Where(width => width > 0).Sum(width => width + Gap) - Gap;
}
