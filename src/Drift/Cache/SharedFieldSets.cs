using System.Collections.Concurrent;
using System.Text.Json;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Deduplicates <c>managedFields</c> across cached objects. Objects with the same structure have identical field sets, and a field set is
/// larger than the rest of its object.
/// </summary>
internal static class SharedFieldSets
{
    /// <summary>
    /// The maximum number of distinct field sets to share. A limit is needed because other clients can write objects with any number of
    /// different structures.
    /// </summary>
    private const int MaxCount = 1_000;

    private static readonly ConcurrentDictionary<string, object> Pool = new(StringComparer.Ordinal);

    /// <param name="fields">The <c>fieldsV1</c> value of a <c>managedFields</c> entry.</param>
    public static object? Deduplicate(object? fields)
    {
        if (fields is not JsonElement element)
        {
            return fields;
        }

        var text = element.GetRawText();
        if (Pool.TryGetValue(text, out var shared))
        {
            return shared;
        }

        // Reading the count locks the whole dictionary, so check it only when adding a value.
        if (Pool.Count >= MaxCount)
        {
            Pool.Clear();
        }

        return Pool.GetOrAdd(text, fields);
    }
}
