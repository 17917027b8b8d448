namespace GitOpsOperator.Reconcile.Engine.Loop.Timing;

/// <summary>Schedules a cluster's next reconcile pass. The pass starts after a delay, or earlier if a change is signaled.</summary>
/// <param name="requestSignal">Signaled when a new manifest arrives or an immediate pass is requested.</param>
/// <param name="clusterSignal">Signaled when one of the cluster's Kubernetes objects changes.</param>
/// <param name="changeControlSignal">Signaled when a postponed step may be able to run.</param>
internal sealed class PassSchedule(
    ReconcileTiming timing,
    TimeProvider time,
    ChangeSignal requestSignal,
    ChangeSignal clusterSignal,
    ChangeSignal changeControlSignal
)
{
    private const int SlotsPerResync = 15;

    private int _waitCount;
    private bool _isPostponed;
    private (long Requests, long Cluster, long ChangeControl) _signalCounts;

    /// <summary>The number of consecutive failed reconcile passes.</summary>
    public int FailureCount { get; private set; }

    public bool HasReachedMaxBackoff => FailureCount > 0 && Delay >= timing.Failure.Max;

    /// <summary>The maximum delay before the next reconcile pass.</summary>
    public TimeSpan Delay { get; private set; }

    /// <summary>
    /// Marks the start of a reconcile pass. Call this method before reading any state, so that every change after the read triggers another
    /// pass.
    /// </summary>
    public void BeginPass() => _signalCounts = (requestSignal.Count, clusterSignal.Count, changeControlSignal.Count);

    /// <summary>
    /// Waits until a new manifest arrives or a reconcile pass is requested. Only events after the last call to <see cref="BeginPass"/>
    /// count.
    /// </summary>
    public Task WaitForRequestAsync(CancellationToken cancellationToken) =>
        requestSignal.WaitAsync(_signalCounts.Requests, cancellationToken);

    public void ScheduleAfterStep() => SetDelay(TimeSpan.Zero, waitCount: 0, isPostponed: false);

    /// <summary>Schedules the next reconcile pass with backoff while the cluster waits for an expected event.</summary>
    /// <param name="dueIn">
    /// The time until a pending timeout expires and changes the observed state, or null if no timeout is pending.
    /// </param>
    public void ScheduleAfterWait(TimeSpan? dueIn, bool isPostponed)
    {
        var nextWaitCount = _waitCount + 1;
        var backoff = timing.Progress.GetDelay(nextWaitCount);
        var isDueDuringBackoff = dueIn > TimeSpan.Zero && dueIn < backoff;
        var delay = isDueDuringBackoff ? dueIn.GetValueOrDefault() : backoff;
        SetDelay(delay, nextWaitCount, isPostponed);
    }

    /// <summary>
    /// Moves the pass forward to the start of a time slot, so that idle clusters run in batches. A lone pass spends most of its time on
    /// waking threads and on CPU cache misses.
    /// </summary>
    public void ScheduleResync(bool isPostponed)
    {
        var ticksPerSlot = Math.Max(1, timing.Resync.Ticks / SlotsPerResync);
        var timeSinceSlotStart = TimeSpan.FromTicks(time.GetUtcNow().UtcTicks % ticksPerSlot);
        SetDelay(timing.Resync - timeSinceSlotStart, waitCount: 0, isPostponed);
    }

    public void ScheduleRetry()
    {
        FailureCount++;
        _isPostponed = false;
        Delay = timing.Failure.GetDelay(FailureCount);
    }

    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        if (Delay == TimeSpan.Zero)
        {
            return;
        }

        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var delay = Task.Delay(Delay, time, cancellation.Token);
        List<Task> triggers = [delay, .. StartSignalWaits(cancellation.Token)];
        var firstTrigger = await Task.WhenAny(triggers);

        // Cancel synchronously. Only timers and signals are registered on the token, so the callbacks do not need another thread.
        cancellation.Cancel();
        cancellationToken.ThrowIfCancellationRequested();
        var wasSignaled = firstTrigger != delay;
        if (wasSignaled)
        {
            await Task.Delay(timing.MinInterval, time, cancellationToken);
        }
    }

    private List<Task> StartSignalWaits(CancellationToken cancellationToken)
    {
        List<Task> waits = [requestSignal.WaitAsync(_signalCounts.Requests, cancellationToken)];

        // Ignore changes to Kubernetes objects after a failed pass. Otherwise, a pass that changes an object and then fails would trigger
        // its own retry and bypass the backoff.
        if (FailureCount == 0)
        {
            waits.Add(clusterSignal.WaitAsync(_signalCounts.Cluster, cancellationToken));
        }

        // Wake this cluster on a signal from IChangeControl only if the cluster has a postponed step. Otherwise, each signal would wake
        // every cluster.
        if (_isPostponed)
        {
            waits.Add(changeControlSignal.WaitAsync(_signalCounts.ChangeControl, cancellationToken));
        }

        return waits;
    }

    private void SetDelay(TimeSpan delay, int waitCount, bool isPostponed)
    {
        FailureCount = 0;
        Delay = delay;
        _waitCount = waitCount;
        _isPostponed = isPostponed;
    }
}
