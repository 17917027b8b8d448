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
        foreach (var (field, value) in patch)
        {
            switch (target[field], value)
            {
                case (_, null):
                    target.Remove(field);
                    break;
                case (JsonObject existing, JsonObject change):
                    Apply(existing, change);
                    break;
                case (JsonArray existing, JsonArray change) when MergeKeys.TryGetValue(field, out var key):
                    ApplyByKey(existing, change, key);
                    break;
                case (_, JsonObject change):
                    target[field] = Apply([], change);
                    break;
                default:
                    target[field] = CopyWithoutDuplicates(field, value);
                    break;
            }
        }

        return target;
    }

    /// <summary>Copies a field's value, and merges only those list entries that server-side apply would reject as duplicates.</summary>
    private static JsonNode? CopyWithoutDuplicates(string field, JsonNode? value)
    {
        if (value is not JsonArray list || !MergeKeys.TryGetValue(field, out var mergeKey))
        {
            return value?.DeepClone();
        }

        string[] keys = SecondKeys.TryGetValue(field, out var secondKey) ? [mergeKey, secondKey] : [mergeKey];
        var copy = new JsonArray();
        foreach (var entry in list.OfType<JsonObject>())
        {
            if (FindByKeys(copy, entry, keys) is { } existing)
            {
                Apply(existing, entry);
            }
            else
            {
                var fields = entry.Select(pair => KeyValuePair.Create(pair.Key, CopyWithoutDuplicates(pair.Key, pair.Value)));
                copy.Add((JsonNode)new JsonObject(fields));
            }
        }

        return copy;
    }

    private static JsonObject? FindByKeys(JsonArray list, JsonObject entry, params string[] keys) =>
        list.OfType<JsonObject>().FirstOrDefault(existing => keys.All(key => JsonNode.DeepEquals(existing[key], entry[key])));

    private static void ApplyByKey(JsonArray target, JsonArray patch, string key)
    {
        foreach (var entry in patch.OfType<JsonObject>())
        {
            if (FindByKeys(target, entry, key) is { } existing)
            {
                Apply(existing, entry);
            }
            else
            {
                target.Add((JsonNode)Apply([], entry));
            }
        }
    }
}
