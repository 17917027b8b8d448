using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>The live state on which the scheduling of a snapshot or restore pod depends.</summary>
/// <param name="Pods">The cluster's existing pods, whose anti-affinity rules can differ from the manifest.</param>
/// <param name="DatabaseBytes">
/// The expected size of the database that the pod copies, or null if the pod must not request scratch space. <see cref="Read"/> uses the
/// largest size that any member reports.
/// </param>
public sealed record ToolPodContext(IReadOnlyList<V1Pod> Pods, long? DatabaseBytes)
{
    /// <summary>The context of a cluster that has no members.</summary>
    public static readonly ToolPodContext Empty = new([], null);

    public static ToolPodContext Read(EtcdLive live, CachedKind<V1Pod> pods)
    {
        var clusterPods = pods
            .Objects.ListByPrefix(live.Cluster.Namespace, $"{live.Cluster.Name}-")
            .Select(cacheEntry => cacheEntry.Value)
            .Where(pod => pod.GetLabel(ObjectLabels.Cluster) == live.Cluster.Name);
        var largestDatabaseBytes = live.Members.Max(member => MemberHealth.GetStatus(member)?.DbSizeBytes);
        return new ToolPodContext([.. clusterPods], largestDatabaseBytes);
    }
}
