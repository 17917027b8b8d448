namespace GitOpsOperator.Reconcile.Loop;

/// <summary>
/// Limits how many clusters execute a step at the same time. If thousands took their next step together, the API server could not report
/// changes in time, and every step would be decided on an outdated observation.
/// </summary>
/// <param name="most">Greatest number of steps at the same time.</param>
/// <param name="time">Measures how long a step takes. Null: it keeps its turn until it ends.</param>
#pragma warning disable CA1001 // A semaphore whose wait handle is never taken holds nothing that would have to be disposed of.
public sealed class StepConcurrencyLimiter(int most, TimeProvider? time = null)
#pragma warning restore CA1001
{
    /// <summary>Default limit: more than an API server answers at once, and few enough for each step to end in time.</summary>
    public const int Usual = 64;

    /// <summary>
    /// After this time a step waits for a server, such as one that loads a large configuration, and not for the API server. It gives its
    /// turn to others.
    /// </summary>
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _free = new(most);
    private int _waiting;

    /// <summary>The number of clusters that wait for their turn.</summary>
    internal int Waiting => Volatile.Read(ref _waiting);

    /// <summary>Waits for a free turn, in the order of arrival. Dispose of the turn to free it.</summary>
    public async Task<Turn> TakeAsync(CancellationToken cancellationToken)
    {
        var free = _free.WaitAsync(cancellationToken);
        if (free.IsCompletedSuccessfully)
        {
            return new(_free, hasWaited: false, time);
        }

        Interlocked.Increment(ref _waiting);
        try
        {
            await free;
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }

        return new(_free, hasWaited: true, time);
    }

    /// <summary>The right to execute a step.</summary>
    public sealed class Turn : IDisposable
    {
        private readonly ITimer? _end;
        private SemaphoreSlim? _free;

        internal Turn(SemaphoreSlim free, bool hasWaited, TimeProvider? time)
        {
            _free = free;
            HasWaited = hasWaited;
            _end = time?.CreateTimer(_ => End(), state: null, Longest, Timeout.InfiniteTimeSpan);
        }

        /// <summary>Whether the caller had to wait, so that its observation is outdated.</summary>
        public bool HasWaited { get; }

        public void Dispose()
        {
            _end?.Dispose();
            End();
        }

        private void End() => Interlocked.Exchange(ref _free, null)?.Release();
    }
}
