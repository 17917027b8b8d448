using System.Collections.Concurrent;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>
/// Gives DNS time to publish the name of a joining member's pod. DNS is not asked: an operator outside the cluster cannot reach it, and a
/// question that comes too early leaves a cached denial for the peers. A restart of the operator only repeats the wait.
/// </summary>
internal sealed class NewPodNames(TimeProvider time)
{
    /// <summary>Time for a pod's address to get from its status to an EndpointSlice, and from there to DNS.</summary>
    public static readonly TimeSpan TimeToPublish = TimeSpan.FromSeconds(2);

    // A cluster has one joining member at a time.
    private readonly ConcurrentDictionary<ClusterKey, (string PodUid, long Since)> _addressed = new();

    /// <summary>Notes that the pod has an address, and returns whether it has had one for <see cref="TimeToPublish"/>.</summary>
    public bool HasHadTime(ClusterKey cluster, string podUid)
    {
        if (!_addressed.TryGetValue(cluster, out var seen) || seen.PodUid != podUid)
        {
            seen = (podUid, time.GetTimestamp());
            _addressed[cluster] = seen;
        }

        return time.GetElapsedTime(seen.Since) >= TimeToPublish;
    }

    public void Forget(ClusterKey cluster) => _addressed.TryRemove(cluster, out _);
}
