namespace GitOpsOperator.Reconcile.Objects.Caching;

/// <summary>Runs requests that can take longer than their callers may wait, and keeps each result for a short time.</summary>
/// <param name="lifetime">The age from which a result is requested again.</param>
internal sealed class BackgroundResults<T>(TimeProvider time, TimeSpan lifetime)
{
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Attempt> _attemptsByKey = new(StringComparer.Ordinal);

    /// <param name="requestAsync">Must have its own deadline.</param>
    /// <param name="maxWait">Counts from the start of the request, so that one request does not delay several calls in a row.</param>
    /// <param name="pendingValue">The value to return while there is no result.</param>
    public async Task<T> GetAsync(
        string key,
        Func<Task<T>> requestAsync,
        TimeSpan maxWait,
        T pendingValue,
        CancellationToken cancellationToken
    )
    {
        var attempt = FindOrStartAttempt(key, requestAsync);
        var remainingWait = maxWait - time.GetElapsedTime(attempt.StartedAt);
        var timeout = remainingWait > TimeSpan.Zero ? remainingWait : TimeSpan.Zero;
        try
        {
            var timedResult = await attempt.Request.WaitAsync(timeout, time, cancellationToken);
            return timedResult.Value;
        }
        catch (TimeoutException) when (!attempt.Request.IsFaulted)
        {
            // A server that is always slow must not make the status alternate. A server that has become slower may be failing.
            return attempt.Previous is { } previousResult && !HasSlowedDown(attempt, previousResult) ? previousResult.Value : pendingValue;
        }
    }

    private bool HasSlowedDown(Attempt attempt, Result previousResult) =>
        time.GetElapsedTime(attempt.StartedAt) >= 2 * previousResult.Duration;

    private Attempt FindOrStartAttempt(string key, Func<Task<T>> requestAsync)
    {
        lock (_lock)
        {
            RemoveUnusedAttempts();
            if (_attemptsByKey.TryGetValue(key, out var lastAttempt) && !HasExpired(lastAttempt, lifetime))
            {
                return lastAttempt;
            }

            var startedAt = time.GetTimestamp();
            var newAttempt = new Attempt(RunTimedRequestAsync(requestAsync, startedAt), startedAt, lastAttempt?.Result);
            _attemptsByKey[key] = newAttempt;
            return newAttempt;
        }
    }

    /// <summary>The caller must hold the lock.</summary>
    private void RemoveUnusedAttempts()
    {
        var unusedKeys = _attemptsByKey.Keys.Where(key => HasExpired(_attemptsByKey[key], Retention)).ToList();
        foreach (var unusedKey in unusedKeys)
        {
            _attemptsByKey.Remove(unusedKey);
        }
    }

    private bool HasExpired(Attempt attempt, TimeSpan maxAge)
    {
        if (!attempt.Request.IsCompleted)
        {
            return false;
        }

        var requestDuration = attempt.Result?.Duration ?? TimeSpan.Zero;
        return time.GetElapsedTime(attempt.StartedAt) > requestDuration + maxAge;
    }

    private async Task<Result> RunTimedRequestAsync(Func<Task<T>> requestAsync, long startedAt) =>
        new(await requestAsync(), time.GetElapsedTime(startedAt));

    private sealed record Result(T Value, TimeSpan Duration);

    private sealed record Attempt(Task<Result> Request, long StartedAt, Result? Previous)
    {
        public Result? Result => Request.IsCompletedSuccessfully ? Request.Result : null;
    }
}
