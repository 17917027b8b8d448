namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>Finds the rules whose data a change can affect, directly or through recording rules.</summary>
internal sealed class RuleGraph
{
    private readonly RuleChange _change;
    private readonly Func<Selector, bool> _mayAffect;
    private readonly Dictionary<string, ExpressionFacts?> _factsByExpression = [];

    /// <summary>The recorded metrics whose stored series do not show the state after the change.</summary>
    private readonly HashSet<string> _affectedMetrics;

    /// <param name="mayAffect">Returns true if the changed scrape jobs can affect a selector's series.</param>
    public RuleGraph(RuleChange change, Func<Selector, bool> mayAffect)
    {
        (_change, _mayAffect) = (change, mayAffect);
        RecordingsBefore = change.Before.Recordings.ToLookup(recording => recording.Metric);
        RecordingsAfter = change.After.Recordings.ToLookup(recording => recording.Metric);
        var recordings = change.Before.Recordings.Concat(change.After.Recordings).ToList();
        _affectedMetrics = [.. recordings.Select(recording => recording.Metric).Distinct().Where(IsEdited)];
        while (recordings.Find(recording => !_affectedMetrics.Contains(recording.Metric) && IsAffected(recording.Rule)) is not null)
        {
            _affectedMetrics.UnionWith([
                .. recordings.Where(recording => IsAffected(recording.Rule)).Select(recording => recording.Metric),
            ]);
        }
    }

    public ILookup<string, RecordingRule> RecordingsBefore { get; }

    public ILookup<string, RecordingRule> RecordingsAfter { get; }

    /// <summary>Returns true if a rule may have a join, which fails if a series has a copy.</summary>
    public static bool HasJoins(AlertRuleSet ruleSet) =>
        ruleSet
            .Rules.Concat(ruleSet.Recordings.Select(recording => recording.Rule))
            .Any(rule => ExpressionAnalysis.Analyze(rule.Expression) is not { Selectors.Length: < 2 });

    /// <summary>Returns null if the expression has unknown syntax.</summary>
    public ExpressionFacts? Analyze(AlertRule rule) =>
        _factsByExpression.TryGetValue(rule.Expression, out var facts)
            ? facts
            : _factsByExpression[rule.Expression] = ExpressionAnalysis.Analyze(rule.Expression);

    public IEnumerable<RulePair> ListAffectedAlerts() =>
        _change.Pairs.Where(pair => pair.IsKept && (ChangesInputs(pair) || IsAffected(pair.PreviousRule!) || IsAffected(pair.Rule!)));

    /// <summary>Returns true if a metric must be computed from the inputs of its recording rules.</summary>
    public bool IsComputed(string? metric) => metric is not null && _affectedMetrics.Contains(metric);

    /// <summary>Returns the rules, and the affected recording rules that they read in one version.</summary>
    public List<AlertRule> AddInputs(IEnumerable<AlertRule> rules, bool isAfterChange)
    {
        var closure = rules.ToList();
        var visitedMetrics = new HashSet<string>();
        for (var index = 0; index < closure.Count; index++)
        {
            var metrics = Analyze(closure[index])?.Selectors.SelectMany(ListComputedMetrics).Where(visitedMetrics.Add) ?? [];
            closure.AddRange([
                .. metrics
                    .SelectMany(metric => (isAfterChange ? RecordingsAfter : RecordingsBefore)[metric])
                    .Select(recording => recording.Rule),
            ]);
        }

        return closure;
    }

    public IEnumerable<string> ListComputedMetrics(Selector selector) =>
        selector.Metric is { } name
            ? IsComputed(name)
                ? [name]
                : []
            : _affectedMetrics.Where(metric =>
                selector.Matchers.All(matcher => matcher.Label != Selector.NameLabel || matcher.Matches(metric) != false)
            );

    private static bool ChangesInputs(RulePair pair) => pair.IsChanged && GetShape(pair.PreviousRule!) != GetShape(pair.Rule!);

    private bool IsEdited(string metric)
    {
        static IEnumerable<string> Describe(IEnumerable<RecordingRule> recordings) =>
            recordings.Select(recording =>
                $"{recording.Rule.Evaluation.Interval} {string.Concat(recording.Rule.LabelTemplates)} {GetShape(recording.Rule)}"
            );

        static IEnumerable<object> Identify(IEnumerable<RecordingRule> recordings) =>
            recordings.Select(recording => (object)(recording.Rule.Definition, recording.Rule.Evaluation));

        var (before, after) = (RecordingsBefore[metric], RecordingsAfter[metric]);
        return !Identify(before).SequenceEqual(Identify(after)) && !Describe(before).ToHashSet().SetEquals(Describe(after));
    }

    private bool IsAffected(AlertRule rule) =>
        Analyze(rule)
            ?.Selectors.Any(selector =>
                ListComputedMetrics(selector).Any() || (!RecordingsBefore.Contains(selector.Metric ?? "") && _mayAffect(selector))
            )
        ?? (_affectedMetrics.Count > 0 || _mayAffect(new Selector("", Metric: null, [])));

    /// <summary>Numbers do not affect labels, so a new threshold needs no series, and is not to blame for shards or an upgrade.</summary>
    private static string GetShape(AlertRule rule) =>
        string.Join(
            ' ',
            rule.NormalizedExpression.Split(' ').Select(token => double.TryParse(token, CultureInfo.InvariantCulture, out _) ? "0" : token)
        );
}
