namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>What was seen of a cluster's pods at earlier looks: since when one is missing, waits or ends.</summary>
internal sealed class PodHistory
{
    private readonly Dictionary<int, (string PodUid, int Restarts)> _sealedDuring = [];
    private readonly Dictionary<int, (string PodUid, long Since)> _ending = [];
    private readonly Dictionary<int, long> _missing = [];
    private readonly Dictionary<string, (string PodUid, long Since)> _waiting = [];

    /// <summary>
    /// Whether the member's container was started after its boot was found sealed: no clock of a node tells that for certain. The one
    /// that was there at that look may have been started before, so it does not count.
    /// </summary>
    public bool IsStartedSealed(int index, BootLive? boot, PodLive? pod)
    {
        if (boot is not { Sealed: true })
        {
            _sealedDuring.Remove(index);
            return false;
        }

        if (!_sealedDuring.TryGetValue(index, out var then))
        {
            _sealedDuring[index] = then = (pod?.Uid ?? "", pod?.Restarts ?? 0);
        }

        return pod is not null && (pod.Uid != then.PodUid || pod.Restarts > then.Restarts);
    }

    /// <summary>
    /// Whether a member's pod ought to have ended long ago. It counts from when it was first seen that it was told to: by whose clock that
    /// was, and what this machine's says, does not matter.
    /// </summary>
    public bool IsStuck(int index, PodLive pod, TimeProvider time)
    {
        if (pod.EndsWithin is not { } within)
        {
            _ending.Remove(index);
            return false;
        }

        var now = time.GetTimestamp();
        if (!_ending.TryGetValue(index, out var ending) || ending.PodUid != pod.Uid)
        {
            _ending[index] = ending = (pod.Uid, now);
        }

        return time.GetElapsedTime(ending.Since, now) > within;
    }

    /// <summary>Whether a StatefulSet has had no pod for longer than it takes to make one.</summary>
    public bool IsPodMissing(MemberLive member, TimeSpan settle, TimeProvider time)
    {
        if (member is not { StatefulSet.Terminating: false, Pod: null })
        {
            _missing.Remove(member.Index);
            return false;
        }

        var now = time.GetTimestamp();
        if (!_missing.TryGetValue(member.Index, out var since))
        {
            _missing[member.Index] = since = now;
        }

        return time.GetElapsedTime(since, now) >= settle;
    }

    /// <summary>
    /// Makes it a fact that Kubernetes has not run such a pod, or has not ended it, for longer than the grace period, as far as was seen.
    /// </summary>
    public SnapshotLive? WithPatience(string name, SnapshotLive? pod, TimeSpan grace, TimeProvider time)
    {
        if (pod is not ({ Uid: var uid } and ({ WaitingReason: not null } or { Terminating: true })))
        {
            _waiting.Remove(name);
            return pod;
        }

        var now = time.GetTimestamp();
        if (!_waiting.TryGetValue(name, out var waiting) || waiting.PodUid != uid)
        {
            _waiting[name] = waiting = (uid, now);
        }

        return pod with
        {
            CannotStart = time.GetElapsedTime(waiting.Since, now) >= grace,
        };
    }

    public void ForgetAllBut(IReadOnlySet<int> indexes)
    {
        int[] known = [.. _sealedDuring.Keys, .. _ending.Keys, .. _missing.Keys];
        foreach (var gone in known.Where(index => !indexes.Contains(index)))
        {
            _missing.Remove(gone);
            _sealedDuring.Remove(gone);
            _ending.Remove(gone);
        }
    }
}
