namespace GitOpsOperator.TestKit.Runs;

/// <summary>
/// Aborts a wait that can no longer succeed: a process has exited, the run makes no progress, or the test's time is over.
/// </summary>
/// <param name="findExit">Describes a process that has exited unexpectedly. Returns null while all processes run.</param>
/// <param name="readProgress">Returns a value that changes whenever the run makes progress.</param>
/// <param name="describe">Returns the last status and log lines for the failure message.</param>
internal sealed class RunWatchdog(Func<string?> findExit, Func<string> readProgress, Func<CancellationToken, Task<string>> describe)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    /// <summary>The longest time without progress. Raise it in a test that waits for one of the operator's longer timers.</summary>
    public TimeSpan StallLimit { get; set; } = StallTimer.DefaultLimit;

    /// <summary>Runs <paramref name="wait"/>, which starts before this method first yields.</summary>
    /// <param name="expected">The awaited event, for the failure message.</param>
    /// <exception cref="TimeoutException">The wait was aborted.</exception>
    public async Task<T> GuardAsync<T>(string expected, Func<CancellationToken, Task<T>> wait, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var waiting = wait(stop.Token);
        var watching = WatchAsync(stop.Token);
        var first = await Task.WhenAny(waiting, watching);
        await stop.CancelAsync();

        // The other task was just canceled.
        await (first == waiting ? watching : (Task)waiting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (first == waiting || waiting.IsCompletedSuccessfully)
        {
            return await waiting;
        }

        var cause = await watching;
        throw new TimeoutException($"Gave up waiting for {expected}: {cause}.\n{await describe(cancellationToken)}");
    }

    /// <summary>Polls until <paramref name="holds"/> returns true.</summary>
    /// <inheritdoc cref="GuardAsync"/>
    public Task UntilAsync(string expected, Func<CancellationToken, Task<bool>> holds, CancellationToken cancellationToken) =>
        PollAsync(expected, holds, result => result, cancellationToken);

    /// <summary>Polls until <paramref name="read"/> returns an accepted value, and returns that value.</summary>
    /// <inheritdoc cref="GuardAsync"/>
    public Task<T> PollAsync<T>(
        string expected,
        Func<CancellationToken, Task<T>> read,
        Func<T, bool> accepts,
        CancellationToken cancellationToken
    ) =>
        GuardAsync(
            expected,
            async token =>
            {
                while (true)
                {
                    var start = TimeProvider.System.GetTimestamp();
                    var value = await read(token);
                    if (accepts(value))
                    {
                        return value;
                    }

                    await Task.Delay(Eventually.PauseAfter(start, Interval), token);
                }
            },
            cancellationToken
        );

    /// <summary>Completes with the reason why waiting is pointless.</summary>
    private async Task<string> WatchAsync(CancellationToken cancellationToken)
    {
        var start = TimeProvider.System.GetTimestamp();
        var timeLeft = TestWaitLimit.Left;
        var stall = new StallTimer(StallLimit, TimeProvider.System);
        while (TimeProvider.System.GetElapsedTime(start) < timeLeft)
        {
            await Task.Delay(Interval, cancellationToken);
            if (findExit() is { } exit)
            {
                return exit;
            }

            stall.Observe(readProgress());
            if (stall.HasExpired)
            {
                return stall.Failure;
            }
        }

        return "the test's time limit is reached";
    }
}
