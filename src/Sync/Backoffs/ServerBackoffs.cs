using System.Collections.Concurrent;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Sync.Backoffs;

/// <summary>
/// Decides when the operator may call a server again. Git operations and API requests use the same rules: a rate limit suspends all calls
/// with the same server and login, and a server error suspends the calls for one repository. Each consecutive failure doubles the delay.
/// </summary>
public sealed class ServerBackoffs(TimeProvider time)
{
    private static readonly Backoff AfterError = new(TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(10));

    /// <summary>The delay after a rate limit response without a retry time. GitHub's documentation requires at least one minute.</summary>
    private static readonly Backoff AfterRateLimit = new(TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(10));

    /// <summary>Without this limit, an incorrect header or clock could suspend calls for a whole day.</summary>
    private static readonly TimeSpan MaxRequestedDelay = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<Key, Entry> _entries = [];
    private readonly ConcurrentDictionary<Key, WriteQueue> _writes = [];

    /// <summary>Returns the longest backoff that applies to a call, or null if the call can proceed.</summary>
    internal ActiveBackoff? FindLongestBackoff(ServerCall call)
    {
        lock (_lock)
        {
            return ListKeys(call).Select(_entries.GetValueOrDefault).OfType<Entry>().Where(IsActive).MaxBy(GetRemainingDelay)?.Backoff;
        }
    }

    /// <summary>Starts a backoff. If a longer backoff is already active, that backoff remains in effect.</summary>
    /// <returns>The backoff for this failure. Concurrent calls can fail differently, and each call must report its own error.</returns>
    internal ActiveBackoff RecordFailure(ServerCall call, ServerFailure failure)
    {
        var (scope, backoff) = failure switch
        {
            { Cause: BackoffCause.LoginRejected } => (call.RejectionScope, call.RejectionBackoff),
            { Cause: BackoffCause.RateLimited, RetryAfter: null } => (BackoffScope.Login, AfterRateLimit),
            { Cause: BackoffCause.RateLimited } => (BackoffScope.Login, AfterError),
            _ => (BackoffScope.Repository, AfterError),
        };
        var key = CreateKey(call, scope);
        lock (_lock)
        {
            var previousEntry = _entries.GetValueOrDefault(key);
            var failureCount = GetNextFailureCount(previousEntry);
            var delay = ExtendToRetryAfter(backoff.GetDelay(failureCount), failure.RetryAfter);
            var entry = new Entry(new(failure, time.GetUtcNow() + delay), time.GetTimestamp(), delay, failureCount);
            var hasLongerBackoff = previousEntry is not null && GetRemainingDelay(previousEntry) > delay;
            if (!hasLongerBackoff)
            {
                _entries[key] = entry;
            }
            return entry.Backoff;
        }
    }

    private int GetNextFailureCount(Entry? previousEntry)
    {
        if (previousEntry is null)
        {
            return 1;
        }

        // A call that fails during a backoff was sent before the backoff started, so it does not count as another failure.
        return IsActive(previousEntry) ? previousEntry.Failures : previousEntry.Failures + 1;
    }

    private static TimeSpan ExtendToRetryAfter(TimeSpan delay, TimeSpan? retryAfter)
    {
        var requestedTicks = Math.Min(retryAfter?.Ticks ?? 0, MaxRequestedDelay.Ticks);
        return TimeSpan.FromTicks(Math.Max(delay.Ticks, requestedTicks));
    }

    /// <summary>Resets the number of consecutive failures. A backoff that a concurrent call has started remains in effect.</summary>
    internal void RecordSuccess(ServerCall call)
    {
        lock (_lock)
        {
            foreach (var key in ListKeys(call))
            {
                if (_entries.TryGetValue(key, out var entry) && !IsActive(entry))
                {
                    _entries.Remove(key);
                }
            }
        }
    }

    /// <summary>Runs the write requests for one server and login one at a time, with a minimum interval between them.</summary>
    internal async Task<T> ThrottleWriteAsync<T>(
        ServerCall call,
        TimeSpan interval,
        Func<Task<T>> write,
        CancellationToken cancellationToken
    )
    {
        var queue = _writes.GetOrAdd(CreateKey(call, BackoffScope.Login), _ => new WriteQueue(new SemaphoreSlim(1, 1)));
        await queue.Semaphore.WaitAsync(cancellationToken);
        try
        {
            var delay = queue.LastWrite is { } lastWrite ? interval - time.GetElapsedTime(lastWrite) : TimeSpan.Zero;
            if (delay > TimeSpan.Zero)
            {
                await Task.Delay(delay, time, cancellationToken);
            }

            return await write();
        }
        finally
        {
            queue.LastWrite = time.GetTimestamp();
            queue.Semaphore.Release();
        }
    }

    private static Key[] ListKeys(ServerCall call) =>
        [CreateKey(call, BackoffScope.Login), CreateKey(call, BackoffScope.Repository), CreateKey(call, call.RejectionScope)];

    private static Key CreateKey(ServerCall call, BackoffScope scope) =>
        new(call.Server, call.Login, scope, scope == BackoffScope.Login ? "" : call.Repository);

    private bool IsActive(Entry entry) => GetRemainingDelay(entry) > TimeSpan.Zero;

    /// <summary>Uses the monotonic clock, so that a change of the system time does not extend a backoff.</summary>
    private TimeSpan GetRemainingDelay(Entry entry) => entry.Delay - time.GetElapsedTime(entry.Since);

    private sealed record Key(string Server, string Login, BackoffScope Scope, string Repository);

    private sealed record Entry(ActiveBackoff Backoff, long Since, TimeSpan Delay, int Failures);

    private sealed record WriteQueue(SemaphoreSlim Semaphore)
    {
        public long? LastWrite { get; set; }
    }
}
