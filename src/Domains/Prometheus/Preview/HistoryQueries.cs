using System.Text.Json;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Reconcile.Preview;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Queries stored samples within a budget (https://prometheus.io/docs/prometheus/latest/querying/api/).</summary>
internal sealed class HistoryQueries(IQueryTransport transport, QueryBudget budget)
{
    /// <summary>Prometheus rejects a query with more steps.</summary>
    private const int MaxSteps = 11_000;
    private const int MinStepsToSplit = 1000;
    private const int MaxRanges = 2_000_000;

    /// <summary>Thanos must use complete, deduplicated raw data. Other servers ignore these parameters.</summary>
    private const string ThanosParameters = "partial_response=false&dedup=true&max_source_resolution=0";

    private readonly Dictionary<(string?, TimeSpan), int> _metricCounts = [];
    private readonly Dictionary<(string, StepGrid), int> _firstSteps = [];

    /// <returns>The series. A series appears once for each query that returned it.</returns>
    /// <exception cref="QueryException">The result is unknown.</exception>
    public async Task<List<RangeSeries>> QueryRangeAsync(
        string expression,
        StepGrid grid,
        StepRange range,
        CancellationToken cancellationToken
    )
    {
        var result = new List<RangeSeries>();
        var size = Math.Min(MaxSteps, range.End - range.Start);
        for (var start = range.Start; start < range.End; )
        {
            var end = Math.Min(start + size, range.End);
            var path =
                $"api/v1/query_range?query={Uri.EscapeDataString(expression)}&{FormatPeriod(grid[start], grid[end - 1])}"
                + $"&step={grid.Step.TotalSeconds}";
            try
            {
                var shards = await SendAsync(path, json => RangeResponse.Parse(json.Span, grid), cancellationToken);
                result.AddRange(shards.SelectMany((matrix, shard) => matrix.Select(series => series with { Shard = shard })));
                start = end;
            }
            catch (QueryException error)
                when (size >= MinStepsToSplit
                    && error.Failure.Kind is ReplayFailureKind.EvaluationError or ReplayFailureKind.ResponseTooLarge
                )
            {
                // Prometheus reports its sample limit as an evaluation error.
                size /= 4;
            }

            if (result.Count > RangeResponse.MaxSeries || result.Sum(series => series.Ranges.Count) > MaxRanges)
            {
                throw QueryException.CreateTooLarge();
            }
        }

        return result;
    }

    /// <summary>Counts the metrics that have a matching series in the period. This request reads only the index.</summary>
    /// <exception cref="QueryException">The result is unknown.</exception>
    public async Task<int> CountMetricsAsync(string? selector, TimeSpan offset, CancellationToken cancellationToken)
    {
        if (!_metricCounts.TryGetValue((selector, offset), out var count))
        {
            var match = selector is null ? "" : $"&match%5B%5D={Uri.EscapeDataString(selector)}";
            var path = $"api/v1/label/__name__/values?{FormatPeriod(budget.Start - offset, budget.End - offset)}{match}";
            count = (await SendAsync(path, CountValues, cancellationToken)).Max();
            _metricCounts[(selector, offset)] = count;
        }

        return count;
    }

    /// <summary>Returns the first step at which the selector has a sample, or the number of steps if it has none.</summary>
    /// <exception cref="QueryException">The result is unknown.</exception>
    public async Task<int> FindFirstStepAsync(string selector, StepGrid grid, CancellationToken cancellationToken)
    {
        if (!_firstSteps.TryGetValue((selector, grid), out var step))
        {
            var matrix = await QueryRangeAsync($"count({selector})", grid, new(0, grid.Count), cancellationToken);
            step = matrix.SelectMany(series => series.Ranges, (_, range) => range.Start).DefaultIfEmpty(grid.Count).Min();
            _firstSteps[(selector, grid)] = step;
        }

        return step;
    }

    private static int CountValues(ReadOnlyMemory<byte> json) =>
        JsonElement.Parse(json.Span).GetProperty("data") is { ValueKind: JsonValueKind.Array } values ? values.GetArrayLength() : 0;

    private static string FormatPeriod(DateTimeOffset start, DateTimeOffset end) =>
        $"start={start.ToUnixTimeMilliseconds() / 1000m}&end={end.ToUnixTimeMilliseconds() / 1000m}";

    private Task<T[]> SendAsync<T>(string path, Func<ReadOnlyMemory<byte>, T> parse, CancellationToken cancellationToken) =>
        budget.Refusal is { } refusal
            ? throw new QueryException(ReplayFailureKind.NotReplayed, refusal)
            : budget.RunQueryAsync(timeout =>
                transport.QueryAsync(
                    $"{path}&{ThanosParameters}&timeout={Math.Ceiling(timeout.TotalMilliseconds)}ms",
                    parse,
                    timeout,
                    cancellationToken
                )
            );
}
