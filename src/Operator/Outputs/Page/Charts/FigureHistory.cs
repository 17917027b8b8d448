namespace GitOpsOperator.Operator.Outputs.Page.Charts;

/// <summary>
/// Stores the last few hours of cluster measurements that this replica observed. The history is held in memory and is lost on restart. The
/// numbers of samples, clusters and series are limited, so the history uses only several megabytes.
/// </summary>
internal sealed class FigureHistory
{
    /// <summary>The number of samples kept per series. One sample is recorded every <see cref="Interval"/>.</summary>
    public const int MaxSamples = 360;

    /// <summary>The maximum number of clusters with a history. Clusters that appear after the limit is reached have no history.</summary>
    public const int MaxClusters = 2000;

    private const int MaxFigures = 6;

    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<ClusterKey, OrderedDictionary<string, SampleBuffer>> _buffersByCluster = [];

    private int _roundCount;

    /// <summary>Records the next sample of every cluster, and discards the history of clusters that no longer exist.</summary>
    public void RecordSamples(IReadOnlyCollection<ClusterReport> reports)
    {
        lock (_lock)
        {
            foreach (var removedCluster in _buffersByCluster.Keys.Except(reports.Select(report => report.Cluster)).ToList())
            {
                _buffersByCluster.Remove(removedCluster);
            }

            foreach (var report in reports)
            {
                RecordClusterSamples(report);
            }

            _roundCount++;
        }
    }

    private void RecordClusterSamples(ClusterReport report)
    {
        var buffersByFigure = FindOrAddIfNotFull(_buffersByCluster, report.Cluster, MaxClusters);
        if (buffersByFigure is null)
        {
            return;
        }

        foreach (var figure in ListChartFigures(report))
        {
            var buffer = FindOrAddIfNotFull(buffersByFigure, figure.Name, MaxFigures);
            if (buffer is not null)
            {
                buffer.RecordSample(_roundCount, (float)figure.Value);
                buffer.Limit = figure.Limit;
            }
        }
    }

    /// <returns>Null if the key is new and the dictionary is full.</returns>
    private static TValue? FindOrAddIfNotFull<TKey, TValue>(IDictionary<TKey, TValue> entries, TKey key, int maxCount)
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
        var captionsByFigure = ListChartFigures(report).ToLookup(figure => figure.Name, figure => figure.Text);
        lock (_lock)
        {
            if (!_buffersByCluster.TryGetValue(report.Cluster, out var buffersByFigure))
            {
                return [];
            }

            List<FigureSeries> series = [];
            foreach (var (figureName, buffer) in buffersByFigure)
            {
                var caption = captionsByFigure[figureName].FirstOrDefault("unknown");
                series.Add(new(figureName, buffer.ReadSamples(_roundCount), buffer.Limit, caption));
            }

            return [.. series];
        }
    }

    /// <summary>
    /// Returns a cluster's measurements. Each measurement is the highest value among the cluster's members, because the member with that
    /// value is the first to reach a limit or the last to catch up.
    /// </summary>
    private static IEnumerable<Figure> ListChartFigures(ClusterReport report)
    {
        var figuresByName = report.Members.SelectMany(member => member.Figures).GroupBy(figure => figure.Name);
        foreach (var memberFigures in figuresByName)
        {
            yield return memberFigures.MaxBy(figure => figure.Value)!;
        }

        var healthyCount = report.Members.Count(member => member.Healthy);
        yield return new("healthy members", healthyCount, report.Members.Length, $"{healthyCount} of {report.Members.Length}");
    }

    private sealed class SampleBuffer
    {
        private readonly float[] _samples = [.. Enumerable.Repeat(float.NaN, MaxSamples)];
        private int _newestRound = -1;

        public double? Limit { get; set; }

        public void RecordSample(int round, float value)
        {
            var firstMissedRound = Math.Max(_newestRound + 1, round - MaxSamples);
            for (var missedRound = firstMissedRound; missedRound < round; missedRound++)
            {
                _samples[missedRound % MaxSamples] = float.NaN;
            }

            _samples[round % MaxSamples] = value;
            _newestRound = round;
        }

        /// <summary>Returns the samples in chronological order, starting at the first recorded sample. Missing samples are null.</summary>
        public ImmutableArray<float?> ReadSamples(int roundCount)
        {
            var retainedCount = Math.Min(roundCount, MaxSamples);
            var retainedRounds = Enumerable.Range(roundCount - retainedCount, retainedCount);
            return [.. retainedRounds.Select(FindSample).SkipWhile(sample => sample is null)];
        }

        private float? FindSample(int round) =>
            round > _newestRound || float.IsNaN(_samples[round % MaxSamples]) ? null : _samples[round % MaxSamples];
    }
}

/// <summary>A time series of one cluster measurement.</summary>
/// <param name="Values">One sample per <see cref="FigureHistory.Interval"/>, oldest first. Missing samples are null.</param>
/// <param name="Limit">The upper limit or target value, or null if the measurement has neither.</param>
/// <param name="Text">The latest value with its unit, formatted for display.</param>
public sealed record FigureSeries(string Name, ImmutableArray<float?> Values, double? Limit, string Text);
