using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Preview;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Searches for reasons why a rule cannot fire although its selectors have series. Use one instance for each rule.</summary>
/// <param name="restrict">Restricts an expression to the series that the rule may read.</param>
internal sealed class IneffectiveRuleCheck(HistoryQueries queries, QueryBudget budget, DataGaps gaps, Func<string, string> restrict)
{
    /// <summary>For a week, the probes are five minutes apart, which is how long a query finds a sample.</summary>
    private const int MaxProbes = 2016;

    /// <summary>A shorter absence can be a restart of the target.</summary>
    private static readonly TimeSpan MinAbsence = TimeSpan.FromMinutes(10);

    /// <summary>A longer range is expensive to query, and exceeds any practical scrape interval.</summary>
    private static readonly TimeSpan MaxCheckedRange = TimeSpan.FromHours(1);

    /// <summary>A series such as <c>requests{code="500"}</c> exists only from the first such event until the target restarts.</summary>
    private static readonly string[] OutcomeLabels = ["code", "status", "reason", "result", "outcome", "error", "exception", "level"];

    private readonly StepGrid _grid = StepGrid.Align(
        budget.Start,
        budget.End,
        TimeSpan.FromMinutes(Math.Ceiling((budget.End - budget.Start).TotalMinutes / MaxProbes))
    );
    private readonly List<string> _warnings = [];
    private readonly List<string> _notes = [];

    private enum Freshness
    {
        Current,
        Intermittent,
        Stopped,
    }

    public async Task<RuleDiagnosis> RunAsync(ExpressionFacts facts, bool hasFired, CancellationToken cancellationToken)
    {
        try
        {
            await CheckSelectorsAsync(facts, hasFired, cancellationToken);
            if (!hasFired)
            {
                await CheckRangesAsync(facts, cancellationToken);
                await CheckJoinsAsync(facts, cancellationToken);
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
        var results = new Dictionary<Selector, Freshness>();
        foreach (
            var selector in facts.Selectors.Where(selector => selector.IsRequired && !SelectorCheck.AlertMetrics.Contains(selector.Metric))
        )
        {
            // SelectorCheck has already reported the selectors without any series.
            if (await queries.CountMetricsAsync(restrict(selector.Text), selector.Offset, cancellationToken) > 0)
            {
                results[selector] = await FindFreshnessAsync(selector, hasFired, cancellationToken);
            }
        }

        var current = results.Keys.Where(selector => results[selector] == Freshness.Current).ToList();
        foreach (var selector in results.Keys.Except(current).Where(selector => !current.Exists(selector.IsFallbackFor)))
        {
            if (results[selector] == Freshness.Stopped)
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
        var freshness = DecideFreshness(await ProbeAsync(selector.Text, cancellationToken), selector.Window, hasFired);
        var selectsOutcome = selector.Matchers.Any(matcher =>
            OutcomeLabels.Any(label => matcher.Label.Contains(label, StringComparison.OrdinalIgnoreCase))
        );
        if (freshness == Freshness.Stopped && selectsOutcome && selector.Metric is { } metric)
        {
            var presence = await ProbeAsync(Selector.SelectMetric(metric), cancellationToken);
            return DecideFreshness(presence, selector.Window, hasFired) == Freshness.Stopped ? Freshness.Stopped : Freshness.Intermittent;
        }

        return freshness;
    }

    /// <summary>Series have stopped if they used to exist most of the time, and have never been absent for nearly as long as now.</summary>
    private Freshness DecideFreshness(bool[] presence, TimeSpan window, bool hasFired)
    {
        var steps = Enumerable.Range(0, presence.Length).Where(step => presence[step]).ToList();
        var end = steps.LastOrDefault(-1) + 1;
        var absentSteps = presence.Length - end;
        if (_grid.Step * (absentSteps - 1) < MinAbsence + window)
        {
            return Freshness.Current;
        }

        var maxPause = steps.Zip(steps.Skip(1), (step, next) => next - step - 1).DefaultIfEmpty().Max();
        var wasSteady = steps.Count == 0 ? !hasFired : steps.Count * 2 >= end;
        return wasSteady && absentSteps > maxPause * 2 ? Freshness.Stopped : Freshness.Intermittent;
    }

    private async Task CheckRangesAsync(ExpressionFacts facts, CancellationToken cancellationToken)
    {
        foreach (var (input, brackets, _) in facts.RateRanges.Where(range => range.Length <= MaxCheckedRange))
        {
            var withSeries = (await ProbeAsync(input, cancellationToken)).Count(isPresent => isPresent);
            if (_grid.Step * withSeries < MinAbsence)
            {
                continue;
            }

            // Scrape jitter occasionally puts two samples into a range that is too short.
            var withTwoSamples = (await ProbeAsync($"count_over_time({input}{brackets}) > 1", cancellationToken)).Count(isPresent =>
                isPresent
            );
            if (withTwoSamples * 4 < withSeries)
            {
                _warnings.Add(
                    $"the range of {input}{brackets} usually holds fewer than two samples, so no rate or change can be computed. "
                        + "Use at least four times the interval between samples"
                );
            }
        }
    }

    private async Task CheckJoinsAsync(ExpressionFacts facts, CancellationToken cancellationToken)
    {
        foreach (var join in facts.Joins.Where(join => join.IsCheckable))
        {
            if (!(await queries.FindPresenceAsync(restrict(join.MatchQuery), _grid, cancellationToken)).Contains(true))
            {
                await ReportUnmatchedAsync(join, cancellationToken);
            }
        }
    }

    private async Task ReportUnmatchedAsync(VectorJoin join, CancellationToken cancellationToken)
    {
        var left = await ProbeAsync(VectorJoin.RemoveThresholds(join.Left), cancellationToken);
        var right = await ProbeAsync(VectorJoin.RemoveThresholds(join.Right), cancellationToken);
        var overlap = left.Zip(right, (hasLeft, hasRight) => hasLeft && hasRight).SkipWhile(hasBoth => !hasBoth).ToList();
        if (overlap.Count == 0)
        {
            return;
        }

        var operation = $"{join.Operation} {string.Concat(join.Matching.AsEnumerable())}".TrimEnd();
        var finding = $"the two sides of \"{operation}\" never have matching labels";
        var isOccasional = overlap.Count(hasBoth => hasBoth) * 2 < overlap.Count;
        if (join.MayBeFilter && isOccasional)
        {
            _notes.Add($"{finding}, but they only occasionally have series at the same time");
        }
        else
        {
            _warnings.Add($"{finding}, so the join has no result. Compare their labels, and set on() or ignoring()");
        }
    }

    /// <summary>Returns whether the expression has a result, for each step at which the server has data.</summary>
    private async Task<bool[]> ProbeAsync(string expression, CancellationToken cancellationToken)
    {
        var isInGap = gaps.MarkAffectedSteps(_grid);
        var presence = await queries.FindPresenceAsync(restrict(expression), _grid, cancellationToken);
        return [.. presence.Where((_, step) => !isInGap[step])];
    }
}
