namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Searches for reasons why a rule cannot fire although its selectors have series. Use one instance for each rule.</summary>
/// <param name="restrictToTenant">Restricts an expression to the series that the rule may read.</param>
internal sealed class IneffectiveRuleCheck(
    HistoryQueries queries,
    ThresholdProbe probe,
    QueryBudget budget,
    DataGaps gaps,
    Func<string, string> restrictToTenant
)
{
    /// <summary>A shorter absence can be a restart of the target.</summary>
    private static readonly TimeSpan MinAbsence = TimeSpan.FromMinutes(10);

    /// <summary>A longer range is expensive to query, and exceeds any practical scrape interval.</summary>
    private static readonly TimeSpan MaxCheckedRange = TimeSpan.FromHours(1);

    /// <summary>A series such as <c>requests{code="500"}</c> exists only from the first such event until the target restarts.</summary>
    private static readonly string[] OutcomeLabels = ["code", "status", "reason", "result", "outcome", "error", "exception", "level"];

    private readonly StepGrid _grid = StepGrid.Align(budget.Start, budget.End, probe.Step);
    private readonly Dictionary<Selector, Freshness> _freshnessBySelector = [];
    private readonly List<string> _warnings = [];
    private readonly List<string> _notes = [];

    private enum Freshness
    {
        Current,
        Intermittent,
        Stopped,
    }

    public async Task<RuleDiagnosis> DiagnoseAsync(
        string expression,
        ExpressionFacts facts,
        bool hasFired,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await CheckSelectorsAsync(facts, hasFired, cancellationToken);
            if (!hasFired)
            {
                await CheckRangesAsync(facts, cancellationToken);
            }

            if (_warnings.Count == 0 && facts.Selectors.All(selector => !selector.IsRequired || HasSeriesOrFallback(selector)))
            {
                await CheckResultsAsync(hasFired ? facts.Conditions : [expression, .. facts.Conditions], cancellationToken);
            }

            return new(_warnings, _notes);
        }
        catch (QueryException error)
        {
            return new(
                _warnings,
                [.. _notes, $"the check whether the rule can fire is incomplete, because {error.Message}"],
                error.Failure
            );
        }
    }

    private async Task CheckSelectorsAsync(ExpressionFacts facts, bool hasFired, CancellationToken cancellationToken)
    {
        var requiredSelectors = facts.Selectors.Where(selector =>
            selector.IsRequired && !SelectorCheck.AlertMetrics.Contains(selector.Metric)
        );
        foreach (var selector in requiredSelectors)
        {
            // SelectorCheck has already reported the selectors without any series.
            var metricCount = await queries.CountMetricsAsync(restrictToTenant(selector.Text), selector.Offset, cancellationToken);
            if (metricCount > 0)
            {
                _freshnessBySelector[selector] = await FindFreshnessAsync(selector, hasFired, cancellationToken);
            }
        }

        ReportStaleSelectors(hasFired);
    }

    private void ReportStaleSelectors(bool hasFired)
    {
        var currentSelectors = _freshnessBySelector.Keys.Where(selector => _freshnessBySelector[selector] == Freshness.Current).ToList();
        var staleSelectors = _freshnessBySelector.Keys.Except(currentSelectors);
        var staleSelectorsWithoutFallback = staleSelectors.Where(selector => !currentSelectors.Exists(selector.IsFallbackFor));
        foreach (var selector in staleSelectorsWithoutFallback)
        {
            if (_freshnessBySelector[selector] == Freshness.Stopped)
            {
                _warnings.Add($"{selector.Text} no longer has samples. Check that the metric is still scraped, and was not renamed");
            }
            else if (!hasFired)
            {
                _notes.Add($"{selector.Text} has samples only at times, and none at the end of the period");
            }
        }
    }

    private async Task<Freshness> FindFreshnessAsync(Selector selector, bool hasFired, CancellationToken cancellationToken)
    {
        var selectorPresence = await QueryPresenceOutsideGapsAsync(selector.Text, cancellationToken);
        var freshness = DecideFreshness(selectorPresence, selector.Window, hasFired);
        if (freshness == Freshness.Stopped && selector.Matchers.Any(MatchesOutcomeLabel) && selector.Metric is { } metric)
        {
            var metricPresence = await QueryPresenceOutsideGapsAsync(Selector.FormatMetricSelector(metric), cancellationToken);
            var hasWholeMetricStopped = DecideFreshness(metricPresence, selector.Window, hasFired) == Freshness.Stopped;
            return hasWholeMetricStopped ? Freshness.Stopped : Freshness.Intermittent;
        }

        return freshness;
    }

    private static bool MatchesOutcomeLabel(LabelMatcher matcher) =>
        OutcomeLabels.Any(label => matcher.Label.Contains(label, StringComparison.OrdinalIgnoreCase));

    /// <summary>Series have stopped if they used to exist most of the time, and have never been absent for nearly as long as now.</summary>
    private Freshness DecideFreshness(bool[] presence, TimeSpan window, bool hasFired)
    {
        var presentSteps = Enumerable.Range(0, presence.Length).Where(step => presence[step]).ToList();
        var finalAbsenceStart = presentSteps.Count == 0 ? 0 : presentSteps[^1] + 1;
        var finalAbsentStepCount = presence.Length - finalAbsenceStart;
        var finalAbsence = _grid.Step * (finalAbsentStepCount - 1);
        if (finalAbsence < MinAbsence + window)
        {
            return Freshness.Current;
        }

        var pauseStepCounts = presentSteps.Zip(presentSteps.Skip(1), (step, nextStep) => nextStep - step - 1);
        var isFarLongerThanAnyPause = finalAbsentStepCount > pauseStepCounts.DefaultIfEmpty().Max() * 2;
        var wasMostlyPresent = presentSteps.Count * 2 >= finalAbsenceStart;
        var wasSteady = presentSteps.Count == 0 ? !hasFired : wasMostlyPresent;
        return wasSteady && isFarLongerThanAnyPause ? Freshness.Stopped : Freshness.Intermittent;
    }

    private async Task CheckRangesAsync(ExpressionFacts facts, CancellationToken cancellationToken)
    {
        const double MinTwoSampleShare = 0.25;
        foreach (var (input, brackets, _) in facts.RateRanges.Where(range => range.Length <= MaxCheckedRange))
        {
            var inputPresence = await QueryPresenceOutsideGapsAsync(input, cancellationToken);
            var stepsWithSeriesCount = inputPresence.Count(isPresent => isPresent);
            if (_grid.Step * stepsWithSeriesCount < MinAbsence)
            {
                continue;
            }

            // Scrape jitter occasionally puts two samples into a range that is too short.
            var twoSamplePresence = await QueryPresenceOutsideGapsAsync($"count_over_time({input}{brackets}) > 1", cancellationToken);
            var stepsWithTwoSamplesCount = twoSamplePresence.Count(isPresent => isPresent);
            var rarelyHasTwoSamples = stepsWithTwoSamplesCount < stepsWithSeriesCount * MinTwoSampleShare;
            if (rarelyHasTwoSamples)
            {
                _warnings.Add(
                    $"the range of {input}{brackets} usually holds fewer than two samples, so no rate or change can be computed. "
                        + "Use at least four times the interval between samples"
                );
            }
        }
    }

    private bool HasSeriesOrFallback(Selector selector) =>
        _freshnessBySelector.Keys.Any(other => other == selector || other.IsFallbackFor(selector));

    private async Task CheckResultsAsync(IEnumerable<string> conditions, CancellationToken cancellationToken)
    {
        foreach (var condition in conditions.Where(ShouldHaveResults))
        {
            try
            {
                if (await probe.RunAsync(condition, restrictToTenant, cancellationToken) is { HasResults: false })
                {
                    _warnings.Add(
                        "a condition has no result at any threshold, although its selectors have series. "
                            + "Compare the labels in its joins and aggregations"
                    );
                    return;
                }
            }
            catch (QueryException error) when (error.Failure.IsCausedByRule)
            {
                // A join can need its thresholds, because they remove duplicates. Duplicates show that its labels match.
            }
        }
    }

    /// <summary>A join with a series that exists only at times may be meant as a filter, for which no match is normal.</summary>
    private bool ShouldHaveResults(string condition)
    {
        if (ExpressionAnalysis.Analyze(condition) is not { } facts || facts.Functions.Overlaps(["absent", "absent_over_time"]))
        {
            return false;
        }

        var mayBeFilter = facts.Functions.Contains("and") || !facts.LinkedLabels.IsEmpty;
        return mayBeFilter ? !_freshnessBySelector.ContainsValue(Freshness.Intermittent) : facts.CombinesSeries;
    }

    /// <summary>Returns whether the expression has a result, for each step at which the server has data.</summary>
    private async Task<bool[]> QueryPresenceOutsideGapsAsync(string expression, CancellationToken cancellationToken)
    {
        var isInGap = gaps.MarkAffectedSteps(_grid);
        var presence = await queries.FindPresenceAsync(restrictToTenant(expression), _grid, cancellationToken);
        return [.. presence.Where((_, step) => !isInGap[step])];
    }
}
