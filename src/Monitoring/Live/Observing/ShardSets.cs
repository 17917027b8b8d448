using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Monitoring.Live.Observing;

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
        var setsByShardIndex = new Dictionary<int, V1StatefulSet>();
        foreach (var statefulSet in sets.Where(statefulSet => statefulSet.Metadata.NamespaceProperty == desired.Cluster.Namespace))
        {
            if (names.ParseShardIndex(statefulSet.Metadata.Name) is not { } shardIndex)
            {
                continue;
            }

            var isDesiredShard = shardIndex < desired.Shards;
            if (isDesiredShard || !BelongsToOtherCluster(desired, statefulSet))
            {
                setsByShardIndex.Add(shardIndex, statefulSet);
            }
        }

        return setsByShardIndex;
    }

    /// <summary>
    /// Returns true if this operator or prometheus-operator created the StatefulSet or DaemonSet for a different cluster.
    /// </summary>
    public static bool BelongsToOtherCluster(ServersDesired desired, IKubernetesObject<V1ObjectMeta> set)
    {
        var clusterName = Ownership.IsOwned(set.Metadata, desired.Owner)
            ? set.GetLabel(ObjectLabels.Cluster)
            : set.Metadata.OwnerReferences?.FirstOrDefault(IsUpstreamController)?.Name;
        return clusterName is not null && clusterName != desired.Cluster.Name;
    }

    private static bool IsUpstreamController(V1OwnerReference owner) =>
        owner is { Controller: true } && owner.ApiVersion.StartsWith(UpstreamGroup, StringComparison.Ordinal);
}
