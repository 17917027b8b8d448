using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>A client for all shards of a running operator. An unsharded operator is treated as a single shard.</summary>
internal sealed class OperatorShards(OperatorClient named) : IDisposable
{
    private IReadOnlyList<(Shard Shard, OperatorClient Operator)>? _all;

    /// <summary>The operator's name as the user specified it, in the form <c>NAMESPACE/ID</c>.</summary>
    public string Name => named.Name;

    /// <summary>The operator ID, which is used to label the Kubernetes objects that the operator manages.</summary>
    /// <exception cref="CommandException">The operator's name is not in the form <c>NAMESPACE/ID</c>.</exception>
    public string Id => named.Id;

    /// <summary>
    /// Returns the operator settings that affect plans, as YAML. All shards have the same settings. Returns null if the operator's version
    /// does not support this query.
    /// </summary>
    /// <exception cref="CommandException">The operator does not respond. The message includes the operator's last known state.</exception>
    public async Task<string?> ReadSettingsAsync(CancellationToken cancellationToken) =>
        await (await FindAllAsync(cancellationToken))[0].ReadSettingsAsync(cancellationToken);

    /// <summary>Returns the status of each shard.</summary>
    /// <exception cref="CommandException">A shard does not respond. The message includes the shard's last known state.</exception>
    public async Task<IReadOnlyList<(OperatorClient Operator, OperatorStatusDto Status)>> ReadAsync(CancellationToken cancellationToken)
    {
        var known = new List<(OperatorClient, OperatorStatusDto)>();
        foreach (var one in await FindAllAsync(cancellationToken))
        {
            known.Add((one, await one.ReadAsync(cancellationToken)));
        }

        return known;
    }

    /// <summary>Returns the operator's cluster reports on a best-effort basis. The list is empty if any shard does not respond.</summary>
    public async Task<IReadOnlyCollection<ClusterReportDto>> ReadClustersAsync(CancellationToken cancellationToken) =>
        ListClusters(await ReadIfAllRespondAsync(cancellationToken));

    public static IReadOnlyCollection<ClusterReportDto> ListClusters(IEnumerable<OperatorStatusDto> statuses) =>
        [.. statuses.SelectMany(status => status.Clusters ?? [])];

    /// <summary>Returns the status of each shard, or an empty list if any shard does not respond.</summary>
    public async Task<IReadOnlyCollection<OperatorStatusDto>> ReadIfAllRespondAsync(CancellationToken cancellationToken)
    {
        try
        {
            return [.. (await ReadAsync(cancellationToken)).Select(one => one.Status)];
        }
        catch (CommandException)
        {
            // Do not report the failure again. The command already reported it when the request for the operator's settings failed.
            return [];
        }
    }

    /// <summary>Returns the merged status of all shards.</summary>
    /// <exception cref="CommandException">A shard does not respond. The message includes the shard's last known state.</exception>
    public async Task<OperatorStatusDto> ReadTogetherAsync(CancellationToken cancellationToken)
    {
        var all = (await ReadAsync(cancellationToken)).Select(one => one.Status).ToList();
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
    /// <exception cref="CommandException">The operator has never run, or the user lacks permission to read its Lease.</exception>
    public async Task<OperatorClient> FindAsync(ClusterKey cluster, CancellationToken cancellationToken)
    {
        await FindAllAsync(cancellationToken);
        return _all!.First(one => one.Shard.Has(cluster)).Operator;
    }

    /// <exception cref="CommandException">The operator has never run, or the user lacks permission to read its Lease.</exception>
    public async Task<IReadOnlyList<OperatorClient>> FindAllAsync(CancellationToken cancellationToken)
    {
        _all ??= await named.FindShardsAsync(cancellationToken);
        return [.. _all.Select(one => one.Operator)];
    }

    /// <summary>
    /// Returns the ConfigMap that all shards watch, regardless of the shard count. Returns null if the operator is not sharded.
    /// </summary>
    /// <exception cref="CommandException">The operator has never run, or the user lacks permission to read its Lease.</exception>
    public async Task<OperatorConfigMap?> FindCommonConfigMapAsync(CancellationToken cancellationToken) =>
        (await FindAllAsync(cancellationToken)).Count > 1 ? named.ConfigMapOf(status: null) : null;

    public void Dispose()
    {
        foreach (var (_, one) in _all ?? [])
        {
            one.Dispose();
        }

        named.Dispose();
    }
}
