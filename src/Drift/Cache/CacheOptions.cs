namespace GitOpsOperator.Drift.Cache;

public sealed record CacheOptions
{
    /// <summary>
    /// The namespaces to watch, each with separate requests. If the list is empty, cluster-wide requests watch all namespaces.
    /// </summary>
    public ImmutableArray<string> Namespaces { get; init; } = [];

    /// <summary>The maximum age of cached data that the operator may use for decisions. The default is 10 seconds.</summary>
    public TimeSpan MaxAge { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Whether the cache is restricted to namespaces and must not make cluster-wide requests.</summary>
    public bool IsNamespaced => !Namespaces.IsEmpty;
}
