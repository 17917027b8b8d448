namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Specifies which objects of a kind are cached, and in how much detail. If several callers register the same kind, their settings are
/// combined.
/// </summary>
public sealed record CacheContent
{
    /// <summary>Caches the full objects that have this operator's owner label.</summary>
    public static readonly CacheContent Owned = new() { IncludesOwnedObjects = true };

    /// <summary>
    /// Caches the name and owner of every object, to detect name conflicts with objects that the operator does not own. If one of the
    /// operator's objects has lost its owner label, that object is fetched in full.
    /// </summary>
    public static readonly CacheContent Names = new() { IncludesAllNames = true };

    public static readonly CacheContent OwnedAndNames = new() { IncludesOwnedObjects = true, IncludesAllNames = true };

    public bool IncludesOwnedObjects { get; private init; }

    public bool IncludesAllNames { get; private init; }

    /// <summary>
    /// A predicate that selects additional objects to fetch in full. These objects do not need the operator's owner label.
    /// </summary>
    public Predicate<V1ObjectMeta>? ShouldFetchInFull { get; private init; }

    /// <summary>
    /// Caches the same objects as <see cref="OwnedAndNames"/>. Other objects that match the predicate are fetched in full, one at a time.
    /// </summary>
    public static CacheContent FromPredicate(Predicate<V1ObjectMeta> shouldFetchInFull) =>
        OwnedAndNames with
        {
            ShouldFetchInFull = shouldFetchInFull,
        };

    internal CacheContent Combine(CacheContent other) =>
        new()
        {
            IncludesOwnedObjects = IncludesOwnedObjects || other.IncludesOwnedObjects,
            IncludesAllNames = IncludesAllNames || other.IncludesAllNames,
            ShouldFetchInFull = CombineWithOr(ShouldFetchInFull, other.ShouldFetchInFull),
        };

    private static Predicate<V1ObjectMeta>? CombineWithOr(Predicate<V1ObjectMeta>? first, Predicate<V1ObjectMeta>? second)
    {
        if (first is null || second is null)
        {
            return first ?? second;
        }

        return metadata => first(metadata) || second(metadata);
    }
}
