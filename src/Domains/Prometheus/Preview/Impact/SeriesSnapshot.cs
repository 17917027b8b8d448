namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>Assigns each stored series to its target, and applies the target's change to it.</summary>
/// <param name="targets">All active targets.</param>
internal sealed partial class SeriesSnapshot(IEnumerable<LiveTarget> targets, ScrapeImpact impact, RuleGraph rules)
{
    private static readonly string[] IdentityLabels = ["job", "instance"];

    private readonly ILookup<string, TargetChange> _changesByLabels = impact
        .Targets.Where(change => !change.IsCopy)
        .ToLookup(change => change.Target.Labels.ToKey());

    private readonly ILookup<string, LiveTarget> _targetsByJob = targets.ToLookup(target => target.Labels.Find("job")!);

    private readonly ILookup<string, LiveTarget> _targetsByIdentity = targets.ToLookup(target => target.Labels.ToKey(IdentityLabels));

    private readonly Dictionary<LiveTarget, TargetChange[]> _changesByTarget = new(ReferenceEqualityComparer.Instance);

    /// <param name="selectors">The selectors of the rules before the change.</param>
    public List<StoredSeries> Build(List<AlertLabels> storedLabels, IEnumerable<Selector> selectors)
    {
        var labelsByMetric = storedLabels
            .Where(labels => !rules.IsComputed(labels.Find(Selector.NameLabel)))
            .ToLookup(labels => labels.Find(Selector.NameLabel));
        var assumedSeries = selectors
            .Where(selector => selector is { IsRequired: true, Metric: { } metric } && !rules.RecordingsBefore.Contains(metric))
            .DistinctBy(selector => selector.Text)
            .SelectMany(selector => AssumeSeries(selector, labelsByMetric[selector.Metric]));
        List<StoredSeries> series =
        [
            .. labelsByMetric.SelectMany(labels => labels).Select(labels => Create(labels, isAssumed: false)),
            .. assumedSeries,
        ];
        MarkDuplicates(series);
        return [.. series, .. ListCopies(series)];
    }

    private IEnumerable<StoredSeries> ListCopies(List<StoredSeries> series)
    {
        var copiesByLabels = impact.Targets.Where(change => change.IsCopy).ToLookup(change => change.Target.Labels.ToKey());
        return from original in copiesByLabels.Count == 0 ? [] : series
            where !original.IsAssumed && IsScraped(original.Labels.Find(Selector.NameLabel)!)
            from copy in copiesByLabels[FindTarget(original.Labels)?.Labels.ToKey() ?? ""]
            select copy.Predict(original.Labels);
    }

    private bool IsScraped(string metric) => !rules.RecordingsBefore.Contains(metric) && !SelectorCheck.AlertMetrics.Contains(metric);

    /// <summary>The counter of a rare error has no series until the error occurs, so the jobs that may export it get one.</summary>
    private IEnumerable<StoredSeries> AssumeSeries(Selector selector, IEnumerable<AlertLabels> storedLabels)
    {
        var jobsWithMatch = storedLabels.Where(selector.Matches).Select(labels => labels.Find("job")).ToHashSet();
        var knownJob = selector.Job ?? impact.FindJobWithHistory(selector.Metric!);
        var possibleJobs = jobsWithMatch.Count == 0 ? impact.ListPossibleJobs(selector.Metric!) : [];
        var expectedJobs = knownJob is null ? possibleJobs : [knownJob];
        foreach (var target in expectedJobs.Where(job => !jobsWithMatch.Contains(job)).SelectMany(job => _targetsByJob[job]))
        {
            var unmetMatchers = selector.Matchers.Where(matcher => matcher.Matches("") == false && target.Labels.Find(matcher.Label) == "");
            var labels = unmetMatchers
                .Aggregate(target.Labels, (result, matcher) => result.With(matcher.Label, CreateExample(matcher)))
                .With(Selector.NameLabel, selector.Metric!);
            var series = Create(labels, isAssumed: true);

            // Jobs that the selector does not name may export the metric too, so the loss of this series proves little.
            if (selector.Matches(labels) && (selector.Job is not null || series.Cause?.Certainty != Certainty.Deliberate))
            {
                var maxCertainty = knownJob is null ? Certainty.Possible : Certainty.Partial;
                series.Cause =
                    selector.Job is null && series.Cause?.Certainty > maxCertainty
                        ? series.Cause with
                        {
                            Certainty = maxCertainty,
                        }
                        : series.Cause;
                yield return series;
            }
        }
    }

    /// <summary>Returns a value that satisfies a matcher, such as 500 for <c>5..|429</c>.</summary>
    private static string CreateExample(LabelMatcher matcher)
    {
        var example = WildcardRegex().Replace(matcher.Value!.Split('|')[0], "0").Trim('(', ')', '^', '$').PadRight(1, '0');
        return matcher.Matches(example) == true ? example : matcher.Value;
    }

    private StoredSeries Create(AlertLabels labels, bool isAssumed)
    {
        var metric = labels.Find(Selector.NameLabel)!;
        if (rules.RecordingsBefore[metric].FirstOrDefault() is { } recording)
        {
            return new(labels) { Rate = SeriesEvaluator.GetRate(recording), NewRate = SeriesEvaluator.GetRate(recording) };
        }

        var target = IsScraped(metric) ? FindTarget(labels) : null;
        var rate = new SampleRate(target?.Interval ?? default, ScrapeJob.FormatTitle(target?.Pool ?? ""));
        var outcomes = (target is null ? [] : ListChanges(target)).Select(change => change.Predict(labels, isAssumed));
        return outcomes.MaxBy(series => (series.NewLabels is null, series.Cause is not null))
            ?? new(labels)
            {
                Rate = rate,
                NewRate = rate,
                IsAssumed = isAssumed,
            };
    }

    /// <summary>Several paths of one exporter can have the same labels.</summary>
    private TargetChange[] ListChanges(LiveTarget target) =>
        _changesByTarget.GetValueOrDefault(target) ?? (_changesByTarget[target] = [.. _changesByLabels[target.Labels.ToKey()]]);

    /// <summary>The kubelet's endpoints share their job and instance. An exporter can override those two, and any other label.</summary>
    private LiveTarget? FindTarget(AlertLabels labels)
    {
        int CountSharedLabels(LiveTarget target) => target.Labels.KnownValues.Count(label => labels.Find(label.Key) == label.Value);

        return _targetsByIdentity[labels.ToKey(IdentityLabels)].MaxBy(CountSharedLabels)
            ?? impact
                .OverridingTargets.Select(change => change.Target)
                .Where(target => CountSharedLabels(target) * 2 >= target.Labels.KnownValues.Count - IdentityLabels.Length)
                .MaxBy(CountSharedLabels);
    }

    /// <summary>If relabeling makes several series equal, Prometheus keeps the samples of only one.</summary>
    private static void MarkDuplicates(List<StoredSeries> series)
    {
        var relabeledSeries = series.Where(item => item is { NewLabels: not null, Cause: not null, IsAssumed: false });
        foreach (
            var duplicate in relabeledSeries
                .DistinctBy(item => item.Labels.ToKey())
                .GroupBy(item => item.NewLabels!.ToKey())
                .SelectMany(group => group.Skip(1))
        )
        {
            var text = $"{duplicate.Cause!.Text}, which makes series duplicates";
            (duplicate.NewLabels, duplicate.Cause) = (
                null,
                new(duplicate.Cause.Certainty == Certainty.Certain ? Certainty.Partial : duplicate.Cause.Certainty, text)
            );
        }
    }

    [GeneratedRegex(@"(?:\\d|\[0-9\]|\.)[*+]?")]
    private static partial Regex WildcardRegex();
}
