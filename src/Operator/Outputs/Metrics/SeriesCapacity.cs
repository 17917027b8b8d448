using System.Diagnostics.Metrics;

namespace GitOpsOperator.Operator.Outputs.Metrics;

/// <summary>
/// Tracks how many series one exporter can hold for each gauge, and how many it has used. An exporter never frees a series. A gauge with
/// changing labels, such as the applied revision, therefore fills its capacity even if it has only a few series at a time.
/// </summary>
/// <param name="initial">The series that exist when the exporter is created, as returned by <see cref="CollectSeriesHashes"/>.</param>
internal sealed class SeriesCapacity(Dictionary<string, HashSet<int>> initial)
{
    /// <summary>The number of clusters that fit into the smallest exporter. An exporter of this size uses about 4 MB.</summary>
    private const int MinClusters = 1_000;

    private readonly Dictionary<string, int> _initialCountsByGauge = initial.ToDictionary(gauge => gauge.Key, gauge => gauge.Value.Count);
    private readonly Dictionary<string, HashSet<int>> _usedSeriesByGauge = initial;

    /// <summary>Evaluates all gauges of the given meters. Returns a hash of each series' labels, keyed by the name of the gauge.</summary>
    public static Dictionary<string, HashSet<int>> CollectSeriesHashes(IReadOnlyCollection<string> meters)
    {
        var seriesByGauge = new Dictionary<string, HashSet<int>>();
        void AddSeries(Instrument gauge, ReadOnlySpan<KeyValuePair<string, object?>> labels) =>
            GetOrAddSeries(seriesByGauge, gauge.Name).Add(HashLabelValues(labels));

        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, meterListener) =>
        {
            if (instrument.IsObservable && meters.Contains(instrument.Meter.Name))
            {
                meterListener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<int>((instrument, _, labels, _) => AddSeries(instrument, labels));
        listener.SetMeasurementEventCallback<long>((instrument, _, labels, _) => AddSeries(instrument, labels));
        listener.SetMeasurementEventCallback<double>((instrument, _, labels, _) => AddSeries(instrument, labels));
        listener.Start();
        listener.RecordObservableInstruments();
        return seriesByGauge;
    }

    /// <summary>Returns the exporter's limit for a gauge. The limit includes 10% for series that appear during a scrape.</summary>
    public int GetLimit(string gauge) => GetCapacity(gauge) / 10 * 11;

    /// <summary>Marks the given series as used. Returns false if a gauge exceeds its capacity.</summary>
    public bool ReserveSeriesAndCheckFit(Dictionary<string, HashSet<int>> currentSeriesByGauge)
    {
        foreach (var (gauge, series) in currentSeriesByGauge)
        {
            GetOrAddSeries(_usedSeriesByGauge, gauge).UnionWith(series);
        }

        return _usedSeriesByGauge.Keys.All(gauge => _usedSeriesByGauge[gauge].Count <= GetCapacity(gauge));
    }

    private static int HashLabelValues(ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        var hash = new HashCode();
        foreach (var label in labels)
        {
            hash.Add(label.Value);
        }

        return hash.ToHashCode();
    }

    private static HashSet<int> GetOrAddSeries(Dictionary<string, HashSet<int>> seriesByGauge, string gauge)
    {
        if (!seriesByGauge.TryGetValue(gauge, out var series))
        {
            series = [];
            seriesByGauge[gauge] = series;
        }

        return series;
    }

    private int GetCapacity(string gauge)
    {
        const int DefaultSeriesPerCluster = 2;
        const int GrowthFactor = 2;
        var seriesPerCluster = gauge == OperatorMetrics.PhaseName ? Enum.GetValues<ClusterPhase>().Length : DefaultSeriesPerCluster;
        var minCapacity = MinClusters * seriesPerCluster;
        return Math.Max(minCapacity, GrowthFactor * _initialCountsByGauge.GetValueOrDefault(gauge));
    }
}
