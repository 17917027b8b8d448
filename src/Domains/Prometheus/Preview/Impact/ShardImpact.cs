using GitOpsOperator.Preview.Impact;

namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>Finds the alerts that would be wrong on a shard, which evaluates every rule on a part of the targets.</summary>
internal sealed class ShardImpact(RuleChange change, ServerEvidence server, Func<AlertRule, string, string> restrictToTenant)
{
    private const string Cause = "each shard evaluates rules only on its own targets";

    private static readonly string[] TargetLabels = ["job", "instance"];
    private static readonly AlertLoss FalseAlarm = new(AlertLossKind.AtRisk, "would fire on shards without the targets", Cause);
    private static readonly AlertLoss PartialResult = new(AlertLossKind.AtRisk, "would combine only some of the targets", Cause);

    /// <summary>A recorded series does not show its targets, so every recording rule is computed.</summary>
    private readonly RuleGraph _rules = new(change, mayAffect: _ => true);

    public async Task<List<AlertLoss>> ListLossesAsync(IEnumerable<RulePair> candidates, CancellationToken cancellationToken)
    {
        var alerts = candidates.Where(pair => ListFacts(pair.Rule!).Any(facts => facts?.CombinesSeries != false)).ToList();
        var evaluator = alerts.Count == 0 ? null : await ReadSeriesAsync(alerts.Select(pair => pair.Rule!), cancellationToken);
        return
        [
            .. from pair in alerts
            let loss = FindLoss(pair.Rule!, evaluator)
            where loss is not null
            select loss with
            {
                Alert = pair.Title,
            },
        ];
    }

    private List<ExpressionFacts?> ListFacts(AlertRule rule) => _rules.AddInputs([rule], isAfterChange: true).ConvertAll(_rules.Analyze);

    /// <summary>Returns null if the series are unavailable, which leaves the alerts undecided.</summary>
    private async Task<SeriesEvaluator?> ReadSeriesAsync(IEnumerable<AlertRule> alerts, CancellationToken cancellationToken)
    {
        var rules = _rules.AddInputs(alerts, isAfterChange: true).FindAll(rule => _rules.Analyze(rule) is not null);
        var selectors = rules
            .SelectMany(rule => _rules.Analyze(rule)!.Selectors, (rule, selector) => (Rule: rule, Selector: selector))
            .Where(item => !_rules.IsComputed(item.Selector.Metric))
            .ToList();
        HashSet<string> groupLabels = [.. TargetLabels, .. rules.SelectMany(rule => _rules.Analyze(rule)!.NamedLabels)];
        try
        {
            var queries = selectors.Select(item => (item.Selector, restrictToTenant(item.Rule, item.Selector.Text)));
            var storedLabels = await new SeriesQuery(server, groupLabels).ReadAsync(queries, cancellationToken);
            var targets = (await server.QueryAsync("up", cancellationToken)).ConvertAll(sample => new LiveTarget(
                Pool: "",
                AlertLabels.None,
                sample.Labels.Without([Selector.NameLabel]),
                default,
                default,
                IsUp: true
            ));
            var series = new SeriesSnapshot(targets, ScrapeImpact.None, _rules).Build(
                storedLabels,
                selectors.Select(item => item.Selector)
            );
            return new(series, groupLabels, _rules, isAfterChange: true);
        }
        catch (QueryException)
        {
            return null;
        }
    }

    private AlertLoss? FindLoss(AlertRule rule, SeriesEvaluator? evaluator)
    {
        var allFacts = ListFacts(rule);
        if (FiresWithoutSeries([.. allFacts.SelectMany(facts => facts?.Functions ?? [])]))
        {
            return FalseAlarm;
        }

        try
        {
            if (evaluator?.Evaluate(rule, ignoresJoinLabels: false) is [_, ..] results)
            {
                var rankedSeries = Series.ListWithInputs(results).Where(series => series.IsRanked);
                return results.Exists(result => SpansTargets([result])) || SpansTargets(rankedSeries) ? PartialResult : null;
            }
        }
        catch (RelabelingException error)
        {
            return AlertLoss.MayNotFire(error.Message);
        }

        return allFacts.TrueForAll(KeepsInstancesApart) ? null : AlertLoss.MayNotFire(Cause);
    }

    /// <summary>The fallback in <c>(x or vector(0)) &lt; 1</c> has the same effect as <c>absent()</c>.</summary>
    private static bool FiresWithoutSeries(HashSet<string> functions) =>
        functions.Overlaps(["absent", "absent_over_time"])
        || (functions.IsSupersetOf(["or", "vector"]) && functions.Overlaps(["<", "<=", "=="]));

    private static bool SpansTargets(IEnumerable<Series> results) =>
        Series.ListStored(results).DistinctBy(series => series.Labels.ToKey(TargetLabels)).Skip(1).Any();

    /// <summary>Without series, only the expression can show that a result stays within one target.</summary>
    private static bool KeepsInstancesApart(ExpressionFacts? facts) =>
        facts is not null && facts.Labels.Find("instance") != "" && (facts.LinkedLabels.IsEmpty || facts.LinkedLabels.Contains("instance"));
}
