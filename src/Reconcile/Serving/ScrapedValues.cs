using System.Globalization;
using System.Text;

namespace GitOpsOperator.Reconcile.Serving;

/// <summary>The values of a server's unlabeled metrics, by metric name.</summary>
public sealed class ScrapedValues
{
    /// <summary>
    /// The maximum length of a line that is parsed. Only metrics with labels produce longer lines, and the operator reads only metrics
    /// without labels.
    /// </summary>
    private const int MaxLineLength = 4096;

    private readonly Dictionary<string, double> _values = new(StringComparer.Ordinal);

    private ScrapedValues() { }

    /// <summary>
    /// Returns a metric's value. Returns null if the server does not expose the metric, or if the metric was not requested.
    /// </summary>
    public double? this[string name] => _values.TryGetValue(name, out var value) ? value : null;

    /// <summary>Parses the Prometheus text format and keeps only the requested metrics.</summary>
    /// <param name="longest">The number of bytes after which reading stops.</param>
    public static async Task<ScrapedValues> ReadAsync(
        Stream text,
        IReadOnlyCollection<string> names,
        long longest,
        CancellationToken cancellationToken
    )
    {
        var metrics = new ScrapedValues();
        var buffer = new byte[4 * MaxLineLength];
        var filled = 0;
        var isTooLong = false;
        for (long all = 0; all < longest; )
        {
            var read = await text.ReadAsync(buffer.AsMemory(filled), cancellationToken);
            if (read == 0)
            {
                metrics.Take(isTooLong ? [] : buffer.AsSpan(0, filled), names);
                break;
            }

            all += read;
            filled += read;
            var start = 0;
            while (buffer.AsSpan(start, filled - start).IndexOf((byte)'\n') is >= 0 and var length)
            {
                metrics.Take(isTooLong ? [] : buffer.AsSpan(start, length), names);
                isTooLong = false;
                start += length + 1;
            }

            if (filled - start >= MaxLineLength)
            {
                isTooLong = true;
                start = filled;
            }

            buffer.AsSpan(start, filled - start).CopyTo(buffer);
            filled -= start;
        }

        return metrics;
    }

    private void Take(ReadOnlySpan<byte> line, IReadOnlyCollection<string> names)
    {
        var end = line.IndexOf((byte)' ');
        if (end <= 0 || line[0] == (byte)'#')
        {
            return;
        }

        foreach (var name in names)
        {
            if (
                Ascii.Equals(line[..end], name)
                && double.TryParse(line[(end + 1)..].TrimEnd((byte)'\r'), NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
            )
            {
                _values.TryAdd(name, value);
                return;
            }
        }
    }
}
