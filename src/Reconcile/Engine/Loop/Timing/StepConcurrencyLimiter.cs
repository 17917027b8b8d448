namespace GitOpsOperator.Reconcile.Engine.Loop.Timing;

/// <summary>
/// Limits how many clusters execute a step at the same time. If thousands of steps ran concurrently, the API server's watch events would
/// lag, and every decision would use an outdated observation.
/// </summary>
/// <param name="time">
/// The clock that determines when a slow step stops counting against the limit. If null, every step counts until it finishes.
/// </param>
#pragma warning disable CA1001 // SemaphoreSlim needs disposal only if its wait handle is used.
public sealed class StepConcurrencyLimiter(int maxSteps, TimeProvider? time = null)
#pragma warning restore CA1001
{
    /// <summary>
    /// The default number of concurrent steps. This number is high enough to keep the API server busy, and low enough for each step to
    /// finish within its timeout.
    /// </summary>
    public const int DefaultLimit = 64;

    /// <summary>
    /// The time after which a running step stops counting against the concurrency limit. A step that takes longer is usually waiting for a
    /// managed server, for example while the server loads a large configuration. Such a step puts no load on the API server.
    /// </summary>
    public static readonly TimeSpan MaxHoldTime = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _semaphore = new(maxSteps);
    private int _waitingCount;

    internal int WaitingCount => Volatile.Read(ref _waitingCount);

    /// <summary>
    /// Waits for permission to execute a step. Callers are served in the order of arrival. Dispose of the result when the step has
    /// finished.
    /// </summary>
    public async Task<Permit> AcquireAsync(CancellationToken cancellationToken)
    {
        var waitTask = _semaphore.WaitAsync(cancellationToken);
        if (waitTask.IsCompletedSuccessfully)
        {
            return new(_semaphore, hasWaited: false, time);
        }

        Interlocked.Increment(ref _waitingCount);
        try
        {
            await waitTask;
        }
        finally
        {
            Interlocked.Decrement(ref _waitingCount);
        }

        return new(_semaphore, hasWaited: true, time);
    }

    public sealed class Permit : IDisposable
    {
        private readonly ITimer? _releaseTimer;
        private SemaphoreSlim? _semaphore;

        internal Permit(SemaphoreSlim semaphore, bool hasWaited, TimeProvider? time)
        {
            _semaphore = semaphore;
            HasWaited = hasWaited;
            _releaseTimer = time?.CreateTimer(_ => Release(), state: null, MaxHoldTime, Timeout.InfiniteTimeSpan);
        }

        /// <summary>
        /// True if the caller had to wait for permission. In that case, the caller's observation of the cluster is outdated.
        /// </summary>
        public bool HasWaited { get; }

        public void Dispose()
        {
            _releaseTimer?.Dispose();
            Release();
        }

        private void Release() => Interlocked.Exchange(ref _semaphore, null)?.Release();
    }
}
