namespace GitOpsOperator.Reconcile.Caching;

/// <summary>Runs requests that can take longer than their callers may wait, and keeps each result for a short time.</summary>
/// <param name="lifetime">The age from which a result is requested again.</param>
internal sealed class BackgroundResults<T>(TimeProvider time, TimeSpan lifetime)
{
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Attempt> _attempts = new(StringComparer.Ordinal);

    /// <param name="requestAsync">Must have its own deadline.</param>
    /// <param name="maxWait">Counts from the start of the request, so that one request does not delay several calls in a row.</param>
    /// <param name="pending">The value to return while there is no result.</param>
    public async Task<T> GetAsync(string key, Func<Task<T>> requestAsync, TimeSpan maxWait, T pending, CancellationToken cancellationToken)
    {
        var attempt = FindOrStart(key, requestAsync);
        var remaining = maxWait - time.GetElapsedTime(attempt.StartedAt);
        try
        {
            return (await attempt.Request.WaitAsync(remaining > TimeSpan.Zero ? remaining : TimeSpan.Zero, time, cancellationToken)).Value;
        }
        catch (TimeoutException) when (!attempt.Request.IsFaulted)
        {
            // A server that is always slow must not make the status alternate. A server that has become slower may be failing.
            return attempt.Previous is { } previous && time.GetElapsedTime(attempt.StartedAt) < 2 * previous.Duration
                ? previous.Value
                : pending;
        }
    }

    private Attempt FindOrStart(string key, Func<Task<T>> requestAsync)
    {
        lock (_lock)
        {
            foreach (var unused in _attempts.Where(entry => HasExpired(entry.Value, Retention)).ToList())
            {
                _attempts.Remove(unused.Key);
            }

            if (_attempts.TryGetValue(key, out var last) && !HasExpired(last, lifetime))
            {
                return last;
            }

            var startedAt = time.GetTimestamp();
            return _attempts[key] = new(MeasureAsync(requestAsync, startedAt), startedAt, last?.Result);
        }
    }

    private bool HasExpired(Attempt attempt, TimeSpan age) =>
        attempt.Request.IsCompleted && time.GetElapsedTime(attempt.StartedAt) > (attempt.Result?.Duration ?? TimeSpan.Zero) + age;

    private async Task<Result> MeasureAsync(Func<Task<T>> requestAsync, long startedAt) =>
        new(await requestAsync(), time.GetElapsedTime(startedAt));

    private sealed record Result(T Value, TimeSpan Duration);

    private sealed record Attempt(Task<Result> Request, long StartedAt, Result? Previous)
    {
        public Result? Result => Request.IsCompletedSuccessfully ? Request.Result : null;
    }
}
