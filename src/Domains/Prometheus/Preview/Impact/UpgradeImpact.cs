using GitOpsOperator.Preview.Impact;

namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>
/// Predicts what an upgrade from Prometheus 2 to 3 does to series and rules (https://prometheus.io/docs/prometheus/latest/migration/).
/// </summary>
internal sealed class UpgradeImpact
{
    private readonly AlertRuleSet _ruleSet;
    private readonly TimeSpan _defaultStep;

    /// <summary>The selectors that match on a bound, and the selectors of the recording rules behind them.</summary>
    private readonly HashSet<string> _affectedSelectors;
    private BoundNormalization? _bounds;

    /// <param name="ruleSet">The rules after the upgrade.</param>
    /// <param name="spec">The spec after the upgrade.</param>
    public UpgradeImpact(AlertRuleSet ruleSet, SpecNode spec)
    {
        _ruleSet = ruleSet;
        _defaultStep = PrometheusDuration.TryParse(spec["evaluationInterval"].Text, out var step) ? step : TimeSpan.FromSeconds(30);
        var boundSelectors = ruleSet
            .Rules.Concat(ruleSet.Recordings.Select(recording => recording.Rule))
            .SelectMany(ListSelectors)
            .Where(selector => selector.Matchers.Any(matcher => BoundNormalization.IsBound(matcher.Label)))
            .ToList();
        var inputSelectors = ListRecordingsBehind(boundSelectors).SelectMany(ListSelectors);
        _affectedSelectors = [.. boundSelectors.Concat(inputSelectors).Select(selector => selector.Text)];
    }

    /// <summary>Returns null for a new Prometheus.</summary>
    public static PrometheusVersion? FindOldestVersion(PrometheusLive live) =>
        live.Shards.SelectMany(shard => shard.Replicas).Select(replica => replica.GetProcess()?.Release).Min() ?? live.EffectiveVersion;

    /// <summary>Returns true if the spec needs Prometheus 3, while a replica still runs Prometheus 2.</summary>
    public static bool IsPending(SpecNode spec, PrometheusLive live) => FindOldestVersion(live)?.Major == 2 && NeedsVersion3(spec);

    public static bool NeedsVersion3(SpecNode spec) =>
        PrometheusVersion.TryParse(spec["version"].Text, out var version) && version.Major > 2;

    public bool MayAffect(Selector selector) => _affectedSelectors.Contains(selector.Text);

    public async Task ReadTargetsAsync(ScrapeChange? change, ServerEvidence server, CancellationToken cancellationToken) =>
        _bounds = await BoundNormalization.ReadAsync(_ruleSet, change, server, cancellationToken);

    /// <summary>Call <see cref="ReadTargetsAsync"/> first.</summary>
    public void NormalizeBounds(StoredSeries series) => _bounds!.Apply(series);

    public IEnumerable<AlertLoss> ListInvalidAlerts(IEnumerable<RulePair> alerts) =>
        from pair in alerts
        from problem in ListRecordingsBehind(ListSelectors(pair.Rule!)).Prepend(pair.Rule!).SelectMany(ListProblems).Take(1)
        select AlertLoss.CannotFire(problem) with
        {
            Alert = pair.Title,
        };

    /// <summary>Describes the invalid recording rules that <see cref="ListInvalidAlerts"/> omits, because no alert reads them.</summary>
    public IEnumerable<string> ListRecordingWarnings()
    {
        var inputsOfAlerts = ListRecordingsBehind(_ruleSet.Rules.SelectMany(ListSelectors));
        return from recording in _ruleSet.Recordings
            where !inputsOfAlerts.Contains(recording.Rule)
            from problem in ListProblems(recording.Rule)
            let source = recording.Rule.Location is { } location ? $"{location.Path}:{location.Line}" : recording.Rule.ResourceName
            select $"{source}: recording rule {recording.Metric}: {problem}";
    }

    private IEnumerable<string> ListProblems(AlertRule rule)
    {
        var facts = ExpressionAnalysis.Analyze(rule.Expression);
        if (facts?.Functions.Contains("holt_winters") == true)
        {
            yield return "Prometheus 3 renames holt_winters to double_exponential_smoothing, which requires the "
                + "promql-experimental-functions feature flag";
        }

        foreach (var range in facts?.RateRanges.Where(HasSingleStep) ?? [])
        {
            yield return $"the subquery {range.Brackets} has only one sample in Prometheus 3, so its range must be at least twice its step";
        }
    }

    /// <summary>In Prometheus 3, a range excludes its start.</summary>
    private bool HasSingleStep(RateRange range) =>
        range.Length > TimeSpan.Zero
        && range.Brackets[1..^1].Split(':', StringSplitOptions.TrimEntries) is [_, var stepText]
        && range.Length <= (PrometheusDuration.TryParse(stepText, out var step) && step > TimeSpan.Zero ? step : _defaultStep);

    private static IEnumerable<Selector> ListSelectors(AlertRule rule) => ExpressionAnalysis.Analyze(rule.Expression)?.Selectors ?? [];

    private HashSet<AlertRule> ListRecordingsBehind(IEnumerable<Selector> selectors)
    {
        var rules = new HashSet<AlertRule>();
        var pending = new Stack<Selector>(selectors);
        while (pending.TryPop(out var selector))
        {
            var newRules = _ruleSet.Recordings.Where(selector.MayRead).Select(recording => recording.Rule).Where(rules.Add);
            foreach (var input in newRules.SelectMany(ListSelectors))
            {
                pending.Push(input);
            }
        }

        return rules;
    }
}
