using System.Collections.Concurrent;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Monitoring.Health;

/// <summary>Adds the results of the health checks to each serving replica of an observation.</summary>
public sealed class HealthObserver(IHealthProbe probe, TimeProvider time)
{
    /// <summary>A group that has not been sampled for this long is assumed to be deleted.</summary>
    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromMinutes(10);

    /// <summary>The trackers, by cluster if the replicas send as one, and otherwise by pod UID.</summary>
    private readonly ConcurrentDictionary<string, GroupTracker> _trackersByGroupKey = [];

    public async Task<TLive> ObserveAsync<TLive>(TLive live, CancellationToken cancellationToken)
        where TLive : ServersLive
    {
        var replicas = live.Shards.SelectMany(shard => shard.Replicas).ToList();
        var clusterGroupKey = $"{live.Cluster}";
        foreach (var groupKey in ListStoppedGroupKeys(live, clusterGroupKey, replicas))
        {
            _trackersByGroupKey.TryRemove(groupKey, out _);
        }

        var groupsToSample = replicas
            .GroupBy(replica => probe.SendsAsCluster ? clusterGroupKey : replica.PodUid)
            .Where(group => group.Any(GroupTracker.CanSample));
        var groupResults = await Task.WhenAll(
            groupsToSample.Select(group => GetOrAddTracker(group.Key).ObserveAsync([.. group], cancellationToken))
        );
        var resultsByPodUid = groupResults.SelectMany(podResults => podResults).ToDictionary();
        return live with { Shards = [.. live.Shards.Select(shard => AddHealthResults(shard, resultsByPodUid))] };
    }

    private static ShardLive AddHealthResults(ShardLive shard, Dictionary<string, ImmutableArray<HealthResult>> resultsByPodUid)
    {
        ReplicaLive AddHealth(ReplicaLive replica)
        {
            if (replica.Server is { } server && resultsByPodUid.TryGetValue(replica.PodUid, out var healthResults))
            {
                return replica with { Server = server with { Health = healthResults } };
            }

            return replica;
        }

        return shard with
        {
            Replicas = [.. shard.Replicas.Select(AddHealth)],
        };
    }

    /// <summary>A cluster's failures outlast its pods. A single replica's next process starts over, and needs time to settle.</summary>
    private IEnumerable<string> ListStoppedGroupKeys(ServersLive live, string clusterGroupKey, List<ReplicaLive> replicas)
    {
        if (!probe.SendsAsCluster)
        {
            return replicas.Where(GroupTracker.IsStopped).Select(replica => replica.PodUid);
        }

        var isClusterDeleted = replicas.Count == 0 && live.Shards.All(shard => shard.Set is null);
        return isClusterDeleted ? [clusterGroupKey] : [];
    }

    private GroupTracker GetOrAddTracker(string groupKey)
    {
        if (_trackersByGroupKey.TryGetValue(groupKey, out var tracker))
        {
            return tracker;
        }

        EvictIdleTrackers();
        return _trackersByGroupKey.GetOrAdd(groupKey, _ => new(probe, time));
    }

    private void EvictIdleTrackers()
    {
        foreach (var idleGroup in _trackersByGroupKey.Where(entry => entry.Value.IdleTime > MaxIdleTime))
        {
            _trackersByGroupKey.TryRemove(idleGroup);
        }
    }
}
