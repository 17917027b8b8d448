using System.Text;

namespace GitOpsOperator.Operator.Outputs.Page.Charts;

/// <summary>Computes the SVG geometry of a line chart in a box of <see cref="Width"/> by <see cref="Height"/>.</summary>
internal static class ChartShape
{
    public const int Width = 240;
    public const int Height = 48;

    /// <summary>The margin above and below the chart, which prevents a line at the edge from being clipped.</summary>
    private const int Margin = 3;

    /// <summary>
    /// Returns the SVG path of a series, with gaps for missing samples. If the series has a limit, the vertical axis starts at 0 and
    /// includes the limit. Otherwise, the axis spans the lowest to the highest sample.
    /// </summary>
    public static string RenderPath(FigureSeries series)
    {
        var (min, max) = GetRange(series);
        var path = new StringBuilder();
        var isDrawing = false;
        for (var i = 0; i < series.Values.Length; i++)
        {
            if (series.Values[i] is not { } value)
            {
                isDrawing = false;
                continue;
            }

            // A single sample is drawn as a zero-length line, which appears as a dot because of its round caps.
            var x = ComputeX(i, series.Values.Length);
            var y = ComputeY(value, min, max);
            var command = isDrawing ? "L" : $"M{x} {y}L";
            path.Append(CultureInfo.InvariantCulture, $"{command}{x} {y}");
            isDrawing = true;
        }

        return path.ToString();
    }

    /// <summary>Returns the Y coordinate of the limit, or null if the series has no limit.</summary>
    public static string? GetLimitY(FigureSeries series)
    {
        if (series.Limit is not { } limit)
        {
            return null;
        }

        var (min, max) = GetRange(series);
        return ComputeY(limit, min, max);
    }

    private static (double Min, double Max) GetRange(FigureSeries series)
    {
        var samples = series.Values.OfType<float>().Select(value => (double)value).DefaultIfEmpty(0).ToImmutableArray();
        return series.Limit is { } limit ? (0, Math.Max(limit, samples.Max())) : (samples.Min(), samples.Max());
    }

    private static string ComputeX(int index, int count) => FormatNumber(count < 2 ? Width : (double)index / (count - 1) * Width);

    private static string ComputeY(double value, double min, double max)
    {
        const int PlotHeight = Height - (2 * Margin);
        var fractionOfRange = max > min ? (value - min) / (max - min) : 0;
        return FormatNumber(Height - Margin - (fractionOfRange * PlotHeight));
    }

    private static string FormatNumber(double value) => value.ToString("0.#", CultureInfo.InvariantCulture);
}
