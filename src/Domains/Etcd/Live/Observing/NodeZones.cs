using System.Collections.Concurrent;
using GitOpsOperator.Drift.Cache;

namespace GitOpsOperator.Domains.Etcd.Live.Observing;

/// <summary>Caches the zones of nodes for all clusters. Nodes are not watched, and a node's zone hardly ever changes.</summary>
internal sealed class NodeZones(NodeStates nodes, TimeProvider time)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<string, (string? Zone, long ReadAt)> _zoneByNodeName = new(StringComparer.Ordinal);

    /// <summary>Returns the zone of a node, or null if the node has no zone label or has never been readable.</summary>
    public async Task<string?> GetZoneAsync(string nodeName, CancellationToken cancellationToken)
    {
        if (_zoneByNodeName.TryGetValue(nodeName, out var cached) && time.GetElapsedTime(cached.ReadAt) < MaxAge)
        {
            return cached.Zone;
        }

        RemoveStaleEntries();
        var lastKnownZone = cached.Zone;
        var zone = await nodes.ReadZoneAsync(nodeName, cancellationToken) ?? lastKnownZone;
        _zoneByNodeName[nodeName] = (zone, time.GetTimestamp());
        return zone;
    }

    /// <summary>Keeps the cache small, because an autoscaler keeps creating new names.</summary>
    private void RemoveStaleEntries()
    {
        foreach (var staleEntry in _zoneByNodeName.Where(entry => time.GetElapsedTime(entry.Value.ReadAt) > 2 * MaxAge))
        {
            _zoneByNodeName.TryRemove(staleEntry);
        }
    }
}
