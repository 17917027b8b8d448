namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>The periods in which a server has no sample at all, because of its retention or an outage.</summary>
/// <param name="Failure">The reason why the gaps are unknown, or null.</param>
internal sealed record DataGaps(IReadOnlyList<(DateTimeOffset Start, DateTimeOffset End)> Periods, ReplayFailure? Failure = null)
{
    private const int MaxQueriesPerWitness = 5;
    private const string AllSeries = """{__name__=~".+"}""";

    /// <summary>Reading all series is safe only on a tiny server, such as one with backfilled data.</summary>
    private const int MaxMetricsToScan = 50;
    private static readonly TimeSpan Step = TimeSpan.FromMinutes(1);

    /// <summary>By default, a query still finds a sample for five minutes, so an outage starts before it becomes visible.</summary>
    private static readonly TimeSpan Lookback = TimeSpan.FromMinutes(5);

    /// <summary>Series that prove that the server was running, cheapest first. Each is queried only for the remaining gaps.</summary>
    private static readonly string[] WitnessSelectors = ["prometheus_build_info", "up", AllSeries];

    public static async Task<DataGaps> FindAsync(
        HistoryQueries queries,
        DateTimeOffset start,
        DateTimeOffset end,
        CancellationToken cancellationToken
    )
    {
        // The last step is after the end, so that it sees the first samples of a server that has just started.
        var grid = StepGrid.Align(start, end + Step, Step);
        var hasData = new bool[grid.Count];
        try
        {
            foreach (var witnessSelector in WitnessSelectors)
            {
                await MarkStepsWithDataAsync(queries, witnessSelector, grid, hasData, cancellationToken);
            }
        }
        catch (QueryException error)
        {
            return new([], error.Failure);
        }

        if (!hasData.Contains(true))
        {
            return new([], new(ReplayFailureKind.NotReplayed, "the server has no samples of the metric up in this period"));
        }

        return new(ListGaps(hasData).ConvertAll(gap => (grid[gap.Start - 1], grid[gap.End])));
    }

    public TimeSpan MeasureTimeWithData(DateTimeOffset start, DateTimeOffset end)
    {
        var gapTicks = 0L;
        foreach (var gap in Periods)
        {
            var overlapStart = Math.Max(gap.Start.UtcTicks, start.UtcTicks);
            var overlapEnd = Math.Min(gap.End.UtcTicks, end.UtcTicks);
            gapTicks += Math.Max(0, overlapEnd - overlapStart);
        }

        return end - start - TimeSpan.FromTicks(gapTicks);
    }

    /// <summary>Returns true for each step at which a series may be absent only because of a gap.</summary>
    public bool[] MarkAffectedSteps(StepGrid grid)
    {
        var isAffected = new bool[grid.Count];
        foreach (var (start, end) in Periods)
        {
            isAffected.AsSpan(grid.FindStepAfter(start - Lookback)..grid.FindStepAfter(end + Step)).Fill(true);
        }

        return isAffected;
    }

    /// <summary>Queries the selector for the remaining gaps, and marks the steps at which it has series.</summary>
    private static async Task MarkStepsWithDataAsync(
        HistoryQueries queries,
        string selector,
        StepGrid grid,
        bool[] hasData,
        CancellationToken cancellationToken
    )
    {
        var gaps = ListGaps(hasData);
        if (gaps.Count == 0)
        {
            return;
        }

        if (selector == AllSeries)
        {
            var metricCount = await queries.CountMetricsAsync(selector: null, TimeSpan.Zero, cancellationToken);
            if (metricCount > MaxMetricsToScan)
            {
                return;
            }
        }

        var rangeOfAllGaps = new StepRange(gaps[0].Start, gaps[^1].End);
        var queryRanges = gaps.Count > MaxQueriesPerWitness ? [rangeOfAllGaps] : gaps;
        foreach (var queryRange in queryRanges)
        {
            var matrix = await queries.QueryRangeAsync($"count({selector})", grid, queryRange, cancellationToken);
            foreach (var rangeWithData in matrix.SelectMany(series => series.Ranges))
            {
                hasData.AsSpan(rangeWithData.Start..rangeWithData.End).Fill(true);
            }
        }
    }

    private static List<StepRange> ListGaps(bool[] hasData)
    {
        var gaps = new List<StepRange>();
        var gapStart = Array.IndexOf(hasData, false);
        while (gapStart >= 0)
        {
            var nextStepWithData = Array.IndexOf(hasData, true, gapStart);
            var gapEnd = nextStepWithData < 0 ? hasData.Length : nextStepWithData;
            gaps.Add(new(gapStart, gapEnd));
            gapStart = Array.IndexOf(hasData, false, gapEnd);
        }

        return gaps;
    }
}
