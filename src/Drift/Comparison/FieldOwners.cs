namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Determines which managers own the fields of an object, based on <c>metadata.managedFields</c>. In that format, <c>f:field</c> is a
/// field, <c>k:{"name":"x"}</c> is a keyed list item, and <c>v:value</c> is a set item. <c>{}</c> marks a field that is owned as a whole.
/// See https://kubernetes.io/docs/reference/using-api/server-side-apply/#field-management.
/// </summary>
public sealed class FieldOwners
{
    private const string FieldPrefix = "f:";
    private const string ItemKeyPrefix = "k:";

    private readonly ImmutableArray<ManagerFields> _entries;

    public FieldOwners(V1ObjectMeta metadata)
        : this(metadata.ManagedFields ?? []) { }

    public FieldOwners(IEnumerable<V1ManagedFieldsEntry> managers)
    {
        var entries = ImmutableArray.CreateBuilder<ManagerFields>();
        foreach (var entry in managers)
        {
            if (entry.Subresource != "status" && entry.FieldsV1 is JsonElement { ValueKind: JsonValueKind.Object } fieldSet)
            {
                DateTimeOffset? changedAt = entry.Time?.ToUniversalTime();
                entries.Add(new(new FieldActor(entry.Manager ?? "", entry.Operation ?? "", changedAt), fieldSet));
            }
        }

        _entries = entries.DrainToImmutable();
    }

    public bool HasOtherManagers => _entries.Any(entry => !entry.IsOperator);

    /// <summary>Returns whether this operator's field manager owns a field.</summary>
    public bool IsOwned(FieldPath path) =>
        _entries.Any(entry => entry.IsOperator && FieldSetCovers(entry.FieldSet, path.Segments, depth: 0));

    /// <summary>
    /// Returns the field manager that owns a field, ignoring this operator. If several managers own the field, returns the manager with the
    /// most recent update. Returns null if no other manager owns the field.
    /// </summary>
    public FieldActor? FindOtherManager(FieldPath path) =>
        _entries
            .Where(entry => !entry.IsOperator && FieldSetCovers(entry.FieldSet, path.Segments, depth: 0))
            .Select(entry => entry.Actor)
            .MaxBy(actor => actor.Time ?? DateTimeOffset.MinValue);

    /// <summary>
    /// Returns true if another field manager owns a field atomically, that is, as a single value. Lists without merge keys are always
    /// atomic, and some maps are atomic. <c>managedFields</c> does not list the items of an atomic field separately.
    /// </summary>
    public bool IsOwnedAsWholeByOthers(FieldPath path) =>
        _entries.Any(entry => !entry.IsOperator && FieldSetCovers(entry.FieldSet, path.Segments, depth: 0, mustOwnAsWhole: true));

    /// <summary>
    /// Returns the fields that other managers have set and that Git does not declare. Labels, annotations and finalizers are excluded.
    /// </summary>
    public ImmutableArray<ForeignField> ListForeignFields(JsonObject git, JsonObject live)
    {
        var foreignFields = new List<ForeignField>();
        foreach (var (actor, fieldSet) in _entries.Where(entry => !entry.IsOperator))
        {
            CollectForeignFields(FieldPath.Root, fieldSet, git, live, actor, foreignFields);
        }

        return [.. foreignFields.DistinctBy(field => field.Path.ToString())];
    }

    internal static bool Owns(V1ManagedFieldsEntry entry, FieldPath path) =>
        entry.FieldsV1 is JsonElement { ValueKind: JsonValueKind.Object } fieldSet && FieldSetCovers(fieldSet, path.Segments, depth: 0);

    /// <param name="mustOwnAsWhole">
    /// True to count only atomic ownership of the field or one of its ancestors. An atomic field has no child fields in
    /// <c>managedFields</c>.
    /// </param>
    private static bool FieldSetCovers(JsonElement fieldSet, ImmutableArray<FieldPath.Segment> path, int depth, bool mustOwnAsWhole = false)
    {
        if (IsAtomicFieldSet(fieldSet, isRoot: depth == 0))
        {
            return true;
        }

        if (depth == path.Length)
        {
            return !mustOwnAsWhole;
        }

        var segment = path[depth];
        if (segment.Item is null)
        {
            return fieldSet.TryGetProperty(FieldPrefix + segment.Name, out var childSet)
                && FieldSetCovers(childSet, path, depth + 1, mustOwnAsWhole);
        }

        foreach (var itemSet in fieldSet.EnumerateObject())
        {
            if (MatchesKey(itemSet.Name, segment.Item) && FieldSetCovers(itemSet.Value, path, depth + 1, mustOwnAsWhole))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsAtomicFieldSet(JsonElement fieldSet, bool isRoot)
    {
        if (fieldSet.ValueKind != JsonValueKind.Object)
        {
            return true;
        }

        return !isRoot && fieldSet.GetPropertyCount() == 0;
    }

    private static void CollectForeignFields(
        FieldPath path,
        JsonElement fieldSet,
        JsonNode? git,
        JsonNode? live,
        FieldActor actor,
        List<ForeignField> foreignFields
    )
    {
        foreach (var childSet in fieldSet.EnumerateObject())
        {
            var (childPath, gitValue, liveValue) = ResolveChild(childSet.Name, path, git, live);
            if (liveValue is null || childPath.Segments is [{ Name: "metadata" or "status" }])
            {
                continue;
            }

            // Report the items of an added list individually, so that the report names each environment variable.
            var hasKeyedItems = liveValue is JsonArray && ListKeys.IsKeyed(childPath.Field) && childSet.Value.EnumerateObject().Any();
            if (gitValue is null && !hasKeyedItems)
            {
                foreignFields.Add(new(childPath, liveValue, actor));
            }
            else
            {
                CollectForeignFields(childPath, childSet.Value, gitValue, liveValue, actor, foreignFields);
            }
        }
    }

    internal static ResolvedField ResolveChild(string fieldSetKey, FieldPath parentPath, JsonNode? gitParent, JsonNode? liveParent)
    {
        if (fieldSetKey.StartsWith(FieldPrefix, StringComparison.Ordinal))
        {
            var fieldName = fieldSetKey[FieldPrefix.Length..];
            var gitFields = gitParent as JsonObject;
            var liveFields = liveParent as JsonObject;
            return new(parentPath.WithField(fieldName), gitFields?[fieldName], liveFields?[fieldName]);
        }

        var liveItem = (liveParent as JsonArray)?.FirstOrDefault(item => MatchesKey(fieldSetKey, item));
        if (liveItem is null)
        {
            return new(parentPath, Git: null, Live: null);
        }

        var gitItem = gitParent is JsonArray gitItems ? ListKeys.FindMatchingItem(parentPath.Field, gitItems, liveItem) : null;
        var itemKey = ListKeys.FindKey(parentPath.Field, liveItem) ?? "?";
        return new(parentPath.WithItem(itemKey, liveItem), gitItem, liveItem);
    }

    /// <summary>
    /// Returns true if a list item matches every key of a <c>k:</c> entry in <c>managedFields</c>. The entry can include keys that the item
    /// leaves at their default, such as <c>protocol: TCP</c>.
    /// </summary>
    internal static bool MatchesKey(string fieldSetKey, JsonNode? listItem)
    {
        if (fieldSetKey.StartsWith(ItemKeyPrefix, StringComparison.Ordinal) && listItem is JsonObject itemFields)
        {
            try
            {
                var keyFields = JsonNode.Parse(fieldSetKey[ItemKeyPrefix.Length..]) as JsonObject;
                return keyFields is not null && HasKeyFields(itemFields, keyFields);
            }
            catch (JsonException)
            {
                // A malformed key cannot match any item, so no manager is reported for it.
                return false;
            }
        }

        return false;
    }

    private static bool HasKeyFields(JsonObject itemFields, JsonObject keyFields)
    {
        foreach (var (name, expectedValue) in keyFields)
        {
            var defaultText = name == "protocol" ? "TCP" : null;
            var actualText = itemFields[name]?.ToString() ?? defaultText;
            if (actualText != expectedValue?.ToString())
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The value in Git and the live value that a key in <c>managedFields</c> refers to. An absent value is null.</summary>
    internal readonly record struct ResolvedField(FieldPath Path, JsonNode? Git, JsonNode? Live);

    private readonly record struct ManagerFields(FieldActor Actor, JsonElement FieldSet)
    {
        public bool IsOperator => Actor.Manager == ObjectLabels.FieldManager;
    }
}
