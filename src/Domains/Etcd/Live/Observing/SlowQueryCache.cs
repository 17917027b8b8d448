namespace GitOpsOperator.Domains.Etcd.Live.Observing;

/// <summary>
/// Reuses the result of a query for five minutes if the query took more than a second. A fast query runs every time, so that its result is
/// always current.
/// </summary>
internal sealed class SlowQueryCache<T>
{
    private static readonly TimeSpan Threshold = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(5);

    private (T Result, long FinishedAt)? _cached;

    public async Task<T> GetOrQueryAsync(Func<Task<T>> query, TimeProvider time)
    {
        if (_cached is { } cached && time.GetElapsedTime(cached.FinishedAt) < Lifetime)
        {
            return cached.Result;
        }

        var startedAt = time.GetTimestamp();
        var result = await query();
        _cached = time.GetElapsedTime(startedAt) > Threshold ? (result, time.GetTimestamp()) : null;
        return result;
    }

    public void Clear() => _cached = null;
}
