using System.Collections.Concurrent;

namespace GitOpsOperator.Domains.Etcd.Steps.Members;

/// <summary>
/// Waits a fixed time for the DNS name of a joining member's pod to be published. The operator does not query DNS, because the operator may
/// run outside the Kubernetes cluster. Also, the DNS server would cache the negative response to an early query and return it to the
/// member's peers. If the operator restarts, the wait starts again.
/// </summary>
internal sealed class PodDnsDelay(TimeProvider time)
{
    /// <summary>The time for a pod's IP address to propagate from the pod status to an EndpointSlice and then to DNS.</summary>
    public static readonly TimeSpan TimeToPublish = TimeSpan.FromSeconds(2);

    // A cluster has one joining member at a time.
    private readonly ConcurrentDictionary<ClusterKey, (string PodUid, long Since)> _delaysByCluster = new();

    public void StartUnlessRunning(ClusterKey cluster, string podUid)
    {
        var isRunning = _delaysByCluster.TryGetValue(cluster, out var delay) && delay.PodUid == podUid;
        if (!isRunning)
        {
            _delaysByCluster[cluster] = (podUid, time.GetTimestamp());
        }
    }

    public bool HasElapsed(ClusterKey cluster) =>
        _delaysByCluster.TryGetValue(cluster, out var delay) && time.GetElapsedTime(delay.Since) >= TimeToPublish;

    public void Forget(ClusterKey cluster) => _delaysByCluster.TryRemove(cluster, out _);
}
