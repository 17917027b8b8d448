using System.Collections.Concurrent;

namespace GitOpsOperator.Monitoring.Access;

/// <summary>Tracks how long ready pods have been unresponsive, so that a single slow response is not reported as a problem.</summary>
public sealed class UnresponsivePods(TimeProvider time)
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    /// <summary>If a pod has not been checked for this long, the pod is assumed to be deleted.</summary>
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, (long Since, long Requested)> _unresponsive = [];

    /// <summary>Records whether a pod responded. Returns true if the pod has been unresponsive for the entire grace period.</summary>
    public bool RecordAndCheckUnreachable(string podUid, bool isUnresponsive)
    {
        var now = time.GetTimestamp();
        if (!isUnresponsive)
        {
            _unresponsive.TryRemove(podUid, out _);
            return false;
        }

        foreach (var (expiredUid, _) in _unresponsive.Where(entry => time.GetElapsedTime(entry.Value.Requested, now) > Retention))
        {
            _unresponsive.TryRemove(expiredUid, out _);
        }

        var (since, _) = _unresponsive.AddOrUpdate(podUid, _ => (now, now), (_, previous) => (previous.Since, now));
        return time.GetElapsedTime(since, now) >= Grace;
    }
}
