using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Owners;
using k8s.Models;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Determines which managers own the fields of an object, based on <c>metadata.managedFields</c>. In that format, <c>f:field</c> is a
/// field, <c>k:{"name":"x"}</c> is a keyed list item, and <c>v:value</c> is a set item. <c>{}</c> marks a field that is owned as a whole.
/// See https://kubernetes.io/docs/reference/using-api/server-side-apply/#field-management.
/// </summary>
public sealed class FieldOwners
{
    private readonly ImmutableArray<(FieldActor Actor, JsonElement Fields)> _entries;

    public FieldOwners(V1ObjectMeta metadata)
        : this(metadata.ManagedFields ?? []) { }

    public FieldOwners(IEnumerable<V1ManagedFieldsEntry> managers) =>
        _entries = [
            .. from entry in managers
            where entry.Subresource != "status" && entry.FieldsV1 is JsonElement { ValueKind: JsonValueKind.Object }
            let changedAt = (DateTimeOffset?)entry.Time?.ToUniversalTime()
            select (new FieldActor(entry.Manager ?? "", entry.Operation ?? "", changedAt), (JsonElement)entry.FieldsV1),
        ];

    public bool HasOtherManagers => _entries.Any(entry => entry.Actor.Manager != ObjectLabels.FieldManager);

    /// <summary>Returns whether this operator's field manager owns a field.</summary>
    public bool IsOwned(FieldPath path) =>
        _entries.Any(entry => entry.Actor.Manager == ObjectLabels.FieldManager && Owns(entry.Fields, path.Segments, 0));

    /// <summary>
    /// Returns the field manager that owns a field, ignoring this operator. If several managers own the field, returns the manager with the
    /// most recent update. Returns null if no other manager owns the field.
    /// </summary>
    public FieldActor? FindOtherManager(FieldPath path) =>
        _entries
            .Where(entry => entry.Actor.Manager != ObjectLabels.FieldManager && Owns(entry.Fields, path.Segments, 0))
            .Select(entry => entry.Actor)
            .MaxBy(actor => actor.Time ?? DateTimeOffset.MinValue);

    /// <summary>
    /// Returns true if another field manager owns a field atomically, that is, as a single value. Lists without merge keys are always
    /// atomic, and some maps are atomic. <c>managedFields</c> does not list the items of an atomic field separately.
    /// </summary>
    public bool IsForeignAtomic(FieldPath path) =>
        _entries.Any(entry => entry.Actor.Manager != ObjectLabels.FieldManager && Owns(entry.Fields, path.Segments, 0, atomicOnly: true));

    /// <summary>
    /// Returns the fields that other managers have set and that Git does not declare. Labels, annotations and finalizers are excluded.
    /// </summary>
    public ImmutableArray<(FieldPath Path, JsonNode Live, FieldActor Actor)> ListForeignFields(JsonObject git, JsonObject live)
    {
        var results = ImmutableArray.CreateBuilder<(FieldPath, JsonNode, FieldActor)>();
        foreach (var (actor, fields) in _entries.Where(entry => entry.Actor.Manager != ObjectLabels.FieldManager))
        {
            CollectForeignFields(FieldPath.Root, fields, git, live, actor, results);
        }

        return [.. results.DistinctBy(field => field.Item1.ToString())];
    }

    internal static bool Owns(V1ManagedFieldsEntry entry, FieldPath path) =>
        entry.FieldsV1 is JsonElement { ValueKind: JsonValueKind.Object } fields && Owns(fields, path.Segments, 0);

    /// <param name="atomicOnly">
    /// True to count only atomic ownership of the field or one of its ancestors. An atomic field has no child fields in
    /// <c>managedFields</c>.
    /// </param>
    private static bool Owns(JsonElement node, ImmutableArray<FieldPath.Segment> path, int depth, bool atomicOnly = false)
    {
        var isAtomic = node.ValueKind != JsonValueKind.Object || (depth > 0 && node.GetPropertyCount() == 0);
        if (isAtomic)
        {
            return true;
        }

        if (depth == path.Length)
        {
            return !atomicOnly;
        }

        var segment = path[depth];
        if (segment.Item is null)
        {
            return node.TryGetProperty("f:" + segment.Name, out var child) && Owns(child, path, depth + 1, atomicOnly);
        }

        foreach (var property in node.EnumerateObject())
        {
            if (MatchesKey(property.Name, segment.Item) && Owns(property.Value, path, depth + 1, atomicOnly))
            {
                return true;
            }
        }

        return false;
    }

    private static void CollectForeignFields(
        FieldPath path,
        JsonElement fieldSet,
        JsonNode? git,
        JsonNode? live,
        FieldActor actor,
        ImmutableArray<(FieldPath, JsonNode, FieldActor)>.Builder results
    )
    {
        foreach (var property in fieldSet.EnumerateObject())
        {
            var (childPath, desired, liveValue) = ResolveChild(property.Name, path, git, live);
            if (liveValue is null || childPath.Segments is [{ Name: "metadata" or "status" }])
            {
                continue;
            }

            // Report the items of an added list individually, so that the report names each environment variable.
            var hasKeyedItems = liveValue is JsonArray && ListKeys.IsKeyed(childPath.Field) && property.Value.EnumerateObject().Any();
            if (desired is null && !hasKeyedItems)
            {
                results.Add((childPath, liveValue, actor));
            }
            else
            {
                CollectForeignFields(childPath, property.Value, desired, liveValue, actor, results);
            }
        }
    }

    internal static (FieldPath Path, JsonNode? Git, JsonNode? Live) ResolveChild(string key, FieldPath path, JsonNode? git, JsonNode? live)
    {
        if (key is ['f', ':', .. var name])
        {
            return (path.WithField(name), (git as JsonObject)?[name], (live as JsonObject)?[name]);
        }

        if ((live as JsonArray)?.FirstOrDefault(item => MatchesKey(key, item)) is not { } liveItem)
        {
            return (path, null, null);
        }

        var gitItem = git is JsonArray gitItems ? ListKeys.Find(path.Field, gitItems, liveItem) : null;
        return (path.WithItem(ListKeys.FindKey(path.Field, liveItem) ?? "?", liveItem), gitItem, liveItem);
    }

    /// <summary>
    /// Returns true if a list item matches every key of a <c>k:</c> entry in <c>managedFields</c>. The entry can include keys that the item
    /// leaves at their default, such as <c>protocol: TCP</c>.
    /// </summary>
    internal static bool MatchesKey(string property, JsonNode? item)
    {
        if (!property.StartsWith("k:", StringComparison.Ordinal) || item is not JsonObject fields)
        {
            return false;
        }

        string? GetValueOrDefault(string name) => fields[name]?.ToString() ?? (name == "protocol" ? "TCP" : null);
        try
        {
            return JsonNode.Parse(property[2..]) is JsonObject keys && keys.All(key => GetValueOrDefault(key.Key) == key.Value?.ToString());
        }
        catch (JsonException)
        {
            // A malformed key cannot match any item, so no manager is reported for it.
            return false;
        }
    }
}
