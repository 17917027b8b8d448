namespace GitOpsOperator.Domains.Etcd.Live.Timers;

/// <summary>
/// Measures how long a member has been unresponsive. The timer tracks the total duration and, separately, the portion during which
/// Kubernetes was running the member. The timer counts only time that this operator process observed, and it uses the monotonic clock. An
/// operator restart or a clock jump therefore never shortens the grace period.
/// </summary>
internal sealed class UnresponsiveMemberTimer
{
    /// <summary>
    /// The maximum number of consecutive container restarts that reset the grace period. The kubelet can restart a crash-looping member
    /// more often than once per grace period. Without this limit, such a member would reset the timer forever.
    /// </summary>
    private const int MaxGraceResets = 3;

    private readonly long _unresponsiveSince;
    private long? _graceStart;
    private EtcdRun? _previousRun;
    private int _graceResetCount;

    /// <param name="run">The current run of the member's container, or null if Kubernetes is not running it.</param>
    public UnresponsiveMemberTimer(EtcdRun? run, long now)
    {
        _unresponsiveSince = now;
        _previousRun = run;
        _graceStart = run is null ? null : now;
    }

    public EndpointLive RecordUnresponsiveObservation(EtcdRun? run, WaitLimits limits, long now, TimeProvider time)
    {
        UpdateGraceStart(run, now);
        _previousRun = run;

        var mayStillBeLoading = run is { IsStarting: true } && _graceResetCount < MaxGraceResets;
        var timeLimit = mayStillBeLoading ? limits.Startup : limits.Grace;
        var isBeyondGrace = _graceStart is { } graceStart && time.GetElapsedTime(graceStart, now) >= timeLimit;
        if (isBeyondGrace)
        {
            return new EndpointLive.Unreachable(IsBeyondGrace: true);
        }

        var totalDowntime = time.GetElapsedTime(_unresponsiveSince, now);
        return new EndpointLive.Unreachable(IsBeyondGrace: false) { CannotStart = totalDowntime >= timeLimit };
    }

    private void UpdateGraceStart(EtcdRun? run, long now)
    {
        if (run is not { } currentRun)
        {
            _graceStart = null;
            return;
        }

        var isUninterrupted = _graceStart is not null && _previousRun is { } previousRun && currentRun.IsContinuationOf(previousRun);
        if (!isUninterrupted)
        {
            _graceStart = now;
            _graceResetCount = 0;
            return;
        }

        var hasContainerRestarted = currentRun.Restarts != _previousRun?.Restarts;
        if (hasContainerRestarted && _graceResetCount < MaxGraceResets)
        {
            _graceStart = now;
            _graceResetCount++;
        }
    }
}

/// <summary>One run of a member's container on a ready node.</summary>
/// <param name="NodeReadySince">
/// The time at which the node became ready, as reported by the node. If this value changes, the node had an outage between two
/// observations.
/// </param>
internal readonly record struct EtcdRun(string PodUid, int Restarts, DateTime? NodeReadySince)
{
    /// <inheritdoc cref="PodLive.IsStarting"/>
    public bool IsStarting { get; init; }

    /// <summary>
    /// Returns the current run of the member's container, or null if Kubernetes is not running the member or the node is not ready. Also
    /// returns null for a ready pod. A ready pod proves that the member still responds to the kubelet, so the member must not be considered
    /// lost.
    /// </summary>
    public static EtcdRun? FromPod(PodLive? pod, DateTime? nodeReadySince) =>
        pod is { WaitingReason: null, NodeNotReadyReason: null, Ready: false }
            ? new(pod.Uid, pod.RestartCount, nodeReadySince) { IsStarting = pod.IsStarting }
            : null;

    /// <summary>
    /// Returns true if both runs belong to the same pod and the node remained ready between them. The container may have restarted.
    /// </summary>
    public bool IsContinuationOf(EtcdRun previousRun) => PodUid == previousRun.PodUid && NodeReadySince == previousRun.NodeReadySince;
}
