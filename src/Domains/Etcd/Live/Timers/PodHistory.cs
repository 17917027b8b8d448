using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>Tracks across observations whether a cluster's pods are missing, waiting, starting or terminating.</summary>
internal sealed class PodHistory
{
    private readonly Dictionary<int, (string PodUid, int Restarts)> _runsAtSeal = [];
    private readonly Dictionary<int, (string PodUid, int Restarts)> _startedRuns = [];
    private readonly ConditionTimer<int> _terminating = new();
    private readonly ConditionTimer<int> _missing = new();
    private readonly ConditionTimer<int> _unscheduled = new();
    private readonly ConditionTimer<string> _waiting = new();
    private readonly ConditionTimer<string> _running = new();

    /// <summary>
    /// Returns true if the member's container started after the operator first observed the sealed boot ConfigMap (see
    /// <c>BootLive.Sealed</c>). This method compares successive observations instead of timestamps, because node clocks are unreliable.
    /// Returns false for a container that existed at the first such observation, because that container may have started before the
    /// ConfigMap was sealed.
    /// </summary>
    public bool TrackStartedSealed(int index, BootLive? boot, PodLive? pod)
    {
        if (boot is not { Sealed: true })
        {
            _runsAtSeal.Remove(index);
            return false;
        }

        _runsAtSeal.TryAdd(index, (pod?.Uid ?? "", pod?.Restarts ?? 0));
        var (uidAtSeal, restartsAtSeal) = _runsAtSeal[index];
        bool IsLaterRun(PodLive current) => current.Uid != uidAtSeal || current.Restarts > restartsAtSeal;
        return pod is not null && IsLaterRun(pod);
    }

    /// <summary>Returns whether the member's container is running, but has neither responded nor been ready since it started.</summary>
    public bool TrackStarting(int index, PodLive pod, bool responds)
    {
        if (responds || pod.Ready)
        {
            _startedRuns[index] = (pod.Uid, pod.Restarts);
        }

        return pod.IsStarting && _startedRuns.GetValueOrDefault(index) != (pod.Uid, pod.Restarts);
    }

    /// <summary>
    /// Returns whether a member's pod is stuck terminating. The time is measured from the first observation of the terminating pod, so
    /// clock skew has no effect.
    /// </summary>
    public bool IsStuck(int index, PodLive pod, TimeProvider time) =>
        _terminating.Measure(index, pod.TerminationTimeout is null ? null : pod.Uid, time) > pod.TerminationTimeout;

    public bool IsUnscheduledForLong(int index, PodLive pod, TimeProvider time) =>
        _unscheduled.Measure(index, pod.Node is null ? pod.Uid : null, time) > WaitLimits.Provisioning;

    /// <summary>Returns whether a StatefulSet has been without a pod for longer than pod creation normally takes.</summary>
    public bool IsPodMissing(MemberLive member, TimeSpan settle, TimeProvider time) =>
        _missing.Measure(member.Index, member is { StatefulSet.Terminating: false, Pod: null } ? true : null, time) >= settle;

    public SnapshotLive? MarkIfStuck(string name, SnapshotLive? pod, WaitLimits limits, TimeProvider time)
    {
        var isWaiting = pod is { WaitingReason: not null } or { Terminating: true };
        var isRunning = !isWaiting && pod is { State: SnapshotState.InProgress };
        var runTime = _running.Measure(name, isRunning ? pod!.Uid : null, time);
        if (runTime > limits.ToolPod)
        {
            return pod! with
            {
                State = SnapshotState.Failed,
                Error = $"pod {name} exceeded its time limit. For slow storage, raise spec.grace",
            };
        }

        var waitTime = _waiting.Measure(name, isWaiting ? pod!.Uid : null, time);
        if (pod is null || waitTime is null)
        {
            return pod;
        }

        var isProvisioning = pod.IsProvisioning && waitTime < WaitLimits.Provisioning;
        return pod with { CannotStart = waitTime >= limits.Grace, IsProvisioning = isProvisioning };
    }

    public void ForgetAllBut(IReadOnlySet<int> indexes)
    {
        _runsAtSeal.KeepOnly(indexes);
        _startedRuns.KeepOnly(indexes);
        _missing.ForgetAllBut(indexes);
        _terminating.ForgetAllBut(indexes);
        _unscheduled.ForgetAllBut(indexes);
    }
}
