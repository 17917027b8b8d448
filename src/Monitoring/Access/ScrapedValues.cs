using System.Text;

namespace GitOpsOperator.Monitoring.Access;

public sealed class ScrapedValues
{
    /// <summary>The maximum length of a line that is parsed. The metrics that the operator reads have only a few short labels.</summary>
    private const int MaxLineLength = 4096;

    /// <summary>The limit on the combined length of the labeled series that are kept. It is enough for about 40,000 scrape jobs.</summary>
    private const int MaxSeriesBytes = 4 << 20;

    private readonly Dictionary<string, double> _values = new(StringComparer.Ordinal);

    private readonly List<(string Name, string Text)> _series = [];
    private int _seriesBytes;

    private ScrapedValues() { }

    /// <summary>
    /// Returns an unlabeled metric's value. Returns null if the server does not expose the metric, or if the metric was not requested.
    /// </summary>
    public double? this[string name] => _values.TryGetValue(name, out var value) ? value : null;

    /// <summary>Returns the series of a labeled metric. The result is empty if the metric is missing or was not requested.</summary>
    public IEnumerable<MetricSeries> ListSeries(string name) =>
        _series.Where(series => series.Name == name).Select(series => MetricSeries.Parse(series.Text)).OfType<MetricSeries>();

    /// <summary>Parses the Prometheus text format and keeps only the requested metrics.</summary>
    /// <exception cref="IOException">The requested metrics have too many series.</exception>
    public static async Task<ScrapedValues> ReadAsync(
        Stream text,
        IReadOnlyCollection<string> names,
        long maxBytes,
        CancellationToken cancellationToken
    )
    {
        var metrics = new ScrapedValues();
        var buffer = new byte[4 * MaxLineLength];
        var bufferedBytes = 0;
        var isTooLong = false;
        for (long totalBytes = 0; totalBytes < maxBytes; )
        {
            var bytesRead = await text.ReadAsync(buffer.AsMemory(bufferedBytes), cancellationToken);
            if (bytesRead == 0)
            {
                FinishLine(buffer.AsSpan(0, bufferedBytes));
                break;
            }

            totalBytes += bytesRead;
            bufferedBytes += bytesRead;
            var start = 0;
            while (buffer.AsSpan(start, bufferedBytes - start).IndexOf((byte)'\n') is >= 0 and var length)
            {
                FinishLine(buffer.AsSpan(start, length));
                start += length + 1;
            }

            if (bufferedBytes - start >= MaxLineLength)
            {
                isTooLong = true;
                start = bufferedBytes;
            }

            buffer.AsSpan(start, bufferedBytes - start).CopyTo(buffer);
            bufferedBytes -= start;
        }

        return metrics;

        void FinishLine(ReadOnlySpan<byte> line)
        {
            if (!isTooLong)
            {
                metrics.StoreIfRequested(line, names);
            }

            isTooLong = false;
        }
    }

    private void StoreIfRequested(ReadOnlySpan<byte> line, IReadOnlyCollection<string> names)
    {
        var nameEnd = line.IndexOfAny((byte)' ', (byte)'{');
        if (nameEnd <= 0 || line[0] == (byte)'#')
        {
            return;
        }

        foreach (var name in names)
        {
            if (!Ascii.Equals(line[..nameEnd], name))
            {
                continue;
            }

            if (line[nameEnd] == (byte)'{')
            {
                _seriesBytes += line.Length;
                if (_seriesBytes > MaxSeriesBytes)
                {
                    throw new IOException($"{name} has too many series");
                }

                _series.Add((name, Encoding.UTF8.GetString(line[nameEnd..])));
            }
            else if (
                double.TryParse(line[(nameEnd + 1)..].TrimEnd((byte)'\r'), NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
            )
            {
                _values.TryAdd(name, value);
            }
        }
    }
}
