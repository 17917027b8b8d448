namespace GitOpsOperator.Drift.Cache;

/// <summary>A group of Kubernetes kinds whose caches must all be up to date before the operator makes a decision.</summary>
public sealed class CachedKinds(IReadOnlyList<ICachedKind> kinds, TimeSpan maxAge, TimeProvider time)
{
    /// <summary>The cache age of the kind that is most out of date, or null if no kind is being watched.</summary>
    public ViewAge? OldestAge => kinds.Select(kind => kind.Age).OfType<ViewAge>().MaxBy(age => age.Age);

    /// <summary>The kind whose cache exceeds the maximum age, or null if all caches are fresh.</summary>
    public ViewAge? AgeIfStale => OldestAge is { } oldest && oldest.Age >= maxAge ? oldest : null;

    /// <exception cref="StaleViewException">The cache of at least one kind is stale.</exception>
    public void EnsureFresh()
    {
        if (AgeIfStale is { } staleAge)
        {
            throw new StaleViewException(staleAge);
        }
    }

    public Task WaitSyncedAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(kinds.Select(kind => kind.Synced)).WaitAsync(cancellationToken);

    /// <summary>Waits like <see cref="WaitSyncedAsync"/>, but for no longer than the maximum cache age.</summary>
    /// <exception cref="StaleViewException">The cache of at least one kind is stale.</exception>
    public async Task WaitFreshAsync(CancellationToken cancellationToken)
    {
        try
        {
            await WaitSyncedAsync(cancellationToken).WaitAsync(maxAge, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            var kindNames = string.Join(", ", kinds.Select(kind => kind.Kind));
            var cacheAge = OldestAge ?? new ViewAge(kindNames, maxAge, "the initial list request has not completed");
            throw new StaleViewException(cacheAge);
        }

        EnsureFresh();
    }
}
