using System.Collections.Concurrent;

namespace GitOpsOperator.Monitoring.Steps;

/// <summary>
/// Spaces out the reloads of each pod. Only a reload shows whether the kubelet has delivered new files, but each reload cancels
/// Alertmanager's notifications in flight and restarts the service discovery of Prometheus 2.
/// </summary>
public sealed class ReloadSchedule(TimeProvider time)
{
    /// <summary>The time that a kubelet normally needs to update the volumes of an annotated pod.</summary>
    public static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan SecondDelay = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan LaterDelay = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<(ClusterKey Cluster, string PodUid), Delivery> _deliveries = [];

    /// <summary>Forgets a cluster's deliveries. Call this method before the cluster's files are written.</summary>
    public void Reset(ClusterKey cluster)
    {
        foreach (var entry in _deliveries.Where(entry => entry.Key.Cluster == cluster))
        {
            _deliveries.TryRemove(entry);
        }
    }

    internal Delivery? FindDelivery(ClusterKey cluster, string podUid, string digest) =>
        _deliveries.TryGetValue((cluster, podUid), out var delivery) && delivery.Digest == digest ? delivery : null;

    /// <param name="syncError">The reason why the kubelet could not be prompted to deliver the files, or null.</param>
    internal void StartDelivery(ClusterKey cluster, string podUid, string digest, string? syncError) =>
        _deliveries[(cluster, podUid)] = new(digest, syncError, time);

    internal sealed class Delivery(string digest, string? syncError, TimeProvider time)
    {
        private readonly long _startedAt = time.GetTimestamp();
        private TimeSpan _dueAfter = FirstDelay;
        private string? _failure;

        public string Digest => digest;

        public TimeSpan Age => time.GetElapsedTime(_startedAt);

        public TimeSpan DueIn => _dueAfter - Age;

        /// <summary>The reason why the last reload did not activate the files.</summary>
        public string Reason => syncError is null ? $"{_failure}" : $"{_failure} ({syncError})";

        public void BackOff(string failure)
        {
            _dueAfter = Age + (_failure is null && syncError is null ? SecondDelay : LaterDelay);
            _failure = failure;
        }
    }
}
