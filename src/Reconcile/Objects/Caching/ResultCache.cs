using System.Collections;
using System.Runtime.CompilerServices;

namespace GitOpsOperator.Reconcile.Objects.Caching;

/// <summary>
/// Reuses a result while its inputs are unchanged, so that a reconcile pass does not repeat the work of the previous pass. Each key has one
/// entry. Inputs are compared with <c>Equals</c>. The watch cache never modifies an object, so a changed object is always a new input.
/// </summary>
/// <param name="verifiesHits">Whether to repeat the computation on each hit, and to throw if the results differ.</param>
public sealed class ResultCache(bool verifiesHits = false)
{
    /// <summary>Keys can become obsolete, for example when a member is removed.</summary>
    private const int MaxEntries = 256;

    private static readonly bool IsUnderTest = Environment.GetEnvironmentVariable("TEST_VERIFY_CACHES") == "1";
    private static readonly ConditionalWeakTable<object, ResultCache> CachesByOwner = [];

    private readonly Lock _lock = new();
    private readonly Dictionary<object, Entry> _entriesByKey = [];

    /// <summary>Returns the cache that is released together with an object, such as a manifest.</summary>
    public static ResultCache For(object owner) => CachesByOwner.GetValue(owner, _ => new(IsUnderTest));

    /// <param name="inputs">Everything that the result depends on, except the key and the cache's owner.</param>
    public T GetOrCompute<T>(object key, object? inputs, Func<T> compute)
    {
        if (FindEntry(key, inputs) is { Result: T cachedResult })
        {
            return verifiesHits ? EnsureSameResult(key, cachedResult, compute()) : cachedResult;
        }

        return Store(key, inputs, compute());
    }

    /// <param name="isCurrentAsync">Checks the inputs that only the computation itself discovers, such as referenced Secrets.</param>
    public async Task<T> GetOrComputeAsync<T>(object key, object? inputs, Func<Task<T>> computeAsync, Func<T, Task<bool>> isCurrentAsync)
    {
        if (FindEntry(key, inputs) is { Result: T cachedResult } && await isCurrentAsync(cachedResult))
        {
            return verifiesHits ? EnsureSameResult(key, cachedResult, await computeAsync()) : cachedResult;
        }

        var freshResult = await computeAsync();
        return Store(key, inputs, freshResult);
    }

    private Entry? FindEntry(object key, object? inputs)
    {
        lock (_lock)
        {
            return _entriesByKey.TryGetValue(key, out var entry) && Equals(entry.Inputs, inputs) ? entry : null;
        }
    }

    private T Store<T>(object key, object? inputs, T result)
    {
        lock (_lock)
        {
            if (_entriesByKey.Count >= MaxEntries)
            {
                _entriesByKey.Clear();
            }

            _entriesByKey[key] = new(inputs, result);
            return result;
        }
    }

    private static T EnsureSameResult<T>(object key, T cachedResult, T freshResult) =>
        StructuralComparisons.StructuralEqualityComparer.Equals(cachedResult, freshResult)
            ? cachedResult
            : throw new InvalidOperationException($"The cached result for {key} is outdated. Add the missing value to its inputs");

    private readonly record struct Entry(object? Inputs, object? Result);
}
