namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Runs the state machine of <c>AlertingRule.Eval</c> in Prometheus's rules/alerting.go on the result of a range query.</summary>
/// <param name="firstCountedStep">The first step of the period. The earlier steps only establish the state.</param>
internal sealed class AlertReplay(AlertRule rule, IReadOnlyDictionary<string, string> externalLabels, StepGrid grid, int firstCountedStep)
{
    public long FiringCount { get; private set; }

    public long AlreadyFiringCount { get; private set; }

    public int[] FiringAlertsByStep { get; } = new int[grid.Count];

    public List<AlertLabels> FiredAlerts { get; } = [];

    /// <summary>The alerts that fire at the last step.</summary>
    public List<AlertLabels> FiringAlerts { get; } = [];

    public bool HasDuplicates { get; private set; }

    public bool ExceedsLimit { get; private set; }

    /// <summary>True if the expression returned a series at an ignored step.</summary>
    public bool HasIgnoredResults { get; private set; }

    /// <summary>Adds the alerts of one shard.</summary>
    /// <param name="isIgnoredByStep">True for each step whose result counts as empty.</param>
    public void ReplayShard(IEnumerable<RangeSeries> shardSeries, bool[] isIgnoredByStep)
    {
        var alerts = shardSeries.GroupBy(ComputeAlertIdentity).Select(CreateAlert).ToList();
        var ranges = alerts.SelectMany(alert => alert.Ranges, (alert, range) => (Alert: alert, range.Start, range.End)).ToList();
        var alertsByStartStep = ranges.ToLookup(range => range.Start, range => range.Alert);
        var alertsByEndStep = ranges.ToLookup(range => range.End, range => range.Alert);

        var presentAlerts = new HashSet<Alert>();
        var activeAlerts = new List<Alert>();
        var seriesCount = 0;
        for (var step = 0; step < grid.Count; step++)
        {
            UpdatePresentAlerts(presentAlerts, alertsByEndStep[step], alertsByStartStep[step]);
            seriesCount += alertsByStartStep[step].Count() - alertsByEndStep[step].Count();

            // Duplicate label sets fail the evaluation before it changes any state.
            var hasDuplicateLabelSets = seriesCount > presentAlerts.Count;
            if (hasDuplicateLabelSets)
            {
                HasDuplicates = true;
            }
            else
            {
                var returnedAlerts = isIgnoredByStep[step] ? [] : presentAlerts;
                UpdateAlertStates(step, returnedAlerts, activeAlerts);
            }

            if (step >= firstCountedStep)
            {
                HasIgnoredResults |= isIgnoredByStep[step] && seriesCount > 0;
                RecordFiringAlerts(step, activeAlerts);
            }
        }

        FiredAlerts.AddRange(alerts.Where(alert => alert.HasFired).Select(alert => CreateLabels(alert.Series)));
        FiringAlerts.AddRange(activeAlerts.Where(alert => alert.FiringSince is not null).Select(alert => CreateLabels(alert.Series)));
    }

    private static Alert CreateAlert(IEnumerable<RangeSeries> seriesWithSameLabels) =>
        new(seriesWithSameLabels.First(), [.. seriesWithSameLabels.SelectMany(series => series.Ranges)]);

    private static void UpdatePresentAlerts(
        HashSet<Alert> presentAlerts,
        IEnumerable<Alert> endingAlerts,
        IEnumerable<Alert> startingAlerts
    )
    {
        foreach (var alert in endingAlerts)
        {
            alert.SeriesCount--;
            if (alert.SeriesCount == 0)
            {
                presentAlerts.Remove(alert);
            }
        }

        foreach (var alert in startingAlerts)
        {
            alert.SeriesCount++;
            presentAlerts.Add(alert);
        }
    }

    private void UpdateAlertStates(int step, HashSet<Alert> presentAlerts, List<Alert> activeAlerts)
    {
        foreach (var alert in presentAlerts)
        {
            alert.LastPresentStep = step;
            alert.MissingSince = null;
            if (alert.ActiveSince is null)
            {
                alert.ActiveSince = step;
                activeAlerts.Add(alert);
            }

            var isPending = alert.FiringSince is null;
            if (isPending && MeasureTimeBetween(alert.ActiveSince.Value, step) >= rule.Evaluation.For)
            {
                alert.FiringSince = step;
            }
        }

        var hasMissingAlerts = activeAlerts.Count > presentAlerts.Count;
        if (hasMissingAlerts)
        {
            ResolveMissingAlerts(step, activeAlerts);
        }

        if (rule.Evaluation.Limit > 0 && activeAlerts.Count > rule.Evaluation.Limit)
        {
            ExceedsLimit = true;
            activeAlerts.ForEach(alert => alert.Reset());
            activeAlerts.Clear();
        }
    }

    private void ResolveMissingAlerts(int step, List<Alert> activeAlerts)
    {
        foreach (var alert in activeAlerts.Where(alert => alert.LastPresentStep != step))
        {
            alert.MissingSince ??= step;
            var isPending = alert.FiringSince is null;
            if (isPending || MeasureTimeBetween(alert.MissingSince.Value, step) >= rule.Evaluation.KeepFiringFor)
            {
                alert.Reset();
            }
        }

        activeAlerts.RemoveAll(alert => alert.ActiveSince is null);
    }

    private TimeSpan MeasureTimeBetween(int startStep, int endStep) => grid.Step * (endStep - startStep);

    private void RecordFiringAlerts(int step, List<Alert> activeAlerts)
    {
        foreach (var alert in activeAlerts)
        {
            if (alert.FiringSince is null)
            {
                continue;
            }

            alert.HasFired = true;
            FiringAlertsByStep[step]++;
            if (alert.FiringSince == step)
            {
                FiringCount++;
            }
            else if (alert.FiringSince < step && step == firstCountedStep)
            {
                AlreadyFiringCount++;
            }
        }
    }

    /// <summary>A template that cannot be expanded is assumed to keep distinct series distinct.</summary>
    private string ComputeAlertIdentity(RangeSeries series)
    {
        var labels = new SortedDictionary<string, string>(series.Labels, StringComparer.Ordinal);
        labels.Remove("__name__");
        foreach (var (name, template) in rule.LabelTemplates)
        {
            var expandedValue = LabelTemplate.Expand(template, series.Labels, externalLabels);
            labels[name] = expandedValue ?? JoinLabelsAsKey(series.Labels);
        }

        labels.Remove("alertname");
        return JoinLabelsAsKey(labels.Where(label => label.Value.Length > 0));
    }

    private static string JoinLabelsAsKey(IEnumerable<KeyValuePair<string, string>> labels)
    {
        const char Separator = '\0';
        return string.Join(Separator, labels);
    }

    private AlertLabels CreateLabels(RangeSeries series)
    {
        var labels = AlertLabels.None;
        foreach (var (name, value) in series.Labels)
        {
            labels = labels.With(name, value);
        }

        labels = labels.Without(["__name__"]);
        foreach (var (name, template) in rule.LabelTemplates)
        {
            var expandedValue = LabelTemplate.Expand(template, series.Labels, externalLabels);
            labels = expandedValue is null ? labels.WithUnknown(name) : labels.With(name, expandedValue);
        }

        return labels.With("alertname", rule.Name);
    }

    /// <summary>The state of one label set. Times are step numbers.</summary>
    private sealed class Alert(RangeSeries series, StepRange[] ranges)
    {
        public RangeSeries Series => series;
        public StepRange[] Ranges => ranges;
        public int SeriesCount { get; set; }
        public int LastPresentStep { get; set; }
        public int? ActiveSince { get; set; }
        public int? FiringSince { get; set; }
        public int? MissingSince { get; set; }
        public bool HasFired { get; set; }

        public void Reset()
        {
            ActiveSince = null;
            FiringSince = null;
        }
    }
}
