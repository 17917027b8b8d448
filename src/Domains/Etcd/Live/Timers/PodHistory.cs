namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>Tracks how long a cluster's pods have been missing, waiting or terminating across observations.</summary>
internal sealed class PodHistory
{
    private readonly Dictionary<int, (string PodUid, int Restarts)> _sealedDuring = [];
    private readonly Dictionary<int, (string PodUid, long Since)> _ending = [];
    private readonly Dictionary<int, long> _missing = [];
    private readonly Dictionary<string, (string PodUid, long Since)> _waiting = [];

    /// <summary>
    /// Returns true if the member's container started after the operator first observed the sealed boot ConfigMap (see
    /// <c>BootLive.Sealed</c>). This method compares successive observations instead of timestamps, because node clocks are unreliable.
    /// Returns false for a container that existed at the first such observation, because that container may have started before the
    /// ConfigMap was sealed.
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
    /// Returns whether a member's pod is stuck terminating. The time is measured from the first observation of the terminating pod, so
    /// clock skew has no effect.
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

    /// <summary>Returns whether a StatefulSet has been without a pod for longer than pod creation normally takes.</summary>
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
    /// Sets <c>CannotStart</c> on a snapshot or restore pod if the pod has been waiting or terminating for longer than the grace period.
    /// </summary>
    public SnapshotLive? MarkIfStuck(string name, SnapshotLive? pod, TimeSpan grace, TimeProvider time)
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
