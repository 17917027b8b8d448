using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Checks that the selectors of a rule have a history, and withdraws a count that has no basis without it.</summary>
/// <param name="restrictToTenant">Restricts a selector to the series that the rule may read.</param>
internal sealed class SelectorCheck(HistoryQueries queries, QueryBudget budget, DataGaps gaps, Func<string, string> restrictToTenant)
{
    private const int AgeProbes = 100;

    /// <summary>These metrics have series only while an alert is pending or firing.</summary>
    public static readonly string[] AlertMetrics = ["ALERTS", "ALERTS_FOR_STATE"];

    public async Task<RuleHistory> AddSelectorFindingsAsync(
        RuleHistory history,
        ExpressionFacts facts,
        AlertRule rule,
        AlertRuleSet ruleSet,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var selectors = facts.Selectors.Where(selector => !AlertMetrics.Contains(selector.Metric)).ToList();
            var selectorsWithSeries = await ListSelectorsWithSeriesAsync(selectors, cancellationToken);
            foreach (var emptySelector in selectors.Except(selectorsWithSeries))
            {
                var mayBeEmpty = emptySelector.Role == SelectorRole.Optional || selectorsWithSeries.Exists(emptySelector.IsFallbackFor);
                history = mayBeEmpty
                    ? WithNote(history, $"the optional selector {emptySelector.Text} has no series")
                    : await AddEmptySelectorFindingsAsync(history, emptySelector, ruleSet, cancellationToken);
            }

            foreach (var selector in selectorsWithSeries)
            {
                history = await AddYoungMetricFindingAsync(history, selector, rule, cancellationToken);
            }

            return history;
        }
        catch (QueryException error)
        {
            return history.Alerts.IsEmpty
                ? DiscardFirings(history, error.Message, error.Failure.Kind)
                : WithNote(history, $"the selectors were not checked, because {error.Message}");
        }
    }

    private async Task<List<Selector>> ListSelectorsWithSeriesAsync(List<Selector> selectors, CancellationToken cancellationToken)
    {
        var selectorsWithSeries = new List<Selector>();
        foreach (var selector in selectors)
        {
            if (await HasSeriesAsync(selector.Text, selector.Offset, cancellationToken))
            {
                selectorsWithSeries.Add(selector);
            }
        }

        return selectorsWithSeries;
    }

    private static RuleHistory WithNote(RuleHistory history, string note) => history with { Notes = history.Notes.Add(note) };

    private async Task<RuleHistory> AddEmptySelectorFindingsAsync(
        RuleHistory history,
        Selector selector,
        AlertRuleSet ruleSet,
        CancellationToken cancellationToken
    )
    {
        var offsetSuffix = selector.Offset == TimeSpan.Zero ? "" : $" offset {Duration.Format(selector.Offset)}";
        var metric = selector.Metric;
        var hasOtherSeries =
            metric is not null
            && selector.Text != metric
            && await HasSeriesAsync(Selector.FormatMetricSelector(metric), selector.Offset, cancellationToken);
        var fix = hasOtherSeries ? "The metric exists, so check the labels" : "Check the spelling, and that the metric is scraped";
        var finding = $"no series match {selector.Text}{offsetSuffix}";
        history = history with { EmptySelectors = history.EmptySelectors.Add(selector.Text) };
        history = ruleSet.ExpectsNewSeries
            ? WithNote(history, $"{finding} yet, but this change can add them")
            : history with
            {
                Warnings = [.. history.Warnings.Union([$"{finding}. {fix}"])],
            };
        if (metric is null || hasOtherSeries)
        {
            return history;
        }

        if (selector.IsRequired)
        {
            history = history with { MissingMetrics = [.. history.MissingMetrics.Union([metric])] };
        }

        var isRecorded = ruleSet.Recordings.Any(recording => recording.Metric == metric);
        var preventsFiring = selector.IsRequired && history.Alerts.IsEmpty;
        return isRecorded || preventsFiring ? DiscardFirings(history, $"the server has no history of {metric}") : history;
    }

    /// <summary>A new rule often follows a new exporter, whose metrics are younger than the server's other data.</summary>
    private async Task<RuleHistory> AddYoungMetricFindingAsync(
        RuleHistory history,
        Selector selector,
        AlertRule rule,
        CancellationToken cancellationToken
    )
    {
        if (selector is not { IsRequired: true, FallbackGroup: null, Metric: { } metric })
        {
            return history;
        }

        var step = TimeSpan.FromMinutes(Math.Ceiling((budget.End - budget.Start).TotalMinutes / AgeProbes));
        var grid = StepGrid.Align(budget.Start - selector.Offset, budget.End - selector.Offset, step);
        var presence = await queries.FindPresenceAsync(restrictToTenant(Selector.FormatMetricSelector(metric)), grid, cancellationToken);
        var firstPresentStep = presence.TakeWhile(isPresent => !isPresent).Count();
        var evaluationGrid = grid with { Start = grid.Start + selector.Offset };
        var gapsExplainLateStart = gaps.MarkAffectedSteps(evaluationGrid).Take(firstPresentStep).All(isInGap => isInGap);
        if (gapsExplainLateStart)
        {
            return history;
        }

        var isTooYoungToFire = history.Alerts.IsEmpty && budget.End - evaluationGrid[firstPresentStep] <= rule.Evaluation.For;
        return isTooYoungToFire
            ? DiscardFirings(history, $"the server has too little history of {metric}")
            : WithNote(history, $"{metric} has no samples in the first part of the period");
    }

    private async Task<bool> HasSeriesAsync(string selector, TimeSpan offset, CancellationToken cancellationToken) =>
        await queries.CountMetricsAsync(restrictToTenant(selector), offset, cancellationToken) > 0;

    private static RuleHistory DiscardFirings(RuleHistory history, string reason, ReplayFailureKind kind = ReplayFailureKind.NotReplayed)
    {
        var newFailure = new ReplayFailure(kind, reason);
        var overridesEarlierFailure = kind == ReplayFailureKind.ServerError;
        var failure = overridesEarlierFailure ? newFailure : history.Failure ?? newFailure;
        return history with { Firings = null, Alerts = [], Failure = failure };
    }
}
