using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Outputs.Page.Charts;

/// <summary>
/// Stores the last few hours of cluster measurements that this replica observed. The history is held in memory and is lost on restart. The
/// numbers of samples, clusters and series are limited, so the history uses only several megabytes.
/// </summary>
internal sealed class FigureHistory
{
    /// <summary>The number of samples kept per series. One sample is recorded every <see cref="Interval"/>.</summary>
    public const int MaxPoints = 360;

    /// <summary>The maximum number of clusters with a history. Clusters that appear after the limit is reached have no history.</summary>
    public const int MaxClusters = 2000;

    private const int MaxFigures = 6;

    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<ClusterKey, OrderedDictionary<string, SampleBuffer>> _clusters = [];

    private int _roundCount;

    /// <summary>Records the next sample of every cluster, and discards the history of clusters that no longer exist.</summary>
    public void RecordSamples(IReadOnlyCollection<ClusterReport> clusters)
    {
        lock (_lock)
        {
            foreach (var removedCluster in _clusters.Keys.Except(clusters.Select(report => report.Cluster)).ToList())
            {
                _clusters.Remove(removedCluster);
            }

            foreach (var report in clusters)
            {
                if (FindOrAdd(_clusters, report.Cluster, MaxClusters) is not { } buffersByFigure)
                {
                    continue;
                }

                foreach (var (name, value, limit, _) in ListMeasurements(report))
                {
                    if (FindOrAdd(buffersByFigure, name, MaxFigures) is { } buffer)
                    {
                        buffer.Set(_roundCount, (float)value);
                        buffer.Limit = limit;
                    }
                }
            }

            _roundCount++;
        }
    }

    /// <returns>Null if the key is new and the dictionary is full.</returns>
    private static TValue? FindOrAdd<TKey, TValue>(IDictionary<TKey, TValue> entries, TKey key, int maxCount)
        where TKey : notnull
        where TValue : class, new()
    {
        if (!entries.TryGetValue(key, out var value) && entries.Count < maxCount)
        {
            value = new();
            entries[key] = value;
        }

        return value;
    }

    /// <summary>Returns a cluster's series, or an empty array if the cluster has not been sampled yet.</summary>
    public ImmutableArray<FigureSeries> GetSeries(ClusterReport report)
    {
        // A sample can be a minute old, so the captions come from the current report.
        var captions = ListMeasurements(report).ToLookup(figure => figure.Name, figure => figure.Text);
        lock (_lock)
        {
            return _clusters.TryGetValue(report.Cluster, out var buffersByFigure)
                ?
                [
                    .. buffersByFigure.Select(buffer => new FigureSeries(
                        buffer.Key,
                        buffer.Value.Read(_roundCount),
                        buffer.Value.Limit,
                        captions[buffer.Key].FirstOrDefault("unknown")
                    )),
                ]
                : [];
        }
    }

    /// <summary>
    /// Returns a cluster's measurements. Each measurement is the highest value among the cluster's members, because the member with that
    /// value is the first to reach a limit or the last to catch up.
    /// </summary>
    private static IEnumerable<Figure> ListMeasurements(ClusterReport report) =>
        report
            .Members.SelectMany(member => member.Figures)
            .GroupBy(figure => figure.Name)
            .Select(figures => figures.MaxBy(figure => figure.Value)!)
            .Append(
                new(
                    "healthy members",
                    report.Members.Count(member => member.Healthy),
                    report.Members.Length,
                    $"{report.Members.Count(member => member.Healthy)} of {report.Members.Length}"
                )
            );

    private sealed class SampleBuffer
    {
        private readonly float[] _values = [.. Enumerable.Repeat(float.NaN, MaxPoints)];
        private int _newestPoint = -1;

        public double? Limit { get; set; }

        public void Set(int point, float value)
        {
            for (var missed = Math.Max(_newestPoint + 1, point - MaxPoints); missed < point; missed++)
            {
                _values[missed % MaxPoints] = float.NaN;
            }

            _values[point % MaxPoints] = value;
            _newestPoint = point;
        }

        /// <summary>Returns the samples in chronological order, starting at the first recorded sample. Missing samples are null.</summary>
        public ImmutableArray<float?> Read(int count) =>
            [
                .. Enumerable
                    .Range(Math.Max(0, count - MaxPoints), Math.Min(count, MaxPoints))
                    .Select(Find)
                    .SkipWhile(value => value is null),
            ];

        private float? Find(int point) =>
            point > _newestPoint || float.IsNaN(_values[point % MaxPoints]) ? null : _values[point % MaxPoints];
    }
}

/// <summary>A time series of one cluster measurement.</summary>
/// <param name="Values">One sample per <see cref="FigureHistory.Interval"/>, oldest first. Missing samples are null.</param>
/// <param name="Limit">The upper limit or target value, or null if the measurement has neither.</param>
/// <param name="Text">The latest value with its unit, formatted for display.</param>
public sealed record FigureSeries(string Name, ImmutableArray<float?> Values, double? Limit, string Text);
