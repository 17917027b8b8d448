using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>Computes the series that rules can return, either before or after a change.</summary>
/// <param name="groupLabels">The labels by which the stored series were grouped, or null if they have all labels.</param>
internal sealed class SeriesEvaluator(List<StoredSeries> storedSeries, HashSet<string>? groupLabels, RuleGraph rules, bool isAfterChange)
{
    /// <summary>An alert may lack its history for as long as a notification may be late.</summary>
    private static readonly TimeSpan MaxWarmUp = TimeSpan.FromMinutes(15);

    private readonly ILookup<string?, StoredSeries> _seriesByMetric = storedSeries
        .Where(series => isAfterChange ? series.NewLabels is not null : series.CopyCause is null)
        .ToLookup(series => (isAfterChange ? series.NewLabels! : series.Labels).Find(Selector.NameLabel));

    private readonly Dictionary<(string Metric, bool IgnoresJoinLabels), List<Candidate>> _recordedSeries = [];
    private readonly Dictionary<(string Text, TimeSpan, bool IgnoresJoinLabels), List<Series>> _selectedSeries = [];

    /// <summary>The series that a selector omits, because their samples are too far apart.</summary>
    public Dictionary<StoredSeries, LossCause> SparseSeries { get; } = [];

    /// <summary>The text and the interval of each new selector that needs more samples than the former ones.</summary>
    public HashSet<(string, TimeSpan)> NewSelectors { get; init; } = [];

    /// <summary>Supplies the selectors that read the past, to evaluate the moment of the change. Null to evaluate a later time.</summary>
    public SeriesEvaluator? Past { get; init; }

    /// <summary>A range over scraped series does not count, because every new pod also starts its series anew.</summary>
    public bool ReadsPast(Selector selector) =>
        selector.Offset + (rules.IsComputed(selector.Metric) ? selector.Window : TimeSpan.Zero) > MaxWarmUp;

    public static SampleRate GetRate(RecordingRule recording) =>
        new(recording.Rule.Evaluation.Interval, $"the recording rule {recording.Metric}");

    /// <exception cref="RelabelingException">The rule, or a rule that it reads, cannot be analyzed.</exception>
    public List<Series> Evaluate(AlertRule rule, bool ignoresJoinLabels)
    {
        var facts = rules.Analyze(rule) ?? throw new RelabelingException("the preview cannot analyze an expression");
        return facts.Flow(new(index => Select(facts.Selectors[index], ignoresJoinLabels), ignoresJoinLabels));
    }

    public List<Series> Select(Selector selector, bool ignoresJoinLabels)
    {
        if (Past is not null && ReadsPast(selector))
        {
            return Past.Select(selector, ignoresJoinLabels);
        }

        var key = (selector.Text, selector.MaxInterval, ignoresJoinLabels);
        return _selectedSeries.GetValueOrDefault(key) ?? (_selectedSeries[key] = [.. ListMatches(selector, ignoresJoinLabels)]);
    }

    private IEnumerable<Series> ListMatches(Selector selector, bool ignoresJoinLabels)
    {
        var stored = selector.Metric is null ? _seriesByMetric.SelectMany(series => series) : _seriesByMetric[selector.Metric];
        var recorded = rules.ListComputedMetrics(selector).SelectMany(metric => ListRecorded(metric, ignoresJoinLabels));
        var candidates = stored.Select(series => new Candidate(
            isAfterChange ? series.NewLabels! : series.Labels,
            series.NewRate,
            series.Rate,
            series,
            Recorded: null
        ));
        foreach (
            var (labels, rate, formerRate, storedInput, recordedInput) in candidates
                .Concat(recorded)
                .Where(candidate => selector.Matches(candidate.Labels))
        )
        {
            // Joins must compare the same labels on both sides, so the labels that only this metric's selectors needed are removed.
            var resultLabels = labels.Without([
                .. labels.KnownValues.Keys.Where(name => name == Selector.NameLabel || groupLabels?.Contains(name) == false),
            ]);
            var series = new Series(resultLabels, recordedInput is null ? [] : [recordedInput]) { Stored = storedInput };
            var hasFewerSamples = rate.Interval > formerRate.Interval || NewSelectors.Contains((selector.Text, selector.MaxInterval));

            // A sample has the time of its scrape's start, but is stored at the end. An exact fit thus leaves a gap in each cycle.
            if (!isAfterChange || !hasFewerSamples || rate.Interval < selector.MaxInterval)
            {
                yield return series;
                continue;
            }

            var certainty =
                selector.Window > TimeSpan.Zero && rate.Interval >= selector.MaxInterval * 2 ? Certainty.Certain : Certainty.Partial;
            var text =
                $"{rate.Producer} yields a sample every {Duration.Format(rate.Interval)}, "
                + $"but the query needs them less than {Duration.Format(selector.MaxInterval)} apart";
            foreach (var sparseSeries in Series.ListStored([series]))
            {
                SparseSeries[sparseSeries] = new(certainty, text);
            }
        }
    }

    private List<Candidate> ListRecorded(string metric, bool ignoresJoinLabels)
    {
        // A rule that reads its own metric finds the empty list.
        if (_recordedSeries.TryAdd((metric, ignoresJoinLabels), []))
        {
            _recordedSeries[(metric, ignoresJoinLabels)] =
            [
                .. from recording in (isAfterChange ? rules.RecordingsAfter : rules.RecordingsBefore)[metric]
                from series in Evaluate(recording.Rule, ignoresJoinLabels)
                let labels = recording.Rule.LabelTemplates.Aggregate(series.Labels, (result, label) => result.With(label.Key, label.Value))
                select new Candidate(
                    labels.With(Selector.NameLabel, metric),
                    GetRate(recording),
                    GetRate(rules.RecordingsBefore[metric].FirstOrDefault(recording)),
                    Stored: null,
                    series
                ),
            ];
        }

        return _recordedSeries[(metric, ignoresJoinLabels)];
    }

    private readonly record struct Candidate(
        AlertLabels Labels,
        SampleRate Rate,
        SampleRate FormerRate,
        StoredSeries? Stored,
        Series? Recorded
    );
}
