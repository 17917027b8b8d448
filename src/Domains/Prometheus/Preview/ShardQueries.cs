using System.Net;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Preview;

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
    private readonly List<Queue<ServerAddress>> _replicas = [.. shards.Select(replicas => new Queue<ServerAddress>(replicas))];

    public int Shards => _replicas.Count;

    public Task<T[]> QueryAsync<T>(
        string path,
        Func<ReadOnlyMemory<byte>, T> parse,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        Task.WhenAll(
            Enumerable
                .Range(0, Shards)
                .Select(shard =>
                    QueryRetry.RunAsync(
                        remaining => QueryShardAsync(shard, path, parse, remaining, cancellationToken),
                        timeout,
                        time,
                        cancellationToken
                    )
                )
        );

    private async Task<T> QueryShardAsync<T>(
        int shard,
        string path,
        Func<ReadOnlyMemory<byte>, T> parse,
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
                throw QueryException.FromStatus($"{cluster}", HttpStatusCode.ServiceUnavailable);
            }

            if (await client.QueryAsync(replica, remaining + ResponseGrace, SendAsync, cancellationToken) is [var result])
            {
                return result;
            }

            _replicas[shard].Dequeue();
        }

        var server = Shards == 1 ? $"{cluster}" : $"shard {shard} of {cluster}";
        throw new QueryException(ReplayFailureKind.ServerError, $"no replica of {server} is ready and reachable");

        async Task<T[]?> SendAsync(ServerSession session, CancellationToken cancellationToken)
        {
            try
            {
                return [parse(await session.GetBytesAsync(path, cancellationToken))];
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
    }
}
