using GitOpsOperator.Preview;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Runs the state machine of <c>AlertingRule.Eval</c> in Prometheus's rules/alerting.go on the result of a range query.</summary>
/// <param name="firstCountedStep">The first step of the period. The earlier steps only establish the state.</param>
internal sealed class AlertReplay(AlertRule rule, IReadOnlyDictionary<string, string> externalLabels, StepGrid grid, int firstCountedStep)
{
    public long Firings { get; private set; }

    public long AlreadyFiring { get; private set; }

    public int[] FiringAlertsByStep { get; } = new int[grid.Count];

    public List<AlertLabels> FiredAlerts { get; } = [];

    public bool HasDuplicates { get; private set; }

    public bool ExceedsLimit { get; private set; }

    /// <summary>True if the expression returned a series at an ignored step.</summary>
    public bool HasIgnoredResults { get; private set; }

    /// <summary>Adds the alerts of one shard.</summary>
    /// <param name="isIgnored">True for each step whose result counts as empty.</param>
    public void Run(IEnumerable<RangeSeries> matrix, bool[] isIgnored)
    {
        var alerts = matrix
            .GroupBy(GetIdentity)
            .Select(series => new Alert(series.First(), [.. series.SelectMany(part => part.Ranges)]))
            .ToList();
        var ranges = alerts.SelectMany(alert => alert.Ranges, (alert, range) => (Alert: alert, range.Start, range.End)).ToList();
        var starts = ranges.ToLookup(range => range.Start, range => range.Alert);
        var ends = ranges.ToLookup(range => range.End, range => range.Alert);
        var present = new HashSet<Alert>();
        var active = new List<Alert>();
        var seriesCount = 0;
        for (var step = 0; step < grid.Count; step++)
        {
            foreach (var alert in ends[step])
            {
                seriesCount--;
                if (--alert.SeriesCount == 0)
                {
                    present.Remove(alert);
                }
            }

            foreach (var alert in starts[step])
            {
                seriesCount++;
                alert.SeriesCount++;
                present.Add(alert);
            }

            // Duplicate label sets fail the evaluation before it changes any state.
            var hasDuplicates = seriesCount > present.Count;
            HasDuplicates |= hasDuplicates;
            HasIgnoredResults |= isIgnored[step] && seriesCount > 0 && step >= firstCountedStep;
            if (!hasDuplicates)
            {
                Evaluate(step, isIgnored[step] ? [] : present, active);
            }

            if (step >= firstCountedStep)
            {
                CountFiring(step, active);
            }
        }

        FiredAlerts.AddRange(alerts.Where(alert => alert.HasFired).Select(alert => CreateLabels(alert.Series)));
    }

    private void Evaluate(int step, HashSet<Alert> present, List<Alert> active)
    {
        foreach (var alert in present)
        {
            alert.LastPresent = step;
            alert.MissingSince = null;
            if (alert.ActiveSince is null)
            {
                alert.ActiveSince = step;
                active.Add(alert);
            }

            if (alert.FiringSince is null && grid.Step * (step - alert.ActiveSince.Value) >= rule.Evaluation.For)
            {
                alert.FiringSince = step;
            }
        }

        if (active.Count > present.Count)
        {
            ResolveMissing(step, active);
        }

        if (rule.Evaluation.Limit > 0 && active.Count > rule.Evaluation.Limit)
        {
            ExceedsLimit = true;
            active.ForEach(alert => alert.Reset());
            active.Clear();
        }
    }

    private void ResolveMissing(int step, List<Alert> active)
    {
        foreach (var alert in active.Where(alert => alert.LastPresent != step))
        {
            alert.MissingSince ??= step;
            if (alert.FiringSince is null || grid.Step * (step - alert.MissingSince.Value) >= rule.Evaluation.KeepFiringFor)
            {
                alert.Reset();
            }
        }

        active.RemoveAll(alert => alert.ActiveSince is null);
    }

    private void CountFiring(int step, List<Alert> active)
    {
        foreach (var alert in active)
        {
            if (alert.FiringSince is not { } since)
            {
                continue;
            }

            alert.HasFired = true;
            FiringAlertsByStep[step]++;
            Firings += since == step ? 1 : 0;
            AlreadyFiring += since < step && step == firstCountedStep ? 1 : 0;
        }
    }

    /// <summary>A template that cannot be expanded is assumed to keep distinct series distinct.</summary>
    private string GetIdentity(RangeSeries series)
    {
        var labels = new SortedDictionary<string, string>(series.Labels, StringComparer.Ordinal);
        labels.Remove("__name__");
        foreach (var (name, template) in rule.LabelTemplates)
        {
            labels[name] = LabelTemplate.Expand(template, series.Labels, externalLabels) ?? string.Join('\0', series.Labels);
        }

        labels.Remove("alertname");
        return string.Join('\0', labels.Where(label => label.Value.Length > 0));
    }

    private AlertLabels CreateLabels(RangeSeries series)
    {
        var labels = series
            .Labels.Aggregate(AlertLabels.None, (result, label) => result.With(label.Key, label.Value))
            .Without(["__name__"]);
        foreach (var (name, template) in rule.LabelTemplates)
        {
            labels = LabelTemplate.Expand(template, series.Labels, externalLabels) is { } value
                ? labels.With(name, value)
                : labels.WithUnknown(name);
        }

        return labels.With("alertname", rule.Name);
    }

    /// <summary>The state of one label set. Times are step numbers.</summary>
    private sealed class Alert(RangeSeries series, StepRange[] ranges)
    {
        public RangeSeries Series => series;
        public StepRange[] Ranges => ranges;
        public int SeriesCount { get; set; }
        public int LastPresent { get; set; }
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
