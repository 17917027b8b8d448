using GitOpsOperator.Preview.Impact;

namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>
/// Predicts what an upgrade from Prometheus 2 to 3 does to series and rules (https://prometheus.io/docs/prometheus/latest/migration/).
/// </summary>
internal sealed class UpgradeImpact
{
    public const string RemovedFunction = "holt_winters";

    private readonly AlertRuleSet _ruleSet;

    /// <summary>The selectors that match on a bound, and the selectors of the recording rules behind them.</summary>
    private readonly HashSet<string> _affectedSelectors;

    /// <param name="ruleSet">The rules after the upgrade.</param>
    public UpgradeImpact(AlertRuleSet ruleSet)
    {
        _ruleSet = ruleSet;
        var boundSelectors = ruleSet
            .Rules.Concat(ruleSet.Recordings.Select(recording => recording.Rule))
            .SelectMany(ListSelectors)
            .Where(selector => selector.Matchers.Any(matcher => matcher.Label is "le" or "quantile"))
            .ToList();
        var inputSelectors = ListRecordingsBehind(boundSelectors).SelectMany(ListSelectors);
        _affectedSelectors = [.. boundSelectors.Concat(inputSelectors).Select(selector => selector.Text)];
    }

    public bool MayAffect(Selector selector) => _affectedSelectors.Contains(selector.Text);

    /// <summary>Prometheus 3 normalizes the bounds of the histograms and summaries that it scrapes.</summary>
    public void NormalizeBounds(StoredSeries series)
    {
        var metric = series.Labels.Find(Selector.NameLabel)!;
        var label = metric.EndsWith("_bucket", StringComparison.Ordinal) ? "le" : "quantile";
        var bound = series.NewLabels?.Find(label);
        if (bound is null || FormatBound(bound) == bound || _ruleSet.Recordings.Any(recording => recording.Metric == metric))
        {
            return;
        }

        series.NewLabels = series.NewLabels!.With(label, FormatBound(bound));
        series.Cause ??= new(
            series.IsAssumed ? Certainty.Partial : Certainty.Certain,
            $"Prometheus 3 stores {label} as a float, so a matcher must accept both forms, as in {label}=~\"1|1.0\""
        );
    }

    public IEnumerable<AlertLoss> ListInvalidAlerts(IEnumerable<RulePair> alerts) =>
        from pair in alerts
        let rules = ListRecordingsBehind(ListSelectors(pair.Rule!)).Append(pair.Rule!)
        where rules.Any(rule => ExpressionAnalysis.Analyze(rule.Expression)?.Functions.Contains(RemovedFunction) == true)
        select AlertLoss.CannotFire($"Prometheus 3 has no function {RemovedFunction}") with
        {
            Alert = pair.Title,
        };

    /// <summary>OpenMetrics uses the shortest form, with an exponent from a million on, and never an integer.</summary>
    internal static string FormatBound(string text)
    {
        if (!double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) || !double.IsFinite(number))
        {
            return text;
        }

        var shortest = number.ToString(CultureInfo.InvariantCulture);
        if (Math.Abs(number) is 0 or (>= 1e-4 and < 1e6))
        {
            return double.IsInteger(number) ? $"{shortest}.0" : shortest;
        }

        var digits = shortest.Split('E')[0].Replace(".", "", StringComparison.Ordinal).Trim('-', '0');
        var mantissa = digits.Length == 1 ? digits : digits.Insert(1, ".");
        var exponent = int.Parse(number.ToString("E16", CultureInfo.InvariantCulture).Split('E')[1], CultureInfo.InvariantCulture);
        return string.Create(CultureInfo.InvariantCulture, $"{(number < 0 ? "-" : "")}{mantissa}e{exponent:+00;-00}");
    }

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
