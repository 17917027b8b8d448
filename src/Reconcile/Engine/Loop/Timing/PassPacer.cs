namespace GitOpsOperator.Reconcile.Engine.Loop.Timing;

/// <summary>
/// Starts reconcile passes one by one while the CPU is saturated. If hundreds of passes shared the CPU, their TLS handshakes and queries
/// would time out, healthy members would appear unresponsive, and the retries would keep the CPU saturated. A pass that waits for the
/// network delays no other pass.
/// </summary>
#pragma warning disable CA1001 // SemaphoreSlim needs disposal only if its wait handle is used.
internal sealed class PassPacer
#pragma warning restore CA1001
{
    /// <summary>Limits the wait, so that other work in the process cannot starve the passes.</summary>
    private const int MaxYields = 4;

    private readonly SemaphoreSlim _semaphore = new(1);

    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        await _semaphore.WaitAsync(cancellationToken);

        // A simulation runs its passes in its own context. Their order must not depend on unrelated work in the thread pool.
        var usesThreadPool = SynchronizationContext.Current is null;
        for (var yieldCount = 0; usesThreadPool && yieldCount < MaxYields && ThreadPool.PendingWorkItemCount > 0; yieldCount++)
        {
            // The continuation is queued behind the work of the running passes.
            await Task.Yield();
        }

        _semaphore.Release();
    }
}
