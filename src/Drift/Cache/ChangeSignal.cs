namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Counts changes and wakes the tasks that are waiting for the next change. A task first reads the count and then waits, so it cannot miss
/// a change between those two steps. Tasks resume directly in their own synchronization context rather than on the thread pool.
/// Single-threaded code therefore runs in a deterministic order.
/// </summary>
public sealed class ChangeSignal
{
    private readonly Lock _lock = new();
    private readonly HashSet<TaskCompletionSource> _waiting = [];
    private long _count;

    public long Count => Interlocked.Read(ref _count);

    /// <summary>Counts a change and wakes all waiters.</summary>
    public void Notify()
    {
        TaskCompletionSource[] notified;
        lock (_lock)
        {
            Interlocked.Increment(ref _count);
            notified = [.. _waiting];
            _waiting.Clear();
        }

        foreach (var waiter in notified)
        {
            waiter.TrySetResult();
        }
    }

    /// <summary>Waits until the count differs from <paramref name="seen"/>.</summary>
    public async Task WaitAsync(long seen, CancellationToken cancellationToken)
    {
        var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (_count != seen)
            {
                return;
            }

            _waiting.Add(waiter);
        }

        await using var registration = cancellationToken.UnsafeRegister(
            (_, cancelled) =>
            {
                lock (_lock)
                {
                    _waiting.Remove(waiter);
                }

                waiter.TrySetCanceled(cancelled);
            },
            null
        );
        await waiter.Task;
    }
}
