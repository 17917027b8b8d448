using System.Collections.Frozen;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Compares the declared fields of a rendered object with the live object. Fields that the API server or other field managers added are
/// ignored. However, an item that was added to an atomic list or map is reported, because server-side apply would replace the whole list or
/// map. The comparison has no side effects.
/// </summary>
public sealed class ObjectComparison
{
    private static readonly FrozenSet<string> IgnoredRootFields = FrozenSet.Create("apiVersion", "kind", "status");

    private static readonly FrozenSet<string> SelectorNames = FrozenSet.Create("selector", "matchLabels", "labelSelector");

    private readonly ImmutableArray<FieldDifference>.Builder _differences = ImmutableArray.CreateBuilder<FieldDifference>();
    private readonly Func<FieldPath, bool> _isOwnedAsWholeByOthers;

    private ObjectComparison(Func<FieldPath, bool> isOwnedAsWholeByOthers) => _isOwnedAsWholeByOthers = isOwnedAsWholeByOthers;

    /// <summary>
    /// Returns whether a field is a selector. Selectors are compared as a whole, because an additional label changes which pods they
    /// select.
    /// </summary>
    public static bool IsSelector(string field) => SelectorNames.Contains(field);

    /// <summary>
    /// Returns true if an empty value has a different meaning than an absent field. For example, an empty <c>emptyDir</c> defines a volume,
    /// and an empty selector matches all objects. <c>nodeSelector</c> does not count as a selector here, because it is a plain map.
    /// </summary>
    internal static bool IsEmptyValueSignificant(string field)
    {
        var isLabelSelector = field.EndsWith("selector", StringComparison.OrdinalIgnoreCase) && field != "nodeSelector";
        return isLabelSelector || field == "emptyDir";
    }

    /// <param name="isOwnedAsWholeByOthers">
    /// Returns whether another manager has changed an atomic list or map (<see cref="FieldOwners.IsOwnedAsWholeByOthers"/>).
    /// </param>
    public static ImmutableArray<FieldDifference> Compare(
        JsonObject git,
        JsonObject live,
        Func<FieldPath, bool>? isOwnedAsWholeByOthers = null
    )
    {
        var comparison = new ObjectComparison(isOwnedAsWholeByOthers ?? (_ => false));
        foreach (var (fieldName, gitValue) in git.Where(field => !IgnoredRootFields.Contains(field.Key)))
        {
            var path = FieldPath.Root.WithField(fieldName);
            var liveValue = live[fieldName];
            if (fieldName == "metadata")
            {
                comparison.CompareNode(path.WithField("labels"), gitValue?["labels"], liveValue?["labels"]);
                comparison.CompareNode(path.WithField("annotations"), gitValue?["annotations"], liveValue?["annotations"]);
            }
            else
            {
                comparison.CompareNode(path, gitValue, liveValue);
            }
        }

        return comparison._differences.ToImmutable();
    }

    private void CompareNode(FieldPath path, JsonNode? git, JsonNode? live)
    {
        var isOmittedEmptyValue = live is null && IsEmptyCollection(git) && !IsEmptyValueSignificant(path.Field);
        if (git is null || isOmittedEmptyValue)
        {
            return;
        }

        var isLiveObjectOrAbsent = live is null or JsonObject;
        if (git is JsonObject gitFields && isLiveObjectOrAbsent)
        {
            CompareFields(path, gitFields, live as JsonObject);
        }
        else if (git is JsonArray gitItems && live is JsonArray liveItems && HasItemKeys(path.Field, gitItems))
        {
            foreach (var gitItem in gitItems)
            {
                CompareItem(path, gitItem!, liveItems);
            }
        }
        else if (!IsSameAtomicValue(path, git, live))
        {
            _differences.Add(new(path, git, live));
        }
    }

    private static bool IsEmptyCollection(JsonNode? node) => node is JsonObject { Count: 0 } or JsonArray { Count: 0 };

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
        _isOwnedAsWholeByOthers(path) && HasAdditions(path, git, live);

    private void CompareFields(FieldPath path, JsonObject git, JsonObject? live)
    {
        if (live is null && git.Count == 0)
        {
            _differences.Add(new(path, git, Live: null));
            return;
        }

        foreach (var (fieldName, gitValue) in git)
        {
            CompareNode(path.WithField(fieldName), gitValue, live?[fieldName]);
        }

        if (live is not null)
        {
            CollectAddedFields(path, git, live);
        }
    }

    private void CollectAddedFields(FieldPath path, JsonObject git, JsonObject live)
    {
        var isOwnedByOthers = _isOwnedAsWholeByOthers(path);
        foreach (var (fieldName, liveValue) in live.Where(field => !git.ContainsKey(field.Key)))
        {
            var isAddedSelectorLabel = IsSelector(path.Field) && liveValue is JsonValue;

            // The API server adds a kind and a status to each PVC template.
            var isGenerated = path.Field == "volumeClaimTemplates" && IgnoredRootFields.Contains(fieldName);
            var isForeignAddition = isOwnedByOthers && !isGenerated && !FieldValues.IsDefault(path.WithField(fieldName), liveValue);
            if (isAddedSelectorLabel || isForeignAddition)
            {
                _differences.Add(new(path.WithField(fieldName), Git: null, liveValue));
            }
        }
    }

    private void CompareItem(FieldPath path, JsonNode gitItem, JsonArray liveItems)
    {
        var key = ListKeys.FindKey(path.Field, gitItem)!;
        if (ListKeys.FindMatchingItem(path.Field, liveItems, gitItem) is { } liveItem)
        {
            CompareNode(path.WithItem(key, liveItem), gitItem, liveItem);
        }
        else
        {
            _differences.Add(new(path.WithItem(key, gitItem), gitItem, Live: null));
        }
    }

    /// <summary>Returns whether two values are semantically equal. The order of items in a set is ignored.</summary>
    private static bool AreEquivalent(FieldPath path, JsonNode? git, JsonNode? live)
    {
        if (git is JsonArray gitItems && live is JsonArray liveItems)
        {
            return AreEquivalentLists(path, gitItems, liveItems);
        }

        var comparison = new ObjectComparison(isOwnedAsWholeByOthers: _ => false);
        comparison.CompareNode(path, git, live);
        return comparison._differences.Count == 0;
    }

    private static bool AreEquivalentLists(FieldPath path, JsonArray gitItems, JsonArray liveItems)
    {
        if (gitItems.Count != liveItems.Count)
        {
            return false;
        }

        if (ListKeys.IsSet(path.Field))
        {
            return SortAsText(gitItems).SequenceEqual(SortAsText(liveItems));
        }

        return gitItems.Zip(liveItems).All(itemPair => AreEquivalent(path, itemPair.First, itemPair.Second));
    }

    private static IOrderedEnumerable<string?> SortAsText(JsonArray items) =>
        items.Select(item => item?.ToString()).Order(StringComparer.Ordinal);

    /// <summary>
    /// Returns true if a live value has extra items or non-default fields that Git does not declare. The API server does not add such items
    /// or fields, so they indicate a manual edit.
    /// </summary>
    private static bool HasAdditions(FieldPath path, JsonNode? git, JsonNode? live)
    {
        if (git is JsonArray gitItems && live is JsonArray liveItems)
        {
            var hasAddedItems = liveItems.Count > gitItems.Count;
            return hasAddedItems || gitItems.Zip(liveItems).Any(itemPair => HasAdditions(path, itemPair.First, itemPair.Second));
        }

        if (git is JsonObject gitFields && live is JsonObject liveFields)
        {
            return liveFields.Any(field => IsAddedOrHasAdditions(path.WithField(field.Key), gitFields[field.Key], field.Value));
        }

        return false;
    }

    private static bool IsAddedOrHasAdditions(FieldPath path, JsonNode? git, JsonNode? live) =>
        git is null ? !FieldValues.IsDefault(path, live) : HasAdditions(path, git, live);
}
