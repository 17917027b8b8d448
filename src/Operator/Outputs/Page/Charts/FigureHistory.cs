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
    private readonly Dictionary<ClusterKey, OrderedDictionary<string, Ring>> _clusters = [];

    /// <summary>The number of sampling rounds so far.</summary>
    private int _count;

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
                if (!_clusters.TryGetValue(report.Cluster, out var rings))
                {
                    if (_clusters.Count == MaxClusters)
                    {
                        continue;
                    }

                    _clusters[report.Cluster] = rings = [];
                }

                foreach (var (name, value, limit, _) in ListMeasurements(report))
                {
                    if (!rings.TryGetValue(name, out var ring))
                    {
                        if (rings.Count == MaxFigures)
                        {
                            continue;
                        }

                        rings[name] = ring = new();
                    }

                    ring.Set(_count, (float)value);
                    ring.Limit = limit;
                }
            }

            _count++;
        }
    }

    /// <summary>Returns a cluster's series, or an empty array if the cluster has not been sampled yet.</summary>
    public ImmutableArray<FigureSeries> GetSeries(ClusterReport report)
    {
        // A sample can be a minute old, so the captions come from the current report.
        var captions = ListMeasurements(report).ToLookup(figure => figure.Name, figure => figure.Text);
        lock (_lock)
        {
            return _clusters.TryGetValue(report.Cluster, out var rings)
                ?
                [
                    .. rings.Select(ring => new FigureSeries(
                        ring.Key,
                        ring.Value.Read(_count),
                        ring.Value.Limit,
                        captions[ring.Key].FirstOrDefault("unknown")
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

    private sealed class Ring
    {
        private readonly float[] _values = new float[MaxPoints];
        private readonly int[] _points = new int[MaxPoints];

        public Ring() => Array.Fill(_points, -1);

        public double? Limit { get; set; }

        public void Set(int point, float value) => (_points[point % MaxPoints], _values[point % MaxPoints]) = (point, value);

        /// <summary>Returns the samples in chronological order, starting at the first recorded sample. Missing samples are null.</summary>
        public ImmutableArray<float?> Read(int count) =>
            [
                .. Enumerable
                    .Range(Math.Max(0, count - MaxPoints), Math.Min(count, MaxPoints))
                    .Select(point => _points[point % MaxPoints] == point ? _values[point % MaxPoints] : (float?)null)
                    .SkipWhile(value => value is null),
            ];
    }
}

/// <summary>A time series of one cluster measurement.</summary>
/// <param name="Values">One sample per <see cref="FigureHistory.Interval"/>, oldest first. Missing samples are null.</param>
/// <param name="Limit">The upper limit or target value, or null if the measurement has neither.</param>
/// <param name="Text">The latest value with its unit, formatted for display.</param>
public sealed record FigureSeries(string Name, ImmutableArray<float?> Values, double? Limit, string Text);
