using System.Collections.Concurrent;

namespace GitOpsOperator.Monitoring.Steps.Execution;

/// <summary>
/// Tracks the last rejected configuration of each cluster. A pod keeps the rejected files until the kubelet delivers new files, and a
/// reload error does not identify which files failed to load. Without this tracking, the operator would mistake the old error for a
/// rejection of the new configuration.
/// </summary>
public sealed class RecentRefusals(TimeProvider time)
{
    /// <summary>
    /// The time allowed for the kubelet to update a mounted Secret
    /// (https://kubernetes.io/docs/concepts/configuration/secret/#mounted-secrets-are-updated-automatically).
    /// </summary>
    internal static readonly TimeSpan KubeletDelay = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<ClusterKey, Refusal> _refusalsByCluster = [];

    /// <summary>
    /// Records a successful reload. If the pod loaded a configuration other than the rejected one, the operator assumes that the pod no
    /// longer has the rejected files.
    /// </summary>
    public void RecordSuccess(ClusterKey cluster, string podUid, string digest)
    {
        if (!_refusalsByCluster.TryGetValue(cluster, out var refusal) || refusal.Error.Digest == digest)
        {
            return;
        }

        var remainingPodUids = refusal.PodUids.Remove(podUid);
        if (remainingPodUids.IsEmpty)
        {
            _refusalsByCluster.TryRemove(cluster, out _);
            return;
        }

        _refusalsByCluster[cluster] = refusal with { PodUids = remainingPodUids };
    }

    /// <summary>
    /// Records that a server rejected a configuration. Returns false if the error may be caused by previously rejected files that the pod
    /// still has.
    /// </summary>
    public bool RecordRefusalUnlessFilesMayBeStale(ServersLive live, string podUid, ReloadError error)
    {
        if (_refusalsByCluster.TryGetValue(live.Cluster, out var refusal) && refusal.IsRepeatedBy(podUid, error))
        {
            var repeatedSince = refusal.RepeatedSince ?? time.GetTimestamp();
            if (time.GetElapsedTime(repeatedSince) < KubeletDelay)
            {
                _refusalsByCluster[live.Cluster] = refusal with { RepeatedSince = repeatedSince };
                return false;
            }
        }

        var podUids = live.Shards.SelectMany(shard => shard.Replicas).Select(replica => replica.PodUid);
        _refusalsByCluster[live.Cluster] = new(error, [.. podUids]);
        return true;
    }

    /// <param name="PodUids">The UIDs of the pods that may still have the rejected files.</param>
    private sealed record Refusal(ReloadError Error, ImmutableHashSet<string> PodUids)
    {
        /// <summary>
        /// The time at which a pod first returned this error again after the operator published a new configuration. Null if the error has
        /// not recurred.
        /// </summary>
        public long? RepeatedSince { get; init; }

        public bool IsRepeatedBy(string podUid, ReloadError error) =>
            error.Digest != Error.Digest && error.Error == Error.Error && PodUids.Contains(podUid);
    }
}
