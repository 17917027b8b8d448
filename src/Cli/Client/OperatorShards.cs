namespace GitOpsOperator.Cli.Client;

/// <summary>A client for all shards of a running operator. An unsharded operator is treated as a single shard.</summary>
/// <remarks>
/// The methods throw <see cref="CommandException"/> if the operator has never run, its Lease cannot be read, or a shard does not respond.
/// </remarks>
internal sealed class OperatorShards(OperatorClient sharedClient) : IDisposable
{
    private IReadOnlyList<ShardClient>? _shards;

    /// <summary>The operator as the user specified it. This client refers to the Lease that all shards share.</summary>
    public OperatorClient SharedClient => sharedClient;

    public async Task<OperatorStatusDto> ReadStatusAsync(CancellationToken cancellationToken)
    {
        var statuses = new List<OperatorStatusDto>();
        foreach (var shard in await ListShardsAsync(cancellationToken))
        {
            statuses.Add(await shard.ReadStatusAsync(cancellationToken));
        }

        return statuses.Count == 1 ? statuses[0] : MergeIntoFirstStatus(statuses);
    }

    private static OperatorStatusDto MergeIntoFirstStatus(List<OperatorStatusDto> statuses)
    {
        var mergedStatus = statuses[0];

        mergedStatus.Operator!.Stopped = statuses
            .Select(status => status.Operator?.Stopped)
            .FirstOrDefault(stopReason => stopReason is not null);
        mergedStatus.Clusters =
        [
            .. statuses.SelectMany(status => status.Clusters ?? []).OrderBy(cluster => cluster.Cluster, StringComparer.Ordinal),
        ];
        foreach (var repository in mergedStatus.Repositories ?? [])
        {
            MergeRepository(repository, statuses);
        }

        return mergedStatus;
    }

    private static void MergeRepository(RepositoryStatusDto repository, List<OperatorStatusDto> statuses)
    {
        var shardCopies = statuses.SelectMany(status => status.Repositories ?? []).Where(copy => copy.Name == repository.Name).ToList();
        var failedCopy = shardCopies.Prepend(repository).FirstOrDefault(copy => copy.Error is not null);
        repository.Error = failedCopy?.Error;
        repository.ErrorKind = failedCopy?.ErrorKind;
        repository.PullRequestError ??= shardCopies.Select(copy => copy.PullRequestError).FirstOrDefault(error => error is not null);
        repository.StatusError ??= shardCopies.Select(copy => copy.StatusError).FirstOrDefault(error => error is not null);
        var isPolledByAllShards = shardCopies.TrueForAll(copy => copy.Polled is not null);
        repository.Polled = isPolledByAllShards ? repository.Polled : null;
        repository.Findings = [.. shardCopies.SelectMany(copy => copy.Findings ?? []).Distinct()];
        repository.FindingDetails = [.. shardCopies.SelectMany(copy => copy.FindingDetails ?? []).Distinct()];
    }

    public async Task<OperatorClient> FindShardAsync(ClusterKey cluster, CancellationToken cancellationToken) =>
        (await LoadShardsAsync(cancellationToken)).First(shardClient => shardClient.Shard.Contains(cluster)).Operator;

    public async Task<IReadOnlyList<OperatorClient>> ListShardsAsync(CancellationToken cancellationToken) =>
        [.. (await LoadShardsAsync(cancellationToken)).Select(shardClient => shardClient.Operator)];

    private async Task<IReadOnlyList<ShardClient>> LoadShardsAsync(CancellationToken cancellationToken) =>
        _shards ??= await sharedClient.FindShardsAsync(cancellationToken);

    public void Dispose()
    {
        foreach (var (_, shard) in _shards ?? [])
        {
            shard.Dispose();
        }

        sharedClient.Dispose();
    }
}
