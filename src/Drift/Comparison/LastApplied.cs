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
    public static T BuildRevertedObject<T>(T rendered, T live)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var applyEntry = RestoredObject.ListManagersAsBeforeBackup(rendered, live).FirstOrDefault(RestoredObject.IsOperatorApplyEntry);
        var gitJson = ObjectDrift.ToJson(rendered);
        var liveJson = ObjectDrift.ToJson(live);
        if (ExtractAppliedObject(applyEntry, liveJson) is not { } lastApplied)
        {
            return rendered;
        }

        var differences = ObjectDrift.ListDifferences(rendered, live, gitJson, liveJson);
        return TryRestoreGitValues(lastApplied, differences) ? DeserializeWithIdentityOf(rendered, lastApplied) : rendered;
    }

    private static bool TryRestoreGitValues(JsonObject lastApplied, IEnumerable<ClassifiedDifference> differences)
    {
        foreach (var (difference, fact) in differences)
        {
            var needsGitValue = fact.Class is DriftClass.Drift or DriftClass.Admission;
            if (!needsGitValue || difference.Git is null)
            {
                continue;
            }

            if (!TrySetAtPath(lastApplied, difference.Path, difference.Git))
            {
                return false;
            }
        }

        return true;
    }

    private static T DeserializeWithIdentityOf<T>(T rendered, JsonObject json)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        json["apiVersion"] = rendered.ApiVersion;
        json["kind"] = rendered.Kind;
        var deserializedObject = KubernetesJson.Deserialize<T>(json.ToJsonString());
        deserializedObject.Metadata.Name = rendered.Metadata.Name;
        deserializedObject.Metadata.NamespaceProperty = rendered.Metadata.NamespaceProperty;
        return deserializedObject;
    }

    private static JsonObject? ExtractAppliedObject(V1ManagedFieldsEntry? applyEntry, JsonObject liveJson)
    {
        if (applyEntry?.FieldsV1 is JsonElement { ValueKind: JsonValueKind.Object } fieldSet)
        {
            return ExtractOwnedValue(fieldSet, liveJson) as JsonObject;
        }

        return null;
    }

    /// <summary>Returns the part of a value that a <c>managedFields</c> field set covers, or null if the value is absent.</summary>
    private static JsonNode? ExtractOwnedValue(JsonElement fieldSet, JsonNode? liveValue)
    {
        // An empty field set means that the whole value is owned.
        if (liveValue is null or JsonValue || fieldSet.GetPropertyCount() == 0)
        {
            return liveValue?.DeepClone();
        }

        return liveValue is JsonArray liveItems ? ExtractOwnedItems(fieldSet, liveItems) : ExtractOwnedFields(fieldSet, liveValue);
    }

    private static JsonArray ExtractOwnedItems(JsonElement fieldSet, JsonArray liveItems)
    {
        var ownedItems = new JsonArray();
        foreach (var liveItem in liveItems)
        {
            foreach (var itemSet in fieldSet.EnumerateObject())
            {
                if (KeyMatchesListItem(itemSet.Name, liveItem))
                {
                    ownedItems.Add(ExtractOwnedValue(itemSet.Value, liveItem));
                    break;
                }
            }
        }

        return ownedItems;
    }

    private static JsonObject ExtractOwnedFields(JsonElement fieldSet, JsonNode liveObject)
    {
        const string FieldPrefix = "f:";
        var ownedFields = new JsonObject();
        var childSets = fieldSet.EnumerateObject().Where(childSet => childSet.Name.StartsWith(FieldPrefix, StringComparison.Ordinal));
        foreach (var childSet in childSets)
        {
            var fieldName = childSet.Name[FieldPrefix.Length..];
            if (liveObject[fieldName] is { } liveValue)
            {
                ownedFields[fieldName] = ExtractOwnedValue(childSet.Value, liveValue);
            }
        }

        return ownedFields;
    }

    private static bool KeyMatchesListItem(string fieldSetKey, JsonNode? listItem)
    {
        const string SetValuePrefix = "v:";
        if (fieldSetKey.StartsWith(SetValuePrefix, StringComparison.Ordinal))
        {
            return JsonNode.DeepEquals(JsonNode.Parse(fieldSetKey[SetValuePrefix.Length..]), listItem);
        }

        return FieldOwners.MatchesKey(fieldSetKey, listItem);
    }

    /// <param name="value">The new value, or null to remove the field or item.</param>
    /// <returns>False if the path leads through a list item that the object does not have.</returns>
    internal static bool TrySetAtPath(JsonObject root, FieldPath path, JsonNode? value)
    {
        JsonNode node = root;
        var fieldName = "";
        foreach (var (segment, nextSegment) in path.Segments.Zip(path.Segments.Skip(1)))
        {
            if (segment.Item is null)
            {
                fieldName = segment.Name;
                node[fieldName] ??= nextSegment.Item is null ? new JsonObject() : new JsonArray();
                node = node[fieldName]!;
            }
            else if (ListKeys.FindMatchingItem(fieldName, node.AsArray(), segment.Item) is { } existingItem)
            {
                node = existingItem;
            }
            else
            {
                return false;
            }
        }

        SetOrRemoveChild(node, fieldName, path.Segments[^1], value);
        return true;
    }

    private static void SetOrRemoveChild(JsonNode parent, string parentField, FieldPath.Segment child, JsonNode? value)
    {
        if (child.Item is { } item)
        {
            var items = parent.AsArray();
            items.Remove(ListKeys.FindMatchingItem(parentField, items, item));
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
