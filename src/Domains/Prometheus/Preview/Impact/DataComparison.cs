using GitOpsOperator.Preview.Impact;
using GitOpsOperator.Specs.Values;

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

    /// <param name="changesSeries">True if the server's series change too. Otherwise, the replay judges an edit of the rules.</param>
    public AlertLoss? FindLoss(bool changesSeries)
    {
        var (inputsBefore, inputsAfter) = (Series.ListStored(_resultsBefore), Series.ListStored(_resultsAfter));
        var lostInputs = inputsBefore.Except(inputsAfter).ToList();
        var causes = ListCauses(lostInputs, inputsBefore);
        if (lostInputs.Count > 0 && _pair is { PreviousRule.IsRestricted: false, Rule.IsRestricted: true })
        {
            causes.Add(new(Certainty.Certain, "enforcedNamespaceLabel restricts the rule to its own namespace"));
        }

        var isBeyondReplay = lostInputs.Exists(series => changesSeries || series.IsAssumed);
        if (causes.Count == 0 && isBeyondReplay && (inputsAfter.Count == 0 || ListNewSelectors().Any(LacksSeries)))
        {
            causes.Add(new(Certainty.Possible, "the edited rules may not match the series that the server will have"));
        }

        if (inputsBefore.Count > 0 && inputsAfter.Count == 0)
        {
            return causes.Count > 0 ? DescribeTotalLoss(causes) : null;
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

    /// <summary>A series with a new name or new labels has no past, whereas the replay computes one from the rule's inputs.</summary>
    /// <param name="atMerge">Evaluates the new rules on the past that the old configuration has stored.</param>
    public AlertLoss? FindMissingHistory(SeriesEvaluator atMerge)
    {
        List<string> ListKeys(SeriesEvaluator evaluator, Selector selector) =>
            evaluator.Select(selector, _ignoresJoinLabels).ConvertAll(series => series.Labels.ToKey());

        var affectedSelectors =
            from selector in ListNewSelectors().Where(atMerge.ReadsPast)
            let pastKeys = ListKeys(atMerge, selector)
            let newKeys = ListKeys(_after, selector)
            let hasNoPast = pastKeys is [] && selector.FallbackGroup is null
            where newKeys.Except(pastKeys).Any()
            where
                hasNoPast
                || (pastKeys.Except(newKeys).Any() && atMerge.Evaluate(_pair.Rule!, _ignoresJoinLabels).Count < _resultsAfter.Count)
            select selector;
        return affectedSelectors.MaxBy(selector => selector.Offset + selector.Window) is { } oldestRead
            ? new(
                AlertLossKind.AtRisk,
                $"would lack history for {Duration.Format(oldestRead.Offset + oldestRead.Window)}",
                $"the series of {oldestRead.Metric ?? oldestRead.Text} get a new name or new labels"
            )
            : null;
    }

    private IEnumerable<Selector> ListNewSelectors() =>
        _rules.AddInputs([_pair.Rule!], isAfterChange: true).SelectMany(rule => _rules.Analyze(rule)!.Selectors);

    private bool LacksSeries(Selector selector) =>
        selector is { IsRequired: true, FallbackGroup: null } && _after.Select(selector, _ignoresJoinLabels).Count == 0;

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

        return Series.ListStored(ambiguous).Any(series => series.Cause is not null || series.IsAssumed)
            ? new(Certainty.Possible, "a join finds several partners for one series, which can fail the rule")
            : null;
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
