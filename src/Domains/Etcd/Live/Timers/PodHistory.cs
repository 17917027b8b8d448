using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Domains.Etcd.Live.Timers;

/// <summary>Tracks across observations whether a cluster's pods are missing, waiting, starting or terminating.</summary>
internal sealed class PodHistory
{
    private readonly Dictionary<int, (string PodUid, int Restarts)> _runsAtSeal = [];
    private readonly Dictionary<int, (string PodUid, int Restarts)> _startedRuns = [];
    private readonly ConditionTimer<int> _terminatingTimer = new();
    private readonly ConditionTimer<int> _missingTimer = new();
    private readonly ConditionTimer<int> _unscheduledTimer = new();
    private readonly ConditionTimer<string> _waitingTimer = new();
    private readonly ConditionTimer<string> _runningTimer = new();

    /// <summary>
    /// Returns true if the member's container started after the operator first observed the sealed boot ConfigMap (see
    /// <see cref="BootLive.IsSealed"/>). This method compares successive observations instead of timestamps, because node clocks are
    /// unreliable. Returns false for a container that existed at the first such observation, because that container may have started
    /// before the ConfigMap was sealed.
    /// </summary>
    public bool TrackWhetherStartedAfterSeal(int memberIndex, BootLive? boot, PodLive? pod)
    {
        if (boot is not { IsSealed: true })
        {
            _runsAtSeal.Remove(memberIndex);
            return false;
        }

        if (!_runsAtSeal.TryGetValue(memberIndex, out var runAtSeal))
        {
            _runsAtSeal[memberIndex] = (pod?.Uid ?? "", pod?.RestartCount ?? 0);
            return false;
        }

        return pod is not null && (pod.Uid != runAtSeal.PodUid || pod.RestartCount > runAtSeal.Restarts);
    }

    /// <summary>Returns whether the member's container is running, but has neither responded nor been ready since it started.</summary>
    public bool TrackWhetherStillStarting(int memberIndex, PodLive pod, bool responds)
    {
        var currentRun = (pod.Uid, pod.RestartCount);
        if (responds || pod.Ready)
        {
            _startedRuns[memberIndex] = currentRun;
        }

        var hasFinishedStartup = _startedRuns.GetValueOrDefault(memberIndex) == currentRun;
        return pod.IsStarting && !hasFinishedStartup;
    }

    /// <summary>
    /// Returns whether a member's pod is stuck terminating. The time is measured from the first observation of the terminating pod, so
    /// clock skew has no effect.
    /// </summary>
    public bool TrackWhetherStuckTerminating(int memberIndex, PodLive pod, TimeProvider time)
    {
        var terminatingPodUid = pod.TerminationTimeout is null ? null : pod.Uid;
        var terminatingFor = _terminatingTimer.ObserveAndGetDuration(memberIndex, terminatingPodUid, time);
        return terminatingFor > pod.TerminationTimeout;
    }

    public bool TrackWhetherUnscheduledForLong(int memberIndex, PodLive pod, TimeProvider time) =>
        _unscheduledTimer.ObserveAndGetDuration(memberIndex, pod.Node is null ? pod.Uid : null, time) > WaitLimits.Provisioning;

    /// <summary>Returns whether a StatefulSet has been without a pod for longer than pod creation normally takes.</summary>
    public bool TrackWhetherPodIsMissing(MemberLive member, TimeSpan settle, TimeProvider time) =>
        _missingTimer.ObserveAndGetDuration(member.Index, member is { StatefulSet.Terminating: false, Pod: null } ? true : null, time)
        >= settle;

    public SnapshotLive? MarkIfStuck(string podName, SnapshotLive? pod, WaitLimits limits, TimeProvider time)
    {
        var isWaiting = pod is { WaitingReason: not null } or { Terminating: true };
        var isRunning = !isWaiting && pod is { State: SnapshotState.InProgress };
        var runningFor = _runningTimer.ObserveAndGetDuration(podName, isRunning ? pod?.Uid : null, time);
        if (isRunning && pod is not null && runningFor > limits.ToolPod)
        {
            return MarkAsTimedOut(pod, podName);
        }

        var waitingFor = _waitingTimer.ObserveAndGetDuration(podName, isWaiting ? pod?.Uid : null, time);
        if (isWaiting && pod is not null && waitingFor is { } waitTime)
        {
            return ApplyWaitLimits(pod, waitTime, limits);
        }

        return pod;
    }

    private static SnapshotLive MarkAsTimedOut(SnapshotLive pod, string podName) =>
        pod with
        {
            State = SnapshotState.Failed,
            Error = $"pod {podName} exceeded its time limit. For slow storage, raise spec.grace",
        };

    private static SnapshotLive ApplyWaitLimits(SnapshotLive pod, TimeSpan waitTime, WaitLimits limits) =>
        pod with
        {
            CannotStart = waitTime >= limits.Grace,
            IsProvisioning = pod.IsProvisioning && waitTime < WaitLimits.Provisioning,
        };

    public void ForgetAllBut(IReadOnlySet<int> indexes)
    {
        _runsAtSeal.KeepOnly(indexes);
        _startedRuns.KeepOnly(indexes);
        _missingTimer.ForgetAllBut(indexes);
        _terminatingTimer.ForgetAllBut(indexes);
        _unscheduledTimer.ForgetAllBut(indexes);
    }
}
