using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>A client for all shards of a running operator. An unsharded operator is treated as a single shard.</summary>
/// <remarks>
/// The methods throw <see cref="CommandException"/> if the operator has never run, its Lease cannot be read, or a shard does not respond.
/// </remarks>
internal sealed class OperatorShards(OperatorClient named) : IDisposable
{
    private IReadOnlyList<(Shard Shard, OperatorClient Operator)>? _all;

    /// <summary>The operator as the user specified it. This client refers to the Lease that all shards share.</summary>
    public OperatorClient Named => named;

    /// <summary>Returns the merged status of all shards.</summary>
    public async Task<OperatorStatusDto> ReadAsync(CancellationToken cancellationToken)
    {
        var all = new List<OperatorStatusDto>();
        foreach (var one in await FindAllAsync(cancellationToken))
        {
            all.Add(await one.ReadAsync(cancellationToken));
        }

        var together = all[0];
        if (all.Count == 1)
        {
            return together;
        }

        together.Operator!.Stopped = all.Select(status => status.Operator?.Stopped).FirstOrDefault(stopped => stopped is not null);
        together.Clusters = [.. all.SelectMany(status => status.Clusters ?? []).OrderBy(one => one.Cluster, StringComparer.Ordinal)];
        foreach (var repository in together.Repositories ?? [])
        {
            var others = all.SelectMany(status => status.Repositories ?? []).Where(other => other.Name == repository.Name).ToList();
            repository.Error ??= others.Select(other => other.Error).FirstOrDefault(error => error is not null);
            repository.StatusError ??= others.Select(other => other.StatusError).FirstOrDefault(error => error is not null);
            repository.Polled = others.Exists(other => other.Polled is null) ? null : repository.Polled;
            repository.Findings = [.. others.SelectMany(other => other.Findings ?? []).Distinct()];
        }

        return together;
    }

    /// <summary>Returns the shard that manages a cluster.</summary>
    public async Task<OperatorClient> FindAsync(ClusterKey cluster, CancellationToken cancellationToken) =>
        (_all ??= await named.FindShardsAsync(cancellationToken)).First(one => one.Shard.Has(cluster)).Operator;

    public async Task<IReadOnlyList<OperatorClient>> FindAllAsync(CancellationToken cancellationToken) =>
        [.. (_all ??= await named.FindShardsAsync(cancellationToken)).Select(one => one.Operator)];

    public void Dispose()
    {
        foreach (var (_, one) in _all ?? [])
        {
            one.Dispose();
        }

        named.Dispose();
    }
}
