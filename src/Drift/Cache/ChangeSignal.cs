namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Counts changes and wakes the tasks that are waiting for the next change. A task first reads the count and then waits, so it cannot miss
/// a change between those two steps. Tasks resume directly in their own synchronization context rather than on the thread pool.
/// Single-threaded code therefore runs in a deterministic order.
/// </summary>
public sealed class ChangeSignal
{
    private readonly Lock _lock = new();
    private readonly HashSet<TaskCompletionSource> _waiters = [];
    private long _count;

    public long Count => Interlocked.Read(ref _count);

    public void Notify()
    {
        TaskCompletionSource[] waiters;
        lock (_lock)
        {
            Interlocked.Increment(ref _count);
            waiters = [.. _waiters];
            _waiters.Clear();
        }

        foreach (var waiter in waiters)
        {
            waiter.TrySetResult();
        }
    }

    /// <summary>Waits until the count differs from <paramref name="lastCount"/>.</summary>
    public async Task WaitAsync(long lastCount, CancellationToken cancellationToken)
    {
        var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (_count != lastCount)
            {
                return;
            }

            _waiters.Add(waiter);
        }

        await using var registration = cancellationToken.UnsafeRegister((_, token) => CancelWaiter(waiter, token), state: null);
        await waiter.Task;
    }

    private void CancelWaiter(TaskCompletionSource waiter, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            _waiters.Remove(waiter);
        }

        waiter.TrySetCanceled(cancellationToken);
    }
}
