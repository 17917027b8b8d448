using System.Collections.Concurrent;
using GitOpsOperator.Drift.Cache;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>Caches the zones of nodes for all clusters. Nodes are not watched, and a node's zone hardly ever changes.</summary>
internal sealed class NodeZones(NodeStates nodes, TimeProvider time)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<string, (string? Zone, long ReadAt)> _zones = new(StringComparer.Ordinal);

    /// <summary>Returns the zone of a node, or null if the node has no zone label or has never been readable.</summary>
    public async Task<string?> FindAsync(string node, CancellationToken cancellationToken)
    {
        if (_zones.TryGetValue(node, out var cached) && time.GetElapsedTime(cached.ReadAt) < MaxAge)
        {
            return cached.Zone;
        }

        // Forget the nodes that no member uses anymore, because an autoscaler keeps creating new names.
        foreach (var staleEntry in _zones.Where(entry => time.GetElapsedTime(entry.Value.ReadAt) > 2 * MaxAge))
        {
            _zones.TryRemove(staleEntry);
        }

        var zone = await nodes.ReadZoneAsync(node, cancellationToken) ?? cached.Zone;
        _zones[node] = (zone, time.GetTimestamp());
        return zone;
    }
}
