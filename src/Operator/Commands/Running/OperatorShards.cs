using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>An operator that runs, whether it is one or several that share the work.</summary>
internal sealed class OperatorShards(RunningOperator named) : IDisposable
{
    private IReadOnlyList<(Shard Shard, RunningOperator Operator)>? _all;

    /// <summary>Namespace and id, as it was named.</summary>
    public string Name => named.Name;

    /// <summary>The id that its objects bear.</summary>
    /// <exception cref="CommandException">It was not named by namespace and id.</exception>
    public string Id => named.Id;

    /// <summary>What it plans by, as YAML: all shards have the same settings. Null where it is older than that question.</summary>
    /// <exception cref="CommandException">It does not answer; the message says what is known of it.</exception>
    public async Task<string?> ReadSettingsAsync(CancellationToken cancellationToken) =>
        await (await FindAllAsync(cancellationToken))[0].ReadSettingsAsync(cancellationToken);

    /// <summary>What each shard knows.</summary>
    /// <exception cref="CommandException">One does not answer; the message says what is known of it.</exception>
    public async Task<IReadOnlyList<(RunningOperator Operator, OperatorStatusDto Status)>> ReadAsync(CancellationToken cancellationToken)
    {
        var known = new List<(RunningOperator, OperatorStatusDto)>();
        foreach (var one in await FindAllAsync(cancellationToken))
        {
            known.Add((one, await one.ReadAsync(cancellationToken)));
        }

        return known;
    }

    /// <summary>Returns the clusters that are known, for a command that can do without. None where one does not answer.</summary>
    public async Task<IReadOnlyCollection<ClusterReportDto>> ReadClustersAsync(CancellationToken cancellationToken) =>
        ListClusters(await ReadIfAnsweredAsync(cancellationToken));

    public static IReadOnlyCollection<ClusterReportDto> ListClusters(IEnumerable<OperatorStatusDto> statuses) =>
        [.. statuses.SelectMany(status => status.Clusters ?? [])];

    /// <summary>Returns the status of each shard, or an empty list if any shard does not answer.</summary>
    public async Task<IReadOnlyCollection<OperatorStatusDto>> ReadIfAnsweredAsync(CancellationToken cancellationToken)
    {
        try
        {
            return [.. (await ReadAsync(cancellationToken)).Select(one => one.Status)];
        }
        catch (CommandException)
        {
            // Which was said when the settings were asked for.
            return [];
        }
    }

    /// <summary>What all shards know together.</summary>
    /// <exception cref="CommandException">One does not answer; the message says what is known of it.</exception>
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

    /// <summary>The one that looks after a cluster.</summary>
    /// <exception cref="CommandException">It has never run, or its Lease may not be read.</exception>
    public async Task<RunningOperator> FindAsync(ClusterKey cluster, CancellationToken cancellationToken)
    {
        await FindAllAsync(cancellationToken);
        return _all!.First(one => one.Shard.Has(cluster)).Operator;
    }

    /// <exception cref="CommandException">It has never run, or its Lease may not be read.</exception>
    public async Task<IReadOnlyList<RunningOperator>> FindAllAsync(CancellationToken cancellationToken)
    {
        _all ??= await named.FindShardsAsync(cancellationToken);
        return [.. _all.Select(one => one.Operator)];
    }

    /// <summary>Returns the ConfigMap that all shards obey, however many they are. Null if there is one operator alone.</summary>
    /// <exception cref="CommandException">It has never run, or its Lease may not be read.</exception>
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
