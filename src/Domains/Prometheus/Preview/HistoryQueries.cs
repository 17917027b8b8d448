using System.Text.Json;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Queries stored samples within a budget (https://prometheus.io/docs/prometheus/latest/querying/api/).</summary>
internal sealed class HistoryQueries(IQueryTransport transport, QueryBudget budget)
{
    /// <summary>Prometheus rejects a query with more steps.</summary>
    private const int MaxSteps = 11_000;
    private const int MinStepsToSplit = 1000;
    private const int HealthProbes = 10;
    private const int MaxRanges = 2_000_000;

    /// <summary>Thanos must use complete, deduplicated raw data. Other servers ignore these parameters.</summary>
    private const string ThanosParameters = "partial_response=false&dedup=true&max_source_resolution=0";

    private readonly Dictionary<(string?, TimeSpan), int> _metricCounts = [];
    private readonly Dictionary<(string, StepGrid), bool[]> _presenceByQuery = [];

    /// <summary>Runs one of the preview's own queries, whose failure is never the fault of a rule.</summary>
    /// <inheritdoc cref="EvaluateRuleAsync"/>
    public async Task<List<RangeSeries>> QueryRangeAsync(
        string expression,
        StepGrid grid,
        StepRange range,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await EvaluateRuleAsync(expression, grid, range, cancellationToken);
        }
        catch (QueryException error) when (error.Failure.IsCausedByRule)
        {
            throw new QueryException(ReplayFailureKind.NotReplayed, "the server rejected an additional query of the preview");
        }
    }

    /// <returns>The series. A series appears once for each query that returned it.</returns>
    /// <exception cref="QueryException">The result is unknown.</exception>
    public async Task<List<RangeSeries>> EvaluateRuleAsync(
        string expression,
        StepGrid grid,
        StepRange range,
        CancellationToken cancellationToken
    )
    {
        const int SplitFactor = 4;
        var collectedSeries = new List<RangeSeries>();
        var stepsPerQuery = Math.Min(MaxSteps, range.End - range.Start);
        int? retriedStart = null;
        var start = range.Start;
        while (start < range.End)
        {
            var end = Math.Min(start + stepsPerQuery, range.End);
            var path = FormatRangeQuery(expression, grid[start], grid[end - 1], grid.Step);
            try
            {
                var matricesByShard = await SendAsync(path, json => RangeResponse.Parse(json.Span, grid), cancellationToken);
                collectedSeries.AddRange(matricesByShard.SelectMany(TagWithShard));
                start = end;
            }
            catch (QueryException error) when (stepsPerQuery >= MinStepsToSplit && MayExceedSizeLimit(error.Failure))
            {
                stepsPerQuery /= SplitFactor;
            }
            catch (QueryException error) when (error.Failure.Kind == ReplayFailureKind.EvaluationError && retriedStart != start)
            {
                // Thanos reports an outage as an evaluation error. The query is repeated, because the outage may end before the check.
                await EnsureServerIsHealthyAsync(grid[start], grid[end - 1], cancellationToken);
                retriedStart = start;
            }

            if (collectedSeries.Count > RangeResponse.MaxSeries || collectedSeries.Sum(series => series.Ranges.Count) > MaxRanges)
            {
                throw QueryException.CreateTooLarge();
            }
        }

        return collectedSeries;
    }

    /// <summary>Counts the metrics that have a matching series in the period. This request reads only the index.</summary>
    /// <exception cref="QueryException">The result is unknown.</exception>
    public async Task<int> CountMetricsAsync(string? selector, TimeSpan offset, CancellationToken cancellationToken)
    {
        if (_metricCounts.TryGetValue((selector, offset), out var cachedCount))
        {
            return cachedCount;
        }

        var matchParameter = selector is null ? "" : $"&match%5B%5D={Uri.EscapeDataString(selector)}";
        var path = $"api/v1/label/__name__/values?{FormatPeriod(budget.Start - offset, budget.End - offset)}{matchParameter}";
        var countsByShard = await SendTrivialQueryAsync(path, CountValues, cancellationToken);
        var metricCount = countsByShard.Max();
        _metricCounts[(selector, offset)] = metricCount;
        return metricCount;
    }

    /// <summary>Returns true for each step at which the expression has a result.</summary>
    /// <exception cref="QueryException">The result is unknown.</exception>
    public async Task<bool[]> FindPresenceAsync(string expression, StepGrid grid, CancellationToken cancellationToken)
    {
        if (!_presenceByQuery.TryGetValue((expression, grid), out var isPresent))
        {
            var matrix = await QueryRangeAsync($"count({expression})", grid, new(0, grid.Count), cancellationToken);
            isPresent = new bool[grid.Count];
            foreach (var range in matrix.SelectMany(series => series.Ranges))
            {
                isPresent.AsSpan(range.Start..range.End).Fill(true);
            }

            _presenceByQuery[(expression, grid)] = isPresent;
        }

        return isPresent;
    }

    /// <summary>Reads the field <c>data</c> of each shard's response.</summary>
    /// <exception cref="QueryException">The result is unknown.</exception>
    public async Task<List<T>> ListAsync<T>(string path, Func<JsonElement, IEnumerable<T>> read, CancellationToken cancellationToken)
    {
        List<T> Parse(ReadOnlyMemory<byte> json)
        {
            using var response = JsonDocument.Parse(json);
            if (response.RootElement.TryGetProperty("warnings", out var warnings))
            {
                RangeResponse.ThrowIfResponseIsPartial(warnings);
            }

            return [.. read(response.RootElement.GetProperty("data"))];
        }

        return [.. (await SendAsync(path, Parse, cancellationToken)).SelectMany(items => items)];
    }

    /// <summary>The check covers the period of the failed query, because Thanos selects its stores by time.</summary>
    private async Task EnsureServerIsHealthyAsync(DateTimeOffset start, DateTimeOffset end, CancellationToken cancellationToken)
    {
        var step = TimeSpan.FromMinutes(Math.Floor((end - start).TotalMinutes / HealthProbes) + 1);
        await SendTrivialQueryAsync(FormatRangeQuery("count(up)", start, end, step), json => json.Length, cancellationToken);
    }

    /// <summary>Sends a request that every healthy server can evaluate.</summary>
    private async Task<T[]> SendTrivialQueryAsync<T>(string path, Func<ReadOnlyMemory<byte>, T> parse, CancellationToken cancellationToken)
    {
        try
        {
            return await SendAsync(path, parse, cancellationToken);
        }
        catch (QueryException error) when (error.Failure.IsCausedByRule)
        {
            throw new QueryException(ReplayFailureKind.ServerError, "the server fails even on a trivial query. Check the server's log");
        }
    }

    private static string FormatRangeQuery(string expression, DateTimeOffset start, DateTimeOffset end, TimeSpan step) =>
        $"api/v1/query_range?query={Uri.EscapeDataString(expression)}&{FormatPeriod(start, end)}&step={step.TotalSeconds}";

    private static int CountValues(ReadOnlyMemory<byte> json) =>
        JsonElement.Parse(json.Span).GetProperty("data") is { ValueKind: JsonValueKind.Array } values ? values.GetArrayLength() : 0;

    public static string FormatPeriod(DateTimeOffset start, DateTimeOffset end) =>
        $"start={start.ToUnixTimeMilliseconds() / 1000m}&end={end.ToUnixTimeMilliseconds() / 1000m}";

    private Task<T[]> SendAsync<T>(string path, Func<ReadOnlyMemory<byte>, T> parse, CancellationToken cancellationToken)
    {
        if (budget.RefusalReason is { } refusal)
        {
            throw new QueryException(ReplayFailureKind.NotReplayed, refusal);
        }

        return budget.RunQueryAsync(timeout =>
            transport.QueryAsync(AppendCommonParameters(path, timeout), parse, timeout, cancellationToken)
        );
    }

    private static string AppendCommonParameters(string path, TimeSpan timeout) =>
        $"{path}&{ThanosParameters}&timeout={Math.Ceiling(timeout.TotalMilliseconds)}ms";

    private static IEnumerable<RangeSeries> TagWithShard(List<RangeSeries> matrix, int shard) =>
        matrix.Select(series => series with { Shard = shard });

    /// <summary>Prometheus reports its sample limit as an evaluation error.</summary>
    private static bool MayExceedSizeLimit(ReplayFailure failure) =>
        failure.Kind is ReplayFailureKind.EvaluationError or ReplayFailureKind.ResponseTooLarge;
}
