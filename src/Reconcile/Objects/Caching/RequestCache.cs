using System.Collections.Concurrent;

namespace GitOpsOperator.Reconcile.Objects.Caching;

/// <summary>Keeps responses of the API server, so that repeated plans do not repeat their requests. Exceptions are not kept.</summary>
internal sealed class RequestCache(TimeProvider time)
{
    /// <summary>A plan of many clusters adds thousands of entries, so a sweep for each request would take quadratic time.</summary>
    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, Entry> _entriesByKey = new(StringComparer.Ordinal);

    private long _sweptAt = time.GetTimestamp();

    public async Task<T> GetAsync<T>(string key, Func<Task<T>> requestAsync, Func<T, TimeSpan> getLifetime)
    {
        if (_entriesByKey.TryGetValue(key, out var entry) && !HasExpired(entry))
        {
            return (T)entry.Response!;
        }

        if (time.GetElapsedTime(_sweptAt) >= SweepInterval)
        {
            _sweptAt = time.GetTimestamp();
            foreach (var expiredEntry in _entriesByKey.Where(candidate => HasExpired(candidate.Value)))
            {
                _entriesByKey.TryRemove(expiredEntry);
            }
        }

        var response = await requestAsync();
        _entriesByKey[key] = new(response, time.GetTimestamp(), getLifetime(response));
        return response;
    }

    private bool HasExpired(Entry entry) => time.GetElapsedTime(entry.ReceivedAt) >= entry.Lifetime;

    private sealed record Entry(object? Response, long ReceivedAt, TimeSpan Lifetime);
}
