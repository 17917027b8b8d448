using System.Net;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Runs each query on one replica of every shard. Errors are never read, because Prometheus quotes label values in them.</summary>
/// <param name="shards">The addresses of each shard's ready replicas.</param>
internal sealed class ShardQueries(
    ClusterKey cluster,
    IReadOnlyList<IEnumerable<ServerAddress>> shards,
    ServerClient client,
    TimeProvider time
) : IQueryTransport
{
    /// <summary>The extra time for Prometheus to report that a query timed out, before the replica counts as unresponsive.</summary>
    private static readonly TimeSpan ResponseGrace = TimeSpan.FromSeconds(2);

    /// <summary>The replicas of each shard that have not failed to respond yet.</summary>
    private readonly List<Queue<ServerAddress>> _responsiveReplicasByShard =
    [
        .. shards.Select(replicas => new Queue<ServerAddress>(replicas)),
    ];

    public int Shards => _responsiveReplicasByShard.Count;

    public Task<T[]> QueryAsync<T>(string path, Func<ReadOnlyMemory<byte>, T> parse, TimeSpan timeout, CancellationToken cancellationToken)
    {
        Task<T> QueryShardWithRetriesAsync(int shard) =>
            QueryRetry.RunAsync(
                remainingTime => QueryShardAsync(shard, path, parse, remainingTime, cancellationToken),
                timeout,
                time,
                cancellationToken
            );

        return Task.WhenAll(Enumerable.Range(0, Shards).Select(QueryShardWithRetriesAsync));
    }

    private async Task<T> QueryShardAsync<T>(
        int shard,
        string path,
        Func<ReadOnlyMemory<byte>, T> parse,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var startedAt = time.GetTimestamp();
        while (_responsiveReplicasByShard[shard].TryPeek(out var replica))
        {
            var remainingTime = timeout - time.GetElapsedTime(startedAt);
            if (remainingTime <= TimeSpan.Zero)
            {
                throw QueryException.FromStatus($"{cluster}", HttpStatusCode.ServiceUnavailable);
            }

            var response = await client.TryQueryAsync(
                replica,
                remainingTime + ResponseGrace,
                (session, requestToken) => GetAndParseAsync(session, path, parse, requestToken),
                cancellationToken
            );
            if (response is not null)
            {
                return response.Body;
            }

            _responsiveReplicasByShard[shard].Dequeue();
        }

        var serverName = Shards == 1 ? $"{cluster}" : $"shard {shard} of {cluster}";
        throw new QueryException(ReplayFailureKind.ServerError, $"no replica of {serverName} is ready and reachable");
    }

    private async Task<ParsedResponse<T>?> GetAndParseAsync<T>(
        ServerSession session,
        string path,
        Func<ReadOnlyMemory<byte>, T> parse,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var responseBytes = await session.GetBytesAsync(path, cancellationToken);
            return new ParsedResponse<T>(parse(responseBytes));
        }
        catch (HttpRequestException error) when (error.StatusCode is { } status)
        {
            throw QueryException.FromStatus($"{cluster}", status);
        }
        catch (HttpIOException error) when (error.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
        {
            throw QueryException.CreateTooLarge();
        }
    }

    /// <summary>Wraps a result that may be a value type, because the client returns null for an unreachable replica.</summary>
    private sealed record ParsedResponse<T>(T Body);
}
