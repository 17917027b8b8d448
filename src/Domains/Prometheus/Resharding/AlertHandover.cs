using System.Collections.Concurrent;

namespace GitOpsOperator.Domains.Prometheus.Resharding;

/// <summary>
/// Keeps alerts firing while their targets move between shards. The old shard keeps a target until the new shard fires its alerts, and
/// then stops sending those alerts. Otherwise, it would resolve them in Alertmanager each time the new shard has fired them.
/// </summary>
internal sealed class AlertHandover(PrometheusEndpoints endpoints, TimeProvider time)
{
    /// <summary>The old shard fires an alert until its last sample leaves the rule's range, which is commonly up to six hours.</summary>
    private static readonly TimeSpan Duration = TimeSpan.FromHours(7);

    /// <summary>The last observation of each Prometheus in a handover, by pod UID.</summary>
    private readonly ConcurrentDictionary<ClusterKey, Dictionary<string, ShardReplica>> _replicasByCluster = [];

    /// <param name="render">Renders the files for an observation, in which the replicas that lack alerts are marked as unsettled.</param>
    public async Task<PrometheusLive> RenderAsync(
        PrometheusDesired desired,
        PrometheusLive live,
        Func<PrometheusLive, Task<RenderedFiles>> render,
        CancellationToken cancellationToken
    )
    {
        live = live with { ExchangesAlerts = TargetExchange.IsNeeded(desired, live) };
        if (!IsInProgress(live))
        {
            _replicasByCluster.TryRemove(live.Cluster, out _);
            return live with { Rendered = await render(live) };
        }

        var replicas = await ObserveReplicasAsync(live, cancellationToken);
        var alerts = new ShardAlerts([.. replicas.Values], desired.Shards);
        var behindUids = replicas
            .Values.Where(replica => alerts.IsBehind(replica, time.GetElapsedTime(replica.LoadedAt)))
            .Select(replica => replica.PodUid);
        live = MarkUnsettled(live, [.. behindUids]);

        var rendered = await render(live);
        var filesForRunningPods =
            live.ExchangesAlerts && rendered.ForRunningPods is { } files
                ? TargetExchange.AddNextShares(files, desired.Shards)
                : rendered.ForRunningPods;
        return live with
        {
            Rendered = rendered with
            {
                Files = Mute(rendered.Files, alerts),
                ForRunningPods = Mute(filesForRunningPods, alerts),
                Fallback = Mute(rendered.Fallback, alerts),
            },
        };
    }

    private static PrometheusFiles? Mute(PrometheusFiles? files, ShardAlerts alerts) =>
        files is null
            ? null
            : files with
            {
                Shards = [.. files.Shards.Select((text, shard) => MuteRules.AddTo(text, alerts.ListMuted(shard)))],
            };

    private static PrometheusLive MarkUnsettled(PrometheusLive live, HashSet<string> podUids)
    {
        ReplicaLive Mark(ReplicaLive replica) =>
            podUids.Contains(replica.PodUid) && replica.Server is { } server
                ? replica with
                {
                    Server = server with { HasSettled = false },
                }
                : replica;

        return live with
        {
            Shards = [.. live.Shards.Select(shard => shard with { Replicas = [.. shard.Replicas.Select(Mark)] })],
        };
    }

    private async Task<Dictionary<string, ShardReplica>> ObserveReplicasAsync(PrometheusLive live, CancellationToken cancellationToken)
    {
        var previousReplicas = _replicasByCluster.GetValueOrDefault(live.Cluster) ?? [];
        var nextShards = live.Confirmed?.NextShardCount;
        var observations =
            from shard in live.Shards
            from replica in shard.Replicas
            select ObserveAsync(shard.Index, replica, nextShards, previousReplicas.GetValueOrDefault(replica.PodUid), cancellationToken);
        var replicas = (await Task.WhenAll(observations)).OfType<ShardReplica>();
        return _replicasByCluster[live.Cluster] = replicas.ToDictionary(replica => replica.PodUid);
    }

    private bool IsInProgress(PrometheusLive live)
    {
        var loadedCounts = live.Shards.SelectMany(shard => shard.Replicas).Select(replica => replica.GetProcess()?.ScrapingShards);
        var shardCounts = loadedCounts.Append(live.Confirmed?.Shards.FirstOrDefault()?.ScrapingShards).Where(count => count > 0);
        return live.ExchangesAlerts || time.GetUtcNow() - live.ReshardedAt < Duration || shardCounts.Distinct().Skip(1).Any();
    }

    /// <summary>Returns null if a replica sends no alerts. One missed response must not unmute an alert.</summary>
    private async Task<ShardReplica?> ObserveAsync(
        int shard,
        ReplicaLive replica,
        int? nextShards,
        ShardReplica? previous,
        CancellationToken cancellationToken
    )
    {
        if (replica is { Ready: true, Terminating: false, Server: null })
        {
            return previous;
        }

        if (
            replica
            is not { Terminating: false, Server: PrometheusProcess { Ready: true, ScrapingShards: > 0 } process, Address: { } address }
        )
        {
            return null;
        }

        var alerts = process.Work.AlertRules.IsEmpty ? [] : await endpoints.ListRecentAlertsAsync(address, cancellationToken);
        var hasSameTargets = (previous?.Process.ScrapingShards, previous?.NextShards) == (process.ScrapingShards, nextShards);
        var loadedAt = hasSameTargets ? previous!.LoadedAt : time.GetTimestamp();
        return new(shard, replica.PodUid, process, loadedAt, alerts ?? previous?.Alerts ?? []) { NextShards = nextShards };
    }
}
