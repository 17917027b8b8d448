namespace GitOpsOperator.TestKit;

/// <summary>
/// Polls until a condition holds. A wait fails with its last result when that result stops changing (see <see cref="StallTimer"/>), or
/// when the test's time is over.
/// </summary>
public static class Eventually
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(2);

    public static async Task SucceedsAsync(Func<Task> attempt, Func<string> context, CancellationToken cancellationToken)
    {
        var deadline = new Deadline();
        while (true)
        {
            var start = TimeProvider.System.GetTimestamp();
            try
            {
                await attempt();
                return;
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                if (deadline.Check(() => $"{e.Message}\n{context()}") is { } failure)
                {
                    throw new TimeoutException(failure, e);
                }

                await Task.Delay(PauseAfter(start, Interval), cancellationToken);
            }
        }
    }

    public static Task TrueAsync(Func<bool> condition, string description, CancellationToken cancellationToken) =>
        TrueAsync(condition, () => description, cancellationToken);

    public static Task TrueAsync(Func<bool> condition, Func<string> context, CancellationToken cancellationToken) =>
        SucceedsAsync(
            () => condition() ? Task.CompletedTask : throw new InvalidOperationException("the condition is false"),
            context,
            cancellationToken
        );

    /// <summary>Polls until the result satisfies a condition. An exception from <paramref name="query"/> aborts the wait.</summary>
    /// <param name="describe">Formats a result for the failure message.</param>
    public static async Task<T> ReturnsAsync<T>(
        Func<Task<T>> query,
        Func<T, bool> desired,
        Func<T, string> describe,
        CancellationToken cancellationToken
    )
    {
        var deadline = new Deadline();
        while (true)
        {
            var start = TimeProvider.System.GetTimestamp();
            var result = await query();
            if (desired(result))
            {
                return result;
            }

            if (deadline.Check(() => describe(result)) is { } failure)
            {
                throw new TimeoutException(failure);
            }

            await Task.Delay(PauseAfter(start, Interval), cancellationToken);
        }
    }

    /// <summary>
    /// Returns the pause before the next poll. Many polls start a process, so a slow poll is followed by a longer pause. Otherwise the
    /// polls would take the CPU from the programs that they wait for.
    /// </summary>
    /// <param name="start">The timestamp at which the last poll started.</param>
    public static TimeSpan PauseAfter(long start, TimeSpan shortest) =>
        TimeSpan.FromTicks(Math.Clamp(6 * TimeProvider.System.GetElapsedTime(start).Ticks, shortest.Ticks, MaxPause.Ticks));

    private sealed class Deadline
    {
        /// <summary>Formatting a result can be expensive, so the many short waits never do it.</summary>
        private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(30);

        private readonly long _start = TimeProvider.System.GetTimestamp();
        private readonly TimeSpan _limit = TestWaitLimit.Left;
        private readonly StallTimer _stall = new(StallTimer.DefaultLimit, TimeProvider.System);
        private TimeSpan _nextSample = SampleInterval;
        private string _sample = "";

        /// <summary>Returns the failure message if the wait must end, else null.</summary>
        /// <param name="describe">Formats the last result.</param>
        public string? Check(Func<string> describe)
        {
            var elapsed = TimeProvider.System.GetElapsedTime(_start);
            if (elapsed > _limit)
            {
                return $"Timed out after {_limit.TotalSeconds:0} s. Last result: {describe()}";
            }

            if (elapsed > _nextSample)
            {
                (_sample, _nextSample) = (describe(), elapsed + SampleInterval);
            }

            _stall.Observe(_sample);
            return _stall.HasExpired ? $"Gave up: {_stall.Failure}. Last result: {describe()}" : null;
        }
    }
}
