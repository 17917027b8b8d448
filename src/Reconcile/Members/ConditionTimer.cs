namespace GitOpsOperator.Reconcile.Members;

/// <summary>Measures, on the monotonic clock, how long a condition has been observed without interruption for each key.</summary>
public sealed class ConditionTimer<TKey>
    where TKey : notnull
{
    private readonly Dictionary<TKey, (object Condition, long Since)> _observationsByKey = [];

    /// <summary>Records an observation, and returns the time since the condition was first observed.</summary>
    /// <param name="condition">A value that identifies the condition, such as a pod's UID. A different value restarts the timer.</param>
    /// <returns>Null if <paramref name="condition"/> is null, which means that the condition does not hold.</returns>
    public TimeSpan? ObserveAndGetDuration(TKey key, object? condition, TimeProvider time)
    {
        if (condition is null)
        {
            _observationsByKey.Remove(key);
            return null;
        }

        var now = time.GetTimestamp();
        if (!_observationsByKey.TryGetValue(key, out var observation) || !observation.Condition.Equals(condition))
        {
            observation = (condition, now);
            _observationsByKey[key] = observation;
        }

        return time.GetElapsedTime(observation.Since, now);
    }

    public void ForgetAllBut(IReadOnlySet<TKey> keys) => _observationsByKey.KeepOnly(keys);
}

/// <summary>Measures how long a single condition has been observed without interruption.</summary>
public sealed class ConditionTimer
{
    private readonly ConditionTimer<bool> _timer = new();

    /// <inheritdoc cref="ConditionTimer{TKey}.ObserveAndGetDuration"/>
    public TimeSpan? ObserveAndGetDuration(object? condition, TimeProvider time) => _timer.ObserveAndGetDuration(true, condition, time);
}

public static class DictionaryPruning
{
    public static void KeepOnly<TKey, TValue>(this Dictionary<TKey, TValue> entries, IReadOnlySet<TKey> keys)
        where TKey : notnull
    {
        foreach (var key in entries.Keys.Where(key => !keys.Contains(key)))
        {
            entries.Remove(key);
        }
    }
}
