namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Fails every query, for a Prometheus that cannot be queried.</summary>
internal sealed class UnavailableServer(string reason) : IQueryTransport
{
    public int Shards => 1;

    public Task<T[]> QueryAsync<T>(
        string path,
        Func<ReadOnlyMemory<byte>, T> parse,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => throw new QueryException(ReplayFailureKind.NotReplayed, reason);
}
