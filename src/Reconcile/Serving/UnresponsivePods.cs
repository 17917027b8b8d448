using System.Collections.Concurrent;

namespace GitOpsOperator.Reconcile.Serving;

/// <summary>Tracks how long ready pods have been unresponsive, so that a single slow response is not reported as a problem.</summary>
public sealed class UnresponsivePods(TimeProvider time)
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    /// <summary>If a pod has not been checked for this long, the pod is assumed to be deleted.</summary>
    private static readonly TimeSpan Forgotten = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, (long Since, long Asked)> _silent = [];

    /// <summary>Records whether a pod responded. Returns true if the pod has been unresponsive for the entire grace period.</summary>
    public bool IsOutOfReach(string podUid, bool isSilent)
    {
        var now = time.GetTimestamp();
        if (!isSilent)
        {
            _silent.TryRemove(podUid, out _);
            return false;
        }

        foreach (var (gone, _) in _silent.Where(entry => time.GetElapsedTime(entry.Value.Asked, now) > Forgotten))
        {
            _silent.TryRemove(gone, out _);
        }

        var (since, _) = _silent.AddOrUpdate(podUid, _ => (now, now), (_, known) => (known.Since, now));
        return time.GetElapsedTime(since, now) >= Grace;
    }
}
