using System.Collections.Concurrent;
using GitOpsOperator.Monitoring.Live;

namespace GitOpsOperator.Monitoring.Health;

/// <summary>Adds the results of the health checks to each serving replica of an observation.</summary>
public sealed class HealthObserver(IHealthProbe probe, TimeProvider time)
{
    /// <summary>A group that has not been sampled for this long is assumed to be deleted.</summary>
    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromMinutes(10);

    /// <summary>The trackers, by cluster if the replicas send as one, and otherwise by pod UID.</summary>
    private readonly ConcurrentDictionary<string, GroupTracker> _groups = [];

    public async Task<TLive> ObserveAsync<TLive>(TLive live, CancellationToken cancellationToken)
        where TLive : ServersLive
    {
        var replicas = live.Shards.SelectMany(shard => shard.Replicas).ToList();
        var cluster = $"{live.Cluster}";
        foreach (var groupKey in ListStoppedGroups(live, cluster, replicas))
        {
            _groups.TryRemove(groupKey, out _);
        }

        var groupResults = await Task.WhenAll(
            from replica in replicas
            group replica by probe.SendsAsCluster ? cluster : replica.PodUid into members
            where members.Any(GroupTracker.CanSample)
            select GetOrAddTracker(members.Key).ObserveAsync([.. members], cancellationToken)
        );
        var results = groupResults.SelectMany(pods => pods).ToDictionary();
        return live with { Shards = [.. live.Shards.Select(shard => shard with { Replicas = [.. shard.Replicas.Select(AddHealth)] })] };

        ReplicaLive AddHealth(ReplicaLive replica) =>
            replica.Server is { } server && results.TryGetValue(replica.PodUid, out var health)
                ? replica with
                {
                    Server = server with { Health = health },
                }
                : replica;
    }

    /// <summary>A cluster's failures outlast its pods. A single replica's next process starts over, and needs time to settle.</summary>
    private IEnumerable<string> ListStoppedGroups(ServersLive live, string cluster, List<ReplicaLive> replicas)
    {
        if (!probe.SendsAsCluster)
        {
            return replicas.Where(GroupTracker.IsStopped).Select(replica => replica.PodUid);
        }

        return replicas.Count == 0 && live.Shards.All(shard => shard.Set is null) ? [cluster] : [];
    }

    private GroupTracker GetOrAddTracker(string key)
    {
        if (_groups.TryGetValue(key, out var tracker))
        {
            return tracker;
        }

        foreach (var idleGroup in _groups.Where(entry => entry.Value.IdleTime > MaxIdleTime))
        {
            _groups.TryRemove(idleGroup);
        }

        return _groups.GetOrAdd(key, _ => new(probe, time));
    }
}
