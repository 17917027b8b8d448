using GitOpsOperator.Drift.Cache;

namespace GitOpsOperator.Reconcile.Loop;

/// <summary>Schedules a cluster's next reconcile pass. The pass starts after a delay, or earlier if a change is signaled.</summary>
/// <param name="requests">Signaled when a new manifest arrives or an immediate pass is requested.</param>
/// <param name="cluster">Signaled when one of the cluster's Kubernetes objects changes.</param>
/// <param name="admission">Signaled when a postponed step may be able to run.</param>
internal sealed class PassSchedule(
    ReconcileTiming timing,
    TimeProvider time,
    ChangeSignal requests,
    ChangeSignal cluster,
    ChangeSignal admission
)
{
    private int _waits;
    private bool _isPostponed;
    private (long Requests, long Cluster, long Admission) _seen;

    /// <summary>The number of consecutive failed reconcile passes.</summary>
    public int Failures { get; private set; }

    /// <summary>True if so many consecutive reconcile passes have failed that the retry backoff has reached its maximum.</summary>
    public bool HasFailedForLong => Failures > 0 && Pause >= timing.Failure.Max;

    /// <summary>The maximum delay before the next reconcile pass.</summary>
    public TimeSpan Pause { get; private set; }

    /// <summary>
    /// Marks the start of a reconcile pass. Call this method before reading any state, so that every change after the read triggers another
    /// pass.
    /// </summary>
    public void Begin() => _seen = (requests.Count, cluster.Count, admission.Count);

    /// <summary>
    /// Waits until a new manifest arrives or a reconcile pass is requested. Only events after the last call to <see cref="Begin"/> count.
    /// </summary>
    public Task WaitForRequestAsync(CancellationToken cancellationToken) => requests.WaitAsync(_seen.Requests, cancellationToken);

    /// <summary>Schedules the next reconcile pass without a delay, because a step has completed.</summary>
    public void AfterStep() => Set(TimeSpan.Zero, waits: 0, isPostponed: false);

    /// <summary>Schedules the next reconcile pass with backoff while the cluster waits for an expected event.</summary>
    /// <param name="due">The time until a pending timeout expires and changes the observed state, or null if no timeout is pending.</param>
    /// <param name="isPostponed">True if <c>IAdmission</c> has postponed the step.</param>
    public void AfterWaiting(TimeSpan? due, bool isPostponed)
    {
        var waits = _waits + 1;
        var pause = timing.Progress.After(waits);
        if (due > TimeSpan.Zero && due < pause)
        {
            pause = due.Value;
        }

        Set(pause, waits, isPostponed);
    }

    /// <summary>
    /// Schedules the next reconcile pass after the resync interval. Called when the cluster has converged, or when its change is blocked or
    /// refused.
    /// </summary>
    /// <param name="isPostponed">True if <c>IAdmission</c> has postponed the step.</param>
    public void AfterRest(bool isPostponed) => Set(timing.Resync, waits: 0, isPostponed);

    /// <summary>Schedules a retry of a failed reconcile pass with backoff.</summary>
    public void AfterFailure()
    {
        Failures++;
        _isPostponed = false;
        Pause = timing.Failure.After(Failures);
    }

    /// <summary>Waits until the next reconcile pass is due.</summary>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        if (Pause == TimeSpan.Zero)
        {
            return;
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var pause = Task.Delay(Pause, time, stop.Token);
        List<Task> wakers = [pause, requests.WaitAsync(_seen.Requests, stop.Token)];

        // Ignore changes to Kubernetes objects after a failed pass. Otherwise, a pass that changes an object and then fails would trigger
        // its own retry and bypass the backoff.
        if (Failures == 0)
        {
            wakers.Add(cluster.WaitAsync(_seen.Cluster, stop.Token));
        }

        // Wake this cluster on a signal from IAdmission only if the cluster has a postponed step. Otherwise, each signal would wake every
        // cluster.
        if (_isPostponed)
        {
            wakers.Add(admission.WaitAsync(_seen.Admission, stop.Token));
        }

        var woken = await Task.WhenAny(wakers);

        // Cancel synchronously. Only timers and signals are registered on the token, so the callbacks do not need another thread.
        stop.Cancel();
        cancellationToken.ThrowIfCancellationRequested();
        if (woken != pause)
        {
            await Task.Delay(timing.MinInterval, time, cancellationToken);
        }
    }

    private void Set(TimeSpan pause, int waits, bool isPostponed)
    {
        Failures = 0;
        Pause = pause;
        _waits = waits;
        _isPostponed = isPostponed;
    }
}
