namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Follows an alerting rule of a running server through its recording rules to the scraped series.</summary>
internal sealed class AlertInputReader
{
    private readonly LoadedWork _work;
    private readonly Dictionary<string, AlertInputs> _inputsByExpression = [];

    private AlertInputReader(LoadedWork work) => _work = work;

    public static AlertInputs Read(LoadedAlertRule rule, LoadedWork work) => new AlertInputReader(work).ReadExpression(rule.Expression);

    private AlertInputs ReadExpression(string expression)
    {
        // A recording rule that reads its own results finds this placeholder.
        if (_inputsByExpression.TryAdd(expression, AlertInputs.Unknown) && ExpressionAnalysis.Analyze(expression) is { } facts)
        {
            _inputsByExpression[expression] = AlertInputs.Combine([.. facts.Selectors.Select(ReadSelector)]);
        }

        return _inputsByExpression[expression];
    }

    private AlertInputs ReadSelector(Selector selector)
    {
        if (selector.Metric is "ALERTS" or "ALERTS_FOR_STATE")
        {
            return AlertInputs.Unknown;
        }

        var recordings = _work.Recordings.Where(recording => MayRead(selector, recording)).ToList();
        var source =
            recordings.Count == 0
                ? new(TimeSpan.Zero, TimeSpan.Zero, [selector.Text])
                : AlertInputs.Combine(recordings.ConvertAll(ReadRecording));

        var isRequired = selector is { IsRequired: true, FallbackGroup: null };
        return source with
        {
            Range = source.Range + selector.Window + selector.Offset,
            RequiredSelectors = isRequired ? source.RequiredSelectors : [],
            NeedsSeries = source.NeedsSeries && selector.Role != SelectorRole.Watched,
        };
    }

    private AlertInputs ReadRecording(LoadedRecording recording)
    {
        var inputs = ReadExpression(recording.Expression);
        return inputs with { Delay = inputs.Delay + recording.Interval };
    }

    private static bool MayRead(Selector selector, LoadedRecording recording) =>
        selector.Metric == recording.Metric
        && selector.Matchers.All(matcher => matcher.Matches(recording.Labels.GetValueOrDefault(matcher.Label)) != false);
}
