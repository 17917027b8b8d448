using System.Text.Json.Nodes;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>
/// Applies a strategic merge patch to a pod
/// (https://github.com/kubernetes/community/blob/master/contributors/devel/sig-api-machinery/strategic-merge-patch.md). Mappings are
/// merged, and null removes a field. In lists that have a merge key, entries with the same key are merged.
/// </summary>
public static class StrategicMerge
{
    /// <summary>The merge key of each list in a pod. Lists without a merge key are replaced completely.</summary>
    private static readonly Dictionary<string, string> MergeKeys = new(StringComparer.Ordinal)
    {
        ["containers"] = "name",
        ["initContainers"] = "name",
        ["volumes"] = "name",
        ["imagePullSecrets"] = "name",
        ["hostAliases"] = "ip",
        ["topologySpreadConstraints"] = "topologyKey",
        ["env"] = "name",
        ["ports"] = "containerPort",
        ["volumeMounts"] = "mountPath",
        ["volumeDevices"] = "devicePath",
    };

    /// <summary>The second field by which server-side apply identifies the entries of a list, in addition to the merge key.</summary>
    private static readonly Dictionary<string, string> SecondKeys = new(StringComparer.Ordinal)
    {
        ["topologySpreadConstraints"] = "whenUnsatisfiable",
        ["ports"] = "protocol",
    };

    /// <summary>Modifies <paramref name="target"/> in place and returns it.</summary>
    public static JsonObject Apply(JsonObject target, JsonObject patch)
    {
        foreach (var (field, patchValue) in patch)
        {
            var targetValue = target[field];
            switch (patchValue)
            {
                case null:
                    target.Remove(field);
                    break;
                case JsonObject patchObject when targetValue is JsonObject targetObject:
                    Apply(targetObject, patchObject);
                    break;
                case JsonObject patchObject:
                    target[field] = Apply(target: [], patchObject);
                    break;
                case JsonArray patchList when targetValue is JsonArray targetList && MergeKeys.TryGetValue(field, out var mergeKey):
                    MergeListByKey(targetList, patchList, mergeKey);
                    break;
                default:
                    target[field] = CopyWithoutDuplicates(field, patchValue);
                    break;
            }
        }

        return target;
    }

    /// <summary>Copies a field's value, and merges only those list entries that server-side apply would reject as duplicates.</summary>
    private static JsonNode? CopyWithoutDuplicates(string field, JsonNode? value)
    {
        if (value is JsonArray list && MergeKeys.TryGetValue(field, out var mergeKey))
        {
            string[] keys = SecondKeys.TryGetValue(field, out var secondKey) ? [mergeKey, secondKey] : [mergeKey];
            return CopyListWithoutDuplicates(list, keys);
        }

        return value?.DeepClone();
    }

    private static JsonArray CopyListWithoutDuplicates(JsonArray list, string[] keys)
    {
        var copy = new JsonArray();
        foreach (var entry in list.OfType<JsonObject>())
        {
            if (FindEntryWithSameKeys(copy, entry, keys) is { } existingEntry)
            {
                Apply(existingEntry, entry);
            }
            else
            {
                var fields = entry.Select(property =>
                    KeyValuePair.Create(property.Key, CopyWithoutDuplicates(property.Key, property.Value))
                );
                copy.Add((JsonNode)new JsonObject(fields));
            }
        }

        return copy;
    }

    private static JsonObject? FindEntryWithSameKeys(JsonArray list, JsonObject entry, params string[] keys) =>
        list.OfType<JsonObject>().FirstOrDefault(existingEntry => keys.All(key => JsonNode.DeepEquals(existingEntry[key], entry[key])));

    private static void MergeListByKey(JsonArray target, JsonArray patch, string key)
    {
        foreach (var entry in patch.OfType<JsonObject>())
        {
            if (FindEntryWithSameKeys(target, entry, key) is { } existingEntry)
            {
                Apply(existingEntry, entry);
            }
            else
            {
                target.Add((JsonNode)Apply([], entry));
            }
        }
    }
}
