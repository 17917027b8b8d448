using System.Collections.Frozen;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Compares the declared fields of a rendered object with the live object. Fields that the API server or other field managers added are
/// ignored. However, an item that was added to an atomic list or map is reported, because server-side apply would replace the whole list or
/// map. The comparison has no side effects.
/// </summary>
public sealed class ObjectComparison
{
    private static readonly FrozenSet<string> Identity = FrozenSet.Create("apiVersion", "kind", "status");

    private static readonly FrozenSet<string> SelectorNames = FrozenSet.Create("selector", "matchLabels", "labelSelector");

    private readonly ImmutableArray<FieldDifference>.Builder _differences = ImmutableArray.CreateBuilder<FieldDifference>();
    private readonly Func<FieldPath, bool> _isForeignAtomic;

    private ObjectComparison(Func<FieldPath, bool> isForeignAtomic) => _isForeignAtomic = isForeignAtomic;

    /// <summary>
    /// Returns whether a field is a selector. Selectors are compared as a whole, because an additional label changes which pods they
    /// select.
    /// </summary>
    public static bool IsSelector(string field) => SelectorNames.Contains(field);

    /// <summary>
    /// Returns true if an empty value has a different meaning than an absent field. For example, an empty <c>emptyDir</c> defines a volume,
    /// and an empty selector matches all objects. <c>nodeSelector</c> does not count as a selector here, because it is a plain map.
    /// </summary>
    private static bool IsEmptyValueSignificant(string field) =>
        field == "emptyDir" || (field.EndsWith("selector", StringComparison.OrdinalIgnoreCase) && field != "nodeSelector");

    /// <param name="isForeignAtomic">
    /// Returns whether another manager has changed an atomic list or map (<see cref="FieldOwners.IsForeignAtomic"/>).
    /// </param>
    public static ImmutableArray<FieldDifference> Compare(JsonObject git, JsonObject live, Func<FieldPath, bool>? isForeignAtomic = null)
    {
        var comparison = new ObjectComparison(isForeignAtomic ?? (_ => false));
        foreach (var (name, value) in git.Where(pair => !Identity.Contains(pair.Key)))
        {
            if (name == "metadata")
            {
                foreach (var map in (string[])["labels", "annotations"])
                {
                    comparison.CompareNode(FieldPath.Root.WithField(name).WithField(map), value?[map], live[name]?[map]);
                }
            }
            else
            {
                comparison.CompareNode(FieldPath.Root.WithField(name), value, live[name]);
            }
        }

        return comparison._differences.ToImmutable();
    }

    private void CompareNode(FieldPath path, JsonNode? git, JsonNode? live)
    {
        var isOmittedEmptyValue =
            live is null && git is JsonObject { Count: 0 } or JsonArray { Count: 0 } && !IsEmptyValueSignificant(path.Field);
        if (git is null || isOmittedEmptyValue)
        {
            return;
        }

        if (git is JsonObject fields && live is null or JsonObject)
        {
            CompareFields(path, fields, live as JsonObject);
        }
        else if (git is JsonArray items && live is JsonArray liveItems && HasItemKeys(path.Field, items))
        {
            foreach (var item in items)
            {
                CompareItem(path, item!, liveItems);
            }
        }
        else if (!IsSameAtomicValue(path, git, live))
        {
            _differences.Add(new(path, git, live));
        }
    }

    private bool IsSameAtomicValue(FieldPath path, JsonNode git, JsonNode? live) =>
        (git, live) switch
        {
            (JsonArray, JsonArray) => AreEquivalent(path, git, live) && !HasForeignAdditions(path, git, live),
            (JsonValue value, null or JsonValue) => FieldValues.AreEquivalent(path, value, live as JsonValue),
            _ => false,
        };

    private static bool HasItemKeys(string field, JsonArray items) =>
        ListKeys.IsKeyed(field) && items.All(item => ListKeys.FindKey(field, item) is not null);

    private bool HasForeignAdditions(FieldPath path, JsonNode? git, JsonNode? live) =>
        _isForeignAtomic(path) && HasAdditions(path, git, live);

    private void CompareFields(FieldPath path, JsonObject git, JsonObject? live)
    {
        if (live is null && git.Count == 0)
        {
            _differences.Add(new(path, git, null));
            return;
        }

        foreach (var (name, value) in git)
        {
            CompareNode(path.WithField(name), value, live?[name]);
        }

        if (live is null)
        {
            return;
        }

        var isForeign = _isForeignAtomic(path);
        foreach (var (name, value) in live.Where(pair => !git.ContainsKey(pair.Key)))
        {
            var isAddedSelectorLabel = IsSelector(path.Field) && value is JsonValue;

            // The API server adds a kind and a status to each PVC template.
            var isGenerated = path.Field == "volumeClaimTemplates" && Identity.Contains(name);
            var isForeignAddition = isForeign && !isGenerated && !FieldValues.IsDefault(path.WithField(name), value);
            if (isAddedSelectorLabel || isForeignAddition)
            {
                _differences.Add(new(path.WithField(name), null, value));
            }
        }
    }

    private void CompareItem(FieldPath path, JsonNode item, JsonArray liveItems)
    {
        var key = ListKeys.FindKey(path.Field, item)!;
        if (ListKeys.Find(path.Field, liveItems, item) is { } liveItem)
        {
            CompareNode(path.WithItem(key, liveItem), item, liveItem);
        }
        else
        {
            _differences.Add(new(path.WithItem(key, item), item, null));
        }
    }

    /// <summary>Returns whether two values are semantically equal. The order of items in a set is ignored.</summary>
    private static bool AreEquivalent(FieldPath path, JsonNode? git, JsonNode? live)
    {
        if (git is not JsonArray items || live is not JsonArray liveItems)
        {
            var comparison = new ObjectComparison(_ => false);
            comparison.CompareNode(path, git, live);
            return comparison._differences.Count == 0;
        }

        if (items.Count != liveItems.Count)
        {
            return false;
        }

        return ListKeys.IsSet(path.Field)
            ? SortAsText(items).SequenceEqual(SortAsText(liveItems))
            : items.Zip(liveItems).All(pair => AreEquivalent(path, pair.First, pair.Second));
    }

    private static IOrderedEnumerable<string?> SortAsText(JsonArray items) =>
        items.Select(item => item?.ToString()).Order(StringComparer.Ordinal);

    /// <summary>
    /// Returns true if a live value has extra items or non-default fields that Git does not declare. The API server does not add such items
    /// or fields, so they indicate a manual edit.
    /// </summary>
    private static bool HasAdditions(FieldPath path, JsonNode? git, JsonNode? live) =>
        (git, live) switch
        {
            (JsonArray items, JsonArray liveItems) => liveItems.Count > items.Count
                || items.Zip(liveItems).Any(pair => HasAdditions(path, pair.First, pair.Second)),
            (JsonObject fields, JsonObject liveFields) => liveFields.Any(liveField =>
                fields[liveField.Key] is { } declared
                    ? HasAdditions(path.WithField(liveField.Key), declared, liveField.Value)
                    : !FieldValues.IsDefault(path.WithField(liveField.Key), liveField.Value)
            ),
            _ => false,
        };
}
