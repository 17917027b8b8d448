using GitOpsOperator.Preview.Impact;

namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>Compares the series that one alerting rule reads before and after a change.</summary>
internal sealed class DataComparison
{
    private readonly RulePair _pair;
    private readonly RuleGraph _rules;
    private readonly SeriesEvaluator _after;
    private readonly bool _ignoresJoinLabels;
    private readonly List<Series> _resultsBefore;
    private readonly List<Series> _resultsAfter;

    public DataComparison(RulePair pair, RuleGraph rules, SeriesEvaluator before, SeriesEvaluator after)
    {
        (_pair, _rules, _after) = (pair, rules, after);
        _ignoresJoinLabels = before.Evaluate(pair.PreviousRule!, ignoresJoinLabels: false).Count == 0;
        _resultsBefore = before.Evaluate(pair.PreviousRule!, _ignoresJoinLabels);
        _resultsAfter = after.Evaluate(pair.Rule!, _ignoresJoinLabels);
    }

    /// <summary>True if the rule has no series today.</summary>
    public bool IsDormant => _resultsBefore.Count == 0;

    /// <param name="isMistake">Returns true if an edited selector that matches no series proves a loss.</param>
    public AlertLoss? FindLoss(Func<Selector, bool> isMistake)
    {
        var (inputsBefore, inputsAfter) = (Series.ListStored(_resultsBefore), Series.ListStored(_resultsAfter));
        var lostInputs = inputsBefore.Except(inputsAfter).ToList();
        var causes = ListCauses(lostInputs, inputsBefore);
        if (lostInputs.Count > 0 && _pair is { PreviousRule.IsRestricted: false, Rule.IsRestricted: true })
        {
            causes.Add(new(Certainty.Certain, "enforcedNamespaceLabel restricts the rule to its own namespace"));
        }

        if (inputsBefore.Count > 0 && inputsAfter.Count == 0)
        {
            var hasRealSeries = inputsBefore.Any(series => !series.IsAssumed);
            return DescribeTotalLoss(causes.Count > 0 ? causes : [FindBrokenEdit(selector => hasRealSeries && isMistake(selector))]);
        }

        // Narrowing an expression is a decision, and the replay shows whether it resolves a firing alert.
        var ambiguity = FindNewAmbiguity();
        if (ambiguity?.Certainty == Certainty.Certain)
        {
            return new(AlertLossKind.AtRisk, "may no longer fire", ambiguity.Text);
        }

        causes.AddRange(ambiguity is null ? [] : [ambiguity]);
        var worstCause = causes.MaxBy(cause => cause.Certainty);
        return worstCause?.Certainty >= Certainty.Partial
            ? new(AlertLossKind.AtRisk, "would lose some series", worstCause.Text)
            : FindNewFiring(inputsAfter) ?? (worstCause?.Certainty == Certainty.Possible ? AlertLoss.MayNotFire(worstCause.Text) : null);
    }

    private LossCause? FindNewAmbiguity()
    {
        static List<Series> ListAmbiguous(List<Series> results) => [.. Series.ListWithInputs(results).Where(series => series.IsAmbiguous)];

        if (ListAmbiguous(_resultsAfter) is not [_, ..] ambiguous || ListAmbiguous(_resultsBefore).Count > 0)
        {
            return null;
        }

        if (Series.ListStored(ambiguous).Select(series => series.CopyCause).Max(StringComparer.Ordinal) is { } copyCause)
        {
            return new(Certainty.Certain, $"{copyCause}, so a join fails on duplicate series");
        }

        return RuleGraph.ChangesInputs(_pair)
            ? null
            : new(Certainty.Possible, "a join finds several partners for one series, which can fail the rule");
    }

    /// <summary>Pairs the results that share a stored series. If no result does, the expression reads other metrics now.</summary>
    public IEnumerable<(Series Before, Series After, string? Cause)> PairResults()
    {
        var formerResults = new Dictionary<StoredSeries, Series>();
        foreach (var result in _resultsBefore)
        {
            foreach (var series in Series.ListStored([result], includesPartners: false))
            {
                formerResults.TryAdd(series, result);
            }
        }

        var pairs = (
            from result in _resultsAfter
            from series in Series.ListStored([result], includesPartners: false)
            where formerResults.ContainsKey(series)
            select (formerResults[series], result, series.Cause?.Text)
        )
            .Distinct()
            .ToList();
        return pairs.Count > 0 ? pairs : _resultsBefore.Zip(_resultsAfter, (before, after) => (before, after, (string?)null));
    }

    /// <summary>A series that still exists can lose its partner in a join, so the relabeled inputs are the second choice.</summary>
    private List<LossCause> ListCauses(List<StoredSeries> lostInputs, IEnumerable<StoredSeries> allInputs)
    {
        var causes = lostInputs
            .Select(series => series.NewLabels is null ? series.Cause : _after.SparseSeries.GetValueOrDefault(series))
            .OfType<LossCause>();
        var relabelings = lostInputs.Count == 0 ? [] : lostInputs.Concat(allInputs).Select(series => series.Cause).OfType<LossCause>();
        return [.. (causes.Any() ? causes : relabelings).Distinct().OrderBy(cause => cause.Text, StringComparer.Ordinal)];
    }

    private AlertLoss DescribeTotalLoss(List<LossCause> causes)
    {
        var worstCause = causes.MaxBy(cause => cause.Certainty == Certainty.Deliberate ? Certainty.Partial : cause.Certainty)!;
        if (causes.TrueForAll(cause => cause.Certainty is Certainty.Certain or Certainty.Deliberate))
        {
            return _resultsAfter.Count == 0
                ? AlertLoss.CannotFire(worstCause.Text)
                : new(AlertLossKind.Outage, "would lose all series", worstCause.Text);
        }

        return causes.Find(cause => cause.Certainty >= Certainty.Partial) is { } partialCause
            ? new(AlertLossKind.AtRisk, "may no longer fire", partialCause.Text)
            : AlertLoss.MayNotFire(causes.First(cause => cause.Certainty == Certainty.Possible).Text);
    }

    /// <summary>The innermost selector without series is the cause, and recording rules follow the rules that read them.</summary>
    private LossCause FindBrokenEdit(Func<Selector, bool> isMistake)
    {
        var emptySelector = _rules
            .AddInputs([_pair.Rule!], isAfterChange: true)
            .SelectMany(rule => _rules.Analyze(rule)!.Selectors)
            .LastOrDefault(selector => selector.IsRequired && _after.Select(selector, _ignoresJoinLabels).Count == 0);
        return emptySelector switch
        {
            null => new(Certainty.Certain, "the two sides of a join no longer have matching labels"),
            { Metric: { } metric } when _rules.IsComputed(metric) && !_rules.RecordingsAfter.Contains(metric) => new(
                Certainty.Certain,
                $"no rule records {metric}"
            ),
            _ => new(
                _rules.IsComputed(emptySelector.Metric) || isMistake(emptySelector) ? Certainty.Certain : Certainty.Possible,
                $"no series match {emptySelector.Text}"
            ),
        };
    }

    /// <summary>An alert starts to fire if <c>up</c> becomes 0, or if the argument of <c>absent()</c> loses its last series.</summary>
    private AlertLoss? FindNewFiring(HashSet<StoredSeries> inputsAfter)
    {
        static List<HashSet<StoredSeries>> ListWatched(List<Series> results) =>
            [
                .. Series
                    .ListWithInputs(results)
                    .Where(series => series.Watched is not null)
                    .Select(series => Series.ListStored(series.Watched!)),
            ];

        var (watchedBefore, watchedAfter) = (ListWatched(_resultsBefore), ListWatched(_resultsAfter));
        var remainingSeries = watchedAfter.SelectMany(inputs => inputs).ToHashSet();
        var isNewlyAbsent = watchedAfter.Count(inputs => inputs.Count == 0) > watchedBefore.Count(inputs => inputs.Count == 0);
        var lostSeries = isNewlyAbsent ? watchedBefore.SelectMany(inputs => inputs).Except(remainingSeries).ToList() : [];
        var failingSeries = inputsAfter.Concat(
            watchedAfter.Where(inputs => inputs.All(series => series.Failure is not null)).SelectMany(inputs => inputs)
        );
        var cause = ListCauses(lostSeries, [])
            .Concat(failingSeries.Select(series => series.Failure).OfType<LossCause>())
            .MinBy(item => item.Certainty == Certainty.Possible);
        return cause switch
        {
            null => null,
            { Certainty: Certainty.Possible } => new(AlertLossKind.Undecided, "would start to fire", cause.Text),
            _ => new(AlertLossKind.AtRisk, "would start to fire", cause.Text),
        };
    }
}
