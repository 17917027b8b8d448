using System.Text.Json;
using System.Text.Json.Nodes;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Reverts drift in an object that a previous operator version rendered. Fields that differ only because of the operator upgrade keep their
/// last applied values, because changing them would restart pods.
/// </summary>
public static class LastApplied
{
    /// <summary>
    /// Returns the object as this operator last applied it, except that each drifted field has the value from <c>rendered</c>. A field that
    /// admission changed also has that value, because the operator wrote that value.
    /// </summary>
    public static T Revert<T>(T rendered, T live)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var applyEntry = RestoredObject.ListManagers(rendered, live).FirstOrDefault(RestoredObject.IsOwnApply);
        var git = ObjectDrift.ToJson(rendered);
        var liveJson = ObjectDrift.ToJson(live);
        if (
            applyEntry?.FieldsV1 is not JsonElement { ValueKind: JsonValueKind.Object } fieldSet
            || ExtractOwned(fieldSet, liveJson) is not JsonObject lastApplied
        )
        {
            return rendered;
        }

        foreach (var (difference, fact) in ObjectDrift.ListDifferences(rendered, live, git, liveJson))
        {
            var isFromGit = fact.Class is DriftClass.Drift or DriftClass.Admission;
            if (isFromGit && difference.Git is { } value && !TrySet(lastApplied, difference.Path, value))
            {
                return rendered;
            }
        }

        lastApplied["apiVersion"] = rendered.ApiVersion;
        lastApplied["kind"] = rendered.Kind;
        var reverted = KubernetesJson.Deserialize<T>(lastApplied.ToJsonString());
        reverted.Metadata.Name = rendered.Metadata.Name;
        reverted.Metadata.NamespaceProperty = rendered.Metadata.NamespaceProperty;
        return reverted;
    }

    /// <summary>Returns the part of a value that a <c>managedFields</c> field set covers, or null if the value is absent.</summary>
    private static JsonNode? ExtractOwned(JsonElement fields, JsonNode? value)
    {
        // An empty field set means that the whole value is owned.
        if (value is null or JsonValue || !fields.EnumerateObject().MoveNext())
        {
            return value?.DeepClone();
        }

        if (value is JsonArray items)
        {
            var ownedItems =
                from item in items
                from field in fields.EnumerateObject().Where(candidate => IsItem(candidate.Name, item)).Take(1)
                select ExtractOwned(field.Value, item);
            return new JsonArray([.. ownedItems]);
        }

        var ownedFields = new JsonObject();
        foreach (var field in fields.EnumerateObject().Where(field => field.Name.StartsWith("f:", StringComparison.Ordinal)))
        {
            if (value[field.Name[2..]] is { } child)
            {
                ownedFields[field.Name[2..]] = ExtractOwned(field.Value, child);
            }
        }

        return ownedFields;
    }

    private static bool IsItem(string field, JsonNode? item) =>
        field.StartsWith("v:", StringComparison.Ordinal)
            ? JsonNode.DeepEquals(JsonNode.Parse(field[2..]), item)
            : FieldOwners.MatchesKey(field, item);

    /// <param name="value">The new value, or null to remove the field or item.</param>
    /// <returns>False if the path leads through a list item that the object does not have.</returns>
    internal static bool TrySet(JsonObject root, FieldPath path, JsonNode? value)
    {
        JsonNode node = root;
        var fieldName = "";
        foreach (var (segment, next) in path.Segments.Zip(path.Segments.Skip(1)))
        {
            if (segment.Item is null)
            {
                fieldName = segment.Name;
                node[fieldName] ??= next.Item is null ? new JsonObject() : new JsonArray();
                node = node[fieldName]!;
            }
            else if (ListKeys.Find(fieldName, node.AsArray(), segment.Item) is { } existingItem)
            {
                node = existingItem;
            }
            else
            {
                return false;
            }
        }

        SetChild(node, fieldName, path.Segments[^1], value);
        return true;
    }

    private static void SetChild(JsonNode parent, string parentField, FieldPath.Segment child, JsonNode? value)
    {
        if (child.Item is { } item)
        {
            var items = parent.AsArray();
            items.Remove(ListKeys.Find(parentField, items, item));
            if (value is not null)
            {
                items.Add(value.DeepClone());
            }
        }
        else if (value is null)
        {
            parent.AsObject().Remove(child.Name);
        }
        else
        {
            parent[child.Name] = value.DeepClone();
        }
    }
}
