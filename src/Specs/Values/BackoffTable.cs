using System.Collections.Concurrent;

namespace GitOpsOperator.Specs.Values;

/// <summary>
/// Remembers the last failure for each key, and postpones the next attempt by a delay that grows with each consecutive failure. Delays are
/// measured on the monotonic clock. This class is thread-safe.
/// </summary>
public sealed class BackoffTable<TKey, TReason>(Backoff backoff, TimeProvider time)
    where TKey : notnull
{
    // Each cluster has several tables that are almost always empty, so they allocate as little as possible.
    private readonly ConcurrentDictionary<TKey, BackoffEntry<TReason>> _entries = new(concurrencyLevel: 1, capacity: 0);

    public int Count => _entries.Count;

    public void RecordFailure(TKey key, TReason reason) =>
        _entries.AddOrUpdate(key, _ => CreateEntry(reason, failures: 1), (_, entry) => CreateEntry(reason, entry.Failures + 1));

    /// <summary>Returns the last failure, even if its delay has expired. Returns null if no failure is known.</summary>
    public BackoffEntry<TReason>? FindLastFailure(TKey key) => _entries.GetValueOrDefault(key);

    /// <summary>Returns the last failure, or null if no failure is known or the next attempt is due.</summary>
    public BackoffEntry<TReason>? FindActiveBackoff(TKey key) =>
        FindLastFailure(key) is { } entry && time.GetElapsedTime(entry.Since) < entry.Delay ? entry : null;

    /// <summary>Forgets a key's failures, so that its next failure starts with the shortest delay.</summary>
    public void Reset(TKey key) => _entries.TryRemove(key, out _);

    public void KeepOnly(Func<TKey, bool> shouldKeep)
    {
        foreach (var (key, _) in _entries.Where(entry => !shouldKeep(entry.Key)))
        {
            Reset(key);
        }
    }

    private BackoffEntry<TReason> CreateEntry(TReason reason, int failures) =>
        new(reason, failures, backoff.GetDelay(failures), time.GetTimestamp());
}

/// <param name="Failures">The number of consecutive failures.</param>
/// <param name="Since">The monotonic timestamp of the last failure.</param>
public sealed record BackoffEntry<TReason>(TReason Reason, int Failures, TimeSpan Delay, long Since);
