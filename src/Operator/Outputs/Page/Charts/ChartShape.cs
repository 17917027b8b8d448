using System.Collections.Immutable;
using System.Globalization;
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
    public static string Path(FigureSeries series)
    {
        var (least, most) = Range(series);
        var path = new StringBuilder();
        var isOn = false;
        for (var i = 0; i < series.Values.Length; i++)
        {
            if (series.Values[i] is not { } value)
            {
                isOn = false;
                continue;
            }

            // A single sample is drawn as a zero-length line, which appears as a dot because of its round caps.
            var x = X(i, series.Values.Length);
            var y = Y(value, least, most);
            path.Append(CultureInfo.InvariantCulture, $"{(isOn ? "L" : $"M{x} {y}L")}{x} {y}");
            isOn = true;
        }

        return path.ToString();
    }

    /// <summary>Returns the Y coordinate of the limit, or null if the series has no limit.</summary>
    public static string? LimitAt(FigureSeries series) =>
        series.Limit is { } limit && Range(series) is var (least, most) ? Y(limit, least, most) : null;

    private static (double Least, double Most) Range(FigureSeries series)
    {
        var known = series.Values.OfType<float>().Select(value => (double)value).DefaultIfEmpty(0).ToImmutableArray();
        return series.Limit is { } limit ? (0, Math.Max(limit, known.Max())) : (known.Min(), known.Max());
    }

    private static string X(int index, int count) => Number(count < 2 ? Width : (double)index / (count - 1) * Width);

    private static string Y(double value, double least, double most) =>
        Number(Height - Margin - ((most > least ? (value - least) / (most - least) : 0) * (Height - (2 * Margin))));

    private static string Number(double value) => value.ToString("0.#", CultureInfo.InvariantCulture);
}
