using System.Collections.Concurrent;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>Runs asynchronous continuations in order on the calling thread, so that the same seed always produces the same run.</summary>
internal sealed class SingleThread : SynchronizationContext
{
    private readonly ConcurrentQueue<(SendOrPostCallback Callback, object? State)> _due = new();

    public override void Post(SendOrPostCallback d, object? state) => _due.Enqueue((d, state));

    public override void Send(SendOrPostCallback d, object? state) => d(state);

    public override SynchronizationContext CreateCopy() => this;

    /// <summary>Runs the queued callbacks.</summary>
    /// <param name="maxCount">
    /// The maximum number of callbacks to run, which guards against endless loops. The remaining callbacks are kept in the queue.
    /// </param>
    public void RunDue(int maxCount = int.MaxValue)
    {
        for (var call = 0; call < maxCount && _due.TryDequeue(out var due); call++)
        {
            due.Callback(due.State);
        }
    }

    /// <summary>Whether any callbacks are queued.</summary>
    public bool IsDue => !_due.IsEmpty;
}
