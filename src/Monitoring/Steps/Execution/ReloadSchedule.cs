using System.Collections.Concurrent;

namespace GitOpsOperator.Monitoring.Steps.Execution;

/// <summary>
/// Spaces out the reloads of each pod. Only a reload shows whether the kubelet has delivered new files, but each reload cancels
/// Alertmanager's notifications in flight and restarts the service discovery of Prometheus 2.
/// </summary>
public sealed class ReloadSchedule(TimeProvider time)
{
    /// <summary>
    /// The time that a kubelet normally needs to update the volumes of an annotated pod. The update passes through two loops that each run
    /// every 100 ms (pkg/kubelet/volumemanager/volume_manager.go).
    /// </summary>
    public static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>The delays after the first reloads that did not activate the files. A busy kubelet can take several seconds.</summary>
    private static readonly TimeSpan[] EarlyDelays = [TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(8)];

    private static readonly TimeSpan LaterDelay = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<(ClusterKey Cluster, string PodUid), Delivery> _deliveries = [];

    /// <summary>Forgets a cluster's deliveries. Call this method before the cluster's files are written.</summary>
    public void Reset(ClusterKey cluster)
    {
        foreach (var podDelivery in _deliveries.Where(podDelivery => podDelivery.Key.Cluster == cluster))
        {
            _deliveries.TryRemove(podDelivery);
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
        private int _failureCount;

        public string Digest => digest;

        public TimeSpan Age => time.GetElapsedTime(_startedAt);

        public bool IsFirstAttempt => _failureCount == 0;

        public TimeSpan DueIn => _dueAfter - Age;

        /// <summary>The reason why the last reload did not activate the files.</summary>
        public string Reason => syncError is null ? $"{_failure}" : $"{_failure} ({syncError})";

        public void BackOff(string failureReason)
        {
            var isExpectedSoon = syncError is null && _failureCount < EarlyDelays.Length;
            var delay = isExpectedSoon ? EarlyDelays[_failureCount] : LaterDelay;
            _dueAfter = Age + delay;
            _failure = failureReason;
            _failureCount++;
        }
    }
}
