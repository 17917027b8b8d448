using System.Text;

namespace GitOpsOperator.Monitoring.Live.Access;

/// <summary>The values of the requested metrics in one response from a server's metrics endpoint.</summary>
public sealed class ScrapedValues
{
    /// <summary>The maximum length of a line that is parsed. The metrics that the operator reads have only a few short labels.</summary>
    private const int MaxLineLength = 4096;

    /// <summary>The limit on the combined length of the labeled series that are kept. It is enough for about 40,000 scrape jobs.</summary>
    private const int MaxSeriesBytes = 8 << 20;

    private readonly Dictionary<string, double> _values = new(StringComparer.Ordinal);

    private readonly List<(string Name, string Text)> _series = [];
    private int _seriesBytes;

    private readonly string[] _requestedNames;

    private ScrapedValues(string[] requestedNames) => _requestedNames = requestedNames;

    /// <summary>
    /// Returns an unlabeled metric's value. Returns null if the server does not expose the metric, or if the metric was not requested.
    /// </summary>
    public double? this[string name] => _values.TryGetValue(name, out var value) ? value : null;

    /// <summary>Returns the series of a labeled metric. The result is empty if the metric is missing or was not requested.</summary>
    /// <param name="fragment">A text that the labels must contain. Other series are not parsed.</param>
    public IEnumerable<MetricSeries> ListSeries(string name, string fragment = "") =>
        _series
            .Where(series => series.Name == name && series.Text.Contains(fragment, StringComparison.Ordinal))
            .Select(series => MetricSeries.Parse(series.Text))
            .OfType<MetricSeries>();

    /// <summary>Parses the Prometheus text format and keeps only the requested metrics.</summary>
    /// <exception cref="IOException">The requested metrics have too many series.</exception>
    public static async Task<ScrapedValues> ReadAsync(
        Stream stream,
        IReadOnlyCollection<string> requestedNames,
        long maxBytes,
        CancellationToken cancellationToken
    )
    {
        var metrics = new ScrapedValues([.. requestedNames]);
        var buffer = new byte[4 * MaxLineLength];
        var bufferedBytes = 0;
        var isInOversizedLine = false;
        var totalBytes = 0L;
        while (totalBytes < maxBytes)
        {
            var bytesRead = await stream.ReadAsync(buffer.AsMemory(bufferedBytes), cancellationToken);
            if (bytesRead == 0)
            {
                if (!isInOversizedLine)
                {
                    metrics.StoreIfRequested(buffer.AsSpan(0, bufferedBytes));
                }

                break;
            }

            totalBytes += bytesRead;
            bufferedBytes += bytesRead;
            var completeLinesLength = buffer.AsSpan(0, bufferedBytes).LastIndexOf((byte)'\n') + 1;
            if (completeLinesLength > 0)
            {
                metrics.StoreRequestedLines(buffer.AsSpan(0, completeLinesLength), skipFirstLine: isInOversizedLine);
                isInOversizedLine = false;
            }

            var partialLineLength = bufferedBytes - completeLinesLength;
            if (partialLineLength >= MaxLineLength)
            {
                isInOversizedLine = true;
                bufferedBytes = 0;
            }
            else
            {
                buffer.AsSpan(completeLinesLength, partialLineLength).CopyTo(buffer);
                bufferedBytes = partialLineLength;
            }
        }

        return metrics;
    }

    /// <param name="lines">Complete lines, each of which ends with a line feed.</param>
    private void StoreRequestedLines(ReadOnlySpan<byte> lines, bool skipFirstLine)
    {
        if (skipFirstLine)
        {
            lines = lines[(lines.IndexOf((byte)'\n') + 1)..];
        }

        foreach (var lineRange in lines.Split((byte)'\n'))
        {
            StoreIfRequested(lines[lineRange]);
        }
    }

    private void StoreIfRequested(ReadOnlySpan<byte> line)
    {
        var nameEnd = line.IndexOfAny((byte)' ', (byte)'{');
        if (nameEnd <= 0 || line[0] == (byte)'#')
        {
            return;
        }

        foreach (var name in _requestedNames)
        {
            if (name.Length == nameEnd && Ascii.Equals(line[..nameEnd], name))
            {
                StoreMetricLine(name, line, nameEnd);
            }
        }
    }

    private void StoreMetricLine(string metricName, ReadOnlySpan<byte> line, int nameEnd)
    {
        var hasLabels = line[nameEnd] == (byte)'{';
        if (hasLabels)
        {
            _seriesBytes += line.Length;
            if (_seriesBytes > MaxSeriesBytes)
            {
                throw new IOException($"{metricName} has too many series");
            }

            _series.Add((metricName, Encoding.UTF8.GetString(line[nameEnd..])));
            return;
        }

        var valueText = line[(nameEnd + 1)..].TrimEnd((byte)'\r');
        if (double.TryParse(valueText, NumberStyles.Float, CultureInfo.InvariantCulture, out var value))
        {
            _values.TryAdd(metricName, value);
        }
    }
}
