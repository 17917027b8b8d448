using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Live;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Monitoring.Observing;

/// <summary>
/// Determines which cluster a StatefulSet belongs to if the name is ambiguous. For example, <c>prometheus-main-shard-1</c> can be the
/// second shard of <c>main</c> or the first shard of <c>main-shard-1</c>.
/// </summary>
public static class ShardSets
{
    private const string UpstreamGroup = "monitoring.coreos.com/";

    /// <summary>
    /// Returns the StatefulSets whose names match shards of this cluster, keyed by shard index. A StatefulSet of another cluster is
    /// included only if it has a name that a desired shard needs.
    /// </summary>
    public static Dictionary<int, V1StatefulSet> IndexByShard(ServersDesired desired, IEnumerable<V1StatefulSet> sets)
    {
        var names = desired.Names;
        return sets.Where(set => set.Metadata.NamespaceProperty == desired.Cluster.Namespace)
            .Select(set => (Set: set, Index: names.ParseShardIndex(set.Metadata.Name)))
            .Where(entry => entry.Index is not null)
            .Where(entry => entry.Index < desired.Shards || !BelongsToOtherCluster(desired, entry.Set))
            .ToDictionary(entry => entry.Index!.Value, entry => entry.Set);
    }

    /// <summary>
    /// Returns true if this operator or prometheus-operator created the StatefulSet or DaemonSet for a different cluster.
    /// </summary>
    public static bool BelongsToOtherCluster(ServersDesired desired, IKubernetesObject<V1ObjectMeta> set)
    {
        var cluster = Ownership.IsOwned(set.Metadata, desired.Owner)
            ? set.GetLabel(ObjectLabels.Cluster)
            : set.Metadata.OwnerReferences?.FirstOrDefault(IsUpstream)?.Name;
        return cluster is not null && cluster != desired.Cluster.Name;
    }

    private static bool IsUpstream(V1OwnerReference owner) =>
        owner.Controller == true && owner.ApiVersion.StartsWith(UpstreamGroup, StringComparison.Ordinal);
}
