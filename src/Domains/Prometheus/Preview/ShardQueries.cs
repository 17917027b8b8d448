using System.Net;
using System.Text.Json;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Reconcile.Preview;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <param name="PerShard">The result of each shard. Empty if the query failed on any shard.</param>
/// <param name="Failure">The reason why the result is unknown, as a clause. Null if the query succeeded.</param>
internal sealed record QueryResult<T>(ImmutableArray<T> PerShard, string? Failure = null)
{
    /// <summary>True if Prometheus cannot evaluate the expression on its current data.</summary>
    public bool IsEvaluationError { get; init; }

    public static QueryResult<T> FromFailure(string failure) => new([], failure);
}

/// <summary>
/// Runs each query on one replica of every shard (https://prometheus.io/docs/prometheus/latest/querying/api/). The body of an error
/// response is never read, because Prometheus quotes label values in its errors.
/// </summary>
/// <param name="shards">The addresses of each shard's ready replicas.</param>
internal sealed class ShardQueries(
    ClusterKey cluster,
    IReadOnlyList<IEnumerable<ServerAddress>> shards,
    ServerClient client,
    TimeProvider time
)
{
    /// <summary>The period in which a metric must have had a series. It bridges restarts and long scrape intervals.</summary>
    private static readonly TimeSpan Lookback = TimeSpan.FromHours(1);

    /// <summary>The extra time for Prometheus to report that a query timed out, before the replica counts as unresponsive.</summary>
    private static readonly TimeSpan ResponseGrace = TimeSpan.FromSeconds(2);

    /// <summary>The replicas of each shard that have not failed to respond yet.</summary>
    private readonly List<Queue<ServerAddress>> _replicas = [.. shards.Select(replicas => new Queue<ServerAddress>(replicas))];

    public int Shards => _replicas.Count;

    /// <summary>Counts the series of an instant vector. Prometheus does the counting, so the operator never receives a label.</summary>
    public Task<QueryResult<long>> CountAsync(string vector, QueryBudget budget, CancellationToken cancellationToken) =>
        // The line break ends a comment on the last line of the expression.
        QueryAsync($"api/v1/query?query={Uri.EscapeDataString($"count({vector}\n)")}", ReadCount, budget, cancellationToken);

    /// <summary>Returns the names of the metrics that match any of the selectors. This request reads only the index.</summary>
    public Task<QueryResult<string[]>> ListMetricsAsync(
        IEnumerable<string> selectors,
        QueryBudget budget,
        CancellationToken cancellationToken
    )
    {
        var matches = string.Concat(selectors.Select(selector => $"&match%5B%5D={Uri.EscapeDataString(selector)}"));
        return QueryAsync(
            $"api/v1/label/__name__/values?start={(time.GetUtcNow() - Lookback).ToUnixTimeSeconds()}{matches}",
            data => data.ValueKind == JsonValueKind.Null ? [] : data.EnumerateArray().Select(name => name.GetString() ?? "").ToArray(),
            budget,
            cancellationToken
        );
    }

    private async Task<QueryResult<T>> QueryAsync<T>(
        string path,
        Func<JsonElement, T> parse,
        QueryBudget budget,
        CancellationToken cancellationToken
    )
    {
        var unreachableShard = _replicas.FindIndex(replicas => replicas.Count == 0);
        if (unreachableShard >= 0)
        {
            return QueryResult<T>.FromFailure(DescribeUnreachable(unreachableShard));
        }

        if (budget.Refusal is { } refusal)
        {
            return QueryResult<T>.FromFailure(refusal);
        }

        var results = await budget.RunQueryAsync(timeout =>
            Task.WhenAll(Enumerable.Range(0, Shards).Select(shard => QueryShardAsync(shard, path, parse, timeout, cancellationToken)))
        );
        return Array.Find(results, result => result.Failure is not null) ?? new([.. results.SelectMany(result => result.PerShard)]);
    }

    private async Task<QueryResult<T>> QueryShardAsync<T>(
        int shard,
        string path,
        Func<JsonElement, T> parse,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var startedAt = time.GetTimestamp();
        while (_replicas[shard].TryPeek(out var replica))
        {
            var remaining = timeout - time.GetElapsedTime(startedAt);
            if (remaining <= TimeSpan.Zero)
            {
                return DescribeError<T>(HttpStatusCode.ServiceUnavailable);
            }

            var request = $"{path}&timeout={(long)Math.Ceiling(remaining.TotalMilliseconds)}ms";
            var result = await client.QueryAsync<QueryResult<T>>(
                replica,
                remaining + ResponseGrace,
                async (session, stop) => await SendAsync(session, request, parse, stop),
                cancellationToken
            );
            if (result is not null)
            {
                return result;
            }

            _replicas[shard].Dequeue();
        }

        return QueryResult<T>.FromFailure(DescribeUnreachable(shard));
    }

    private async Task<QueryResult<T>> SendAsync<T>(
        ServerSession session,
        string request,
        Func<JsonElement, T> parse,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return new([parse((await session.GetJsonAsync(request, cancellationToken)).GetProperty("data"))]);
        }
        catch (HttpRequestException error) when (error.StatusCode is { } status)
        {
            return DescribeError<T>(status);
        }
    }

    private QueryResult<T> DescribeError<T>(HttpStatusCode status) =>
        status switch
        {
            HttpStatusCode.UnprocessableEntity => QueryResult<T>.FromFailure("a query failed") with { IsEvaluationError = true },
            HttpStatusCode.ServiceUnavailable => QueryResult<T>.FromFailure($"a query timed out, or {cluster} is overloaded"),
            _ => QueryResult<T>.FromFailure($"{cluster} rejected a query with HTTP status {(int)status}"),
        };

    private string DescribeUnreachable(int shard) =>
        Shards == 1
            ? $"no replica of {cluster} is ready and reachable"
            : $"no replica of shard {shard} of {cluster} is ready and reachable";

    /// <summary><c>count()</c> returns no sample for an empty vector.</summary>
    private static long ReadCount(JsonElement data)
    {
        var result = data.GetProperty("result");
        if (result.GetArrayLength() == 0)
        {
            return 0;
        }

        var value = result[0].GetProperty("value").EnumerateArray().LastOrDefault().GetString();
        return int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            ? count
            : throw new JsonException("The count is not a number");
    }
}
