namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Replays alerting rules on the stored samples of a Prometheus, Thanos or Mimir. Use one instance for each preview.</summary>
/// <param name="restrictToTenant">
/// Restricts an expression to the series that a rule may read, or throws <see cref="QueryException"/>.
/// </param>
internal sealed class RuleReplayer(IQueryTransport transport, Func<AlertRule, string, string> restrictToTenant) : IRuleReplayer
{
    private const int MaxEvaluations = 1_000_000;
    private const int TimelineLength = 28;

    private static readonly TimeSpan MaxWarmUp = TimeSpan.FromDays(365);
    private static readonly TimeSpan DefaultGapSearchMargin = TimeSpan.FromHours(1);

    private readonly Dictionary<DateTimeOffset, DataGaps> _gapsByStart = [];
    private HistoryQueries? _queries;
    private ThresholdProbe? _probe;

    /// <summary>Both versions of a rule often have the same expression.</summary>
    private QueryResult? _lastResult;

    public async Task<RuleHistory> ReplayAsync(
        AlertRule rule,
        AlertRuleSet ruleSet,
        QueryBudget budget,
        CancellationToken cancellationToken
    )
    {
        _queries ??= new(transport, budget);
        try
        {
            return await ReplayWholePeriodOrItsEndAsync(_queries, rule, ruleSet, budget, cancellationToken);
        }
        catch (QueryException error) when (error.Failure.IsCausedByRule && ruleSet.EditedRecordings.Any(rule.Reads))
        {
            // A long range over a substituted expression can exceed limits that the real rules stay within.
            return RuleHistory.CreateUnknown("the server cannot evaluate the rule together with its changed recording rules");
        }
        catch (QueryException error)
        {
            return DescribeFailure(error.Failure);
        }
    }

    public async Task<ResultProbe> ProbeWithoutThresholdsAsync(
        AlertRule rule,
        AlertRuleSet ruleSet,
        QueryBudget budget,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var expression = new RecordingSubstitution(ruleSet, restrictToTenant).Apply(rule);
            var result = await GetProbe(budget).RunAsync(expression, query => restrictToTenant(rule, query), cancellationToken);
            return result with { MayAwaitEvent = ThresholdProbe.MayAwaitEvent(rule.Expression) };
        }
        catch (QueryException error)
        {
            return new(HasResults: null, error.Failure);
        }
    }

    public async Task<RuleDiagnosis> DiagnoseAsync(AlertRule rule, bool hasFired, QueryBudget budget, CancellationToken cancellationToken)
    {
        if (_queries is null || ExpressionAnalysis.Analyze(rule.Expression) is not { } facts)
        {
            throw new InvalidOperationException("Only a replayed rule can be diagnosed");
        }

        var gaps = await QueryOrReuseGapsAsync(_queries, budget.Start - DefaultGapSearchMargin, budget.End, cancellationToken);
        var check = new IneffectiveRuleCheck(_queries, GetProbe(budget), budget, gaps, expression => restrictToTenant(rule, expression));
        return await check.DiagnoseAsync(rule.Expression, facts, hasFired, cancellationToken);
    }

    private ThresholdProbe GetProbe(QueryBudget budget) => _probe ??= new(_queries ??= new(transport, budget), budget);

    private static RuleHistory DescribeFailure(ReplayFailure failure) =>
        new() { Failure = failure, Warnings = failure.IsCausedByRule ? ["the server cannot evaluate the rule"] : [] };

    /// <summary>One failed step fails a whole range query, whereas the real rule loses only that evaluation and can fire now.</summary>
    private async Task<RuleHistory> ReplayWholePeriodOrItsEndAsync(
        HistoryQueries queries,
        AlertRule rule,
        AlertRuleSet ruleSet,
        QueryBudget budget,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await QueryAndReplayAsync(queries, rule, ruleSet, budget, cancellationToken);
        }
        catch (QueryException error)
            when (error.Failure.Kind == ReplayFailureKind.EvaluationError && !ruleSet.EditedRecordings.Any(rule.Reads))
        {
            var (interval, offset, pendingTime, _, _) = rule.Evaluation;
            var grid = StepGrid.Align(budget.End - offset - pendingTime - (interval * 2), budget.End - offset, interval);
            var matrix = await QueryOrReuseMatrixAsync(queries, restrictToTenant(rule, rule.Expression), grid, cancellationToken);
            var replay = new AlertReplay(rule, ruleSet.ExternalLabels, grid, 0);
            foreach (var shardSeries in matrix.GroupBy(series => series.Shard))
            {
                replay.ReplayShard(shardSeries, new bool[grid.Count]);
            }

            return DescribeFailure(error.Failure) with
            {
                FiringNow = replay.FiringAlerts,
            };
        }
    }

    private async Task<RuleHistory> QueryAndReplayAsync(
        HistoryQueries queries,
        AlertRule rule,
        AlertRuleSet ruleSet,
        QueryBudget budget,
        CancellationToken cancellationToken
    )
    {
        // Whole hours let similar rules share their queries.
        var (interval, offset, pendingTime, keepFiringTime, _) = rule.Evaluation;
        var warmUp = TimeSpan.FromHours(Math.Ceiling((offset + pendingTime + keepFiringTime + interval).TotalHours));
        var grid = StepGrid.Align(budget.Start - warmUp, budget.End - offset, interval);
        var expression = new RecordingSubstitution(ruleSet, restrictToTenant).Apply(rule);
        if (expression.Length > RecordingSubstitution.MaxLength || grid.Count > MaxEvaluations || warmUp > MaxWarmUp)
        {
            return RuleHistory.CreateUnknown("the expression is too long, or the rule needs too many evaluations");
        }

        var matrix = await QueryOrReuseMatrixAsync(queries, restrictToTenant(rule, expression), grid, cancellationToken);
        if (ExpressionAnalysis.Analyze(expression) is not { } facts)
        {
            return RuleHistory.CreateUnknown("the preview cannot analyze the expression");
        }

        if (facts.UsesQueryRange)
        {
            return RuleHistory.CreateUnknown("start(), end(), step() and range() have other values in a range query");
        }

        var gapSearchMargin = facts.MayFireWithoutData ? warmUp : DefaultGapSearchMargin;
        var gaps = await QueryOrReuseGapsAsync(queries, budget.Start - gapSearchMargin, budget.End, cancellationToken);
        var replay = new AlertReplay(rule, ruleSet.ExternalLabels, grid, grid.FindStepAfter(budget.Start - offset));
        var isIgnoredByStep = facts.MayFireWithoutData ? gaps.MarkAffectedSteps(grid) : new bool[grid.Count];
        foreach (var shardSeries in matrix.GroupBy(series => series.Shard))
        {
            replay.ReplayShard(shardSeries, isIgnoredByStep);
        }

        var firings = SummarizeFirings(replay, grid with { Start = grid.Start + offset }, gaps, budget);
        var failure = FindMissingHistoryFailure(rule, facts, replay, gaps, firings.Covered);
        var history = new RuleHistory
        {
            Firings = failure is null ? firings : null,
            Failure = failure,
            Alerts = [.. replay.FiredAlerts],
            FiringNow = replay.FiringAlerts,
            EvaluationProblem = ListEvaluationProblems(replay).FirstOrDefault(),
            LastSeriesCount = matrix.Count(series => series.Ranges.Exists(range => range.End == grid.Count)),
            Warnings = [.. ListWarnings(rule, replay), .. ListEvaluationProblems(replay)],
            Notes = [.. ListNotes(facts, replay, gaps)],
        };
        var check = new SelectorCheck(queries, budget, gaps, selector => restrictToTenant(rule, selector));
        return await check.AddSelectorFindingsAsync(history, facts, rule, ruleSet, cancellationToken);
    }

    private async Task<List<RangeSeries>> QueryOrReuseMatrixAsync(
        HistoryQueries queries,
        string expression,
        StepGrid grid,
        CancellationToken cancellationToken
    )
    {
        if (_lastResult is { } lastResult && lastResult.Expression == expression && lastResult.Grid == grid)
        {
            return lastResult.Matrix;
        }

        var matrix = await queries.EvaluateRuleAsync(expression, grid, new StepRange(0, grid.Count), cancellationToken);
        _lastResult = new(expression, grid, matrix);
        return matrix;
    }

    private async Task<DataGaps> QueryOrReuseGapsAsync(
        HistoryQueries queries,
        DateTimeOffset start,
        DateTimeOffset end,
        CancellationToken cancellationToken
    )
    {
        if (!_gapsByStart.TryGetValue(start, out var gaps))
        {
            gaps = await DataGaps.FindAsync(queries, start, end, cancellationToken);
            _gapsByStart[start] = gaps;
        }

        return gaps;
    }

    private static ReplayFailure? FindMissingHistoryFailure(
        AlertRule rule,
        ExpressionFacts facts,
        AlertReplay replay,
        DataGaps gaps,
        TimeSpan timeWithData
    )
    {
        if (gaps.Failure is { } failure && facts.MayFireWithoutData)
        {
            return failure with { Reason = $"the search for gaps in the data failed: {failure.Reason}" };
        }

        var gapsPreventFiring = gaps.Periods.Count > 0 && timeWithData <= rule.Evaluation.For;
        var hasTooLittleData = timeWithData < rule.Evaluation.Interval || gapsPreventFiring;
        return hasTooLittleData && replay.FiredAlerts.Count == 0
            ? new(ReplayFailureKind.NotReplayed, "the server has too little data in this period")
            : null;
    }

    private static FiringSummary SummarizeFirings(AlertReplay replay, StepGrid evaluations, DataGaps gaps, QueryBudget budget)
    {
        var bucketWidth = (budget.End - budget.Start) / TimelineLength;
        var peaksByBucket = new List<int?>();
        for (var bucket = 0; bucket < TimelineLength; bucket++)
        {
            var bucketStart = budget.Start + (bucketWidth * bucket);
            var bucketEnd = bucketStart + bucketWidth;

            // The last evaluation before a bucket still applies at its start.
            var firstStep = evaluations.FindStepAfter(bucketStart) - 1;
            var peakAlertCount = replay.FiringAlertsByStep.AsSpan()[firstStep..evaluations.FindStepAfter(bucketEnd)].Max();
            var hasData = peakAlertCount > 0 || gaps.MeasureTimeWithData(bucketStart, bucketEnd) > TimeSpan.Zero;
            peaksByBucket.Add(hasData ? peakAlertCount : null);
        }

        var totalFiringTime = evaluations.Step * replay.FiringAlertsByStep.Sum(count => (long)count);
        var timeWithData = gaps.MeasureTimeWithData(budget.Start, budget.End);
        return new(replay.FiringCount, replay.AlreadyFiringCount, totalFiringTime, [.. peaksByBucket], timeWithData);
    }

    private static IEnumerable<string> ListWarnings(AlertRule rule, AlertReplay replay)
    {
        foreach (var (name, _) in rule.LabelTemplates.Where(label => LabelTemplate.UsesValue(label.Value)))
        {
            yield return $"the label {name} uses $value, so each new value starts a new alert and the count differs. Use an annotation";
        }

        if (replay.AlreadyFiringCount > 0 && replay.FiringCount == 0 && replay.FiringAlertsByStep[^1] > 0)
        {
            yield return "the rule fires during the whole period";
        }
    }

    private static IEnumerable<string> ListEvaluationProblems(AlertReplay replay)
    {
        if (replay.HasDuplicates)
        {
            yield return "some evaluations fail, because the rule's labels make several series duplicates. Aggregate the series";
        }

        if (replay.ExceedsLimit)
        {
            yield return "some evaluations exceed the group's limit, which clears all alerts of the rule. Raise the limit";
        }
    }

    private IEnumerable<string> ListNotes(ExpressionFacts facts, AlertReplay replay, DataGaps gaps)
    {
        if (gaps.Failure is not null)
        {
            yield return "the server may lack data for a part of the period, because the search for gaps failed";
        }

        if (replay.HasIgnoredResults)
        {
            yield return "the count excludes the times for which the server has no data at all";
        }

        if (facts.Metrics.Intersect(SelectorCheck.AlertMetrics).Any())
        {
            yield return "the count uses the alerts that really fired, not the alerts of the changed rules";
        }

        if (transport.Shards > 1)
        {
            yield return $"the counts are sums over {transport.Shards} shards, which evaluate rules separately";
        }
    }

    private sealed record QueryResult(string Expression, StepGrid Grid, List<RangeSeries> Matrix);
}
