using System.Diagnostics.CodeAnalysis;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// An immutable snapshot of the objects of one kind. The objects are sorted by namespace and name, so that one cluster's objects can be
/// found without a full scan.
/// </summary>
public sealed class ObjectsByName<T>
    where T : class
{
    public static readonly ObjectsByName<T> Empty = new(ImmutableSortedSet.Create<Entry>(new KeyComparer()));

    private readonly ImmutableSortedSet<Entry> _entries;

    private ObjectsByName(ImmutableSortedSet<Entry> entries) => _entries = entries;

    public int Count => _entries.Count;

    public IEnumerable<T> Values => _entries.Select(entry => entry.Item!);

    public T this[ObjectKey key] =>
        TryGetValue(key, out var item) ? item : throw new KeyNotFoundException($"{key} was not found in the cache");

    public bool ContainsKey(ObjectKey key) => _entries.Contains(new(key, null));

    public bool TryGetValue(ObjectKey key, [MaybeNullWhen(false)] out T value)
    {
        var exists = _entries.TryGetValue(new Entry(key, Item: null), out var entry);
        value = exists ? entry.Item : null;
        return exists;
    }

    public T? GetValueOrDefault(ObjectKey key) => TryGetValue(key, out var item) ? item : null;

    /// <summary>Returns the objects in a namespace whose names start with the prefix, sorted by name.</summary>
    public IEnumerable<KeyValuePair<ObjectKey, T>> ListByPrefix(string @namespace, string prefix)
    {
        var searchResult = _entries.IndexOf(new Entry(new ObjectKey(@namespace, prefix), Item: null));
        var hasExactMatch = searchResult >= 0;
        var firstIndex = hasExactMatch ? searchResult : ~searchResult;
        for (var index = firstIndex; index < _entries.Count; index++)
        {
            var (key, item) = _entries[index];
            if (key.Namespace != @namespace || !key.Name.StartsWith(prefix, StringComparison.Ordinal))
            {
                yield break;
            }

            yield return new(key, item!);
        }
    }

    internal ObjectsByName<T> With(ObjectKey key, T item) => new(_entries.Remove(new(key, null)).Add(new(key, item)));

    internal ObjectsByName<T> Without(ObjectKey key) => new(_entries.Remove(new(key, null)));

    /// <param name="Item">The object, or null if the entry is only used as a search key.</param>
    private readonly record struct Entry(ObjectKey Key, T? Item);

    private sealed class KeyComparer : IComparer<Entry>
    {
        public int Compare(Entry x, Entry y)
        {
            var namespaceOrder = string.CompareOrdinal(x.Key.Namespace, y.Key.Namespace);
            return namespaceOrder == 0 ? string.CompareOrdinal(x.Key.Name, y.Key.Name) : namespaceOrder;
        }
    }
}
