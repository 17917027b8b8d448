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

    /// <summary>Modifies <paramref name="onto"/> in place and returns it.</summary>
    public static JsonObject Apply(JsonObject onto, JsonObject patch)
    {
        foreach (var (field, value) in patch)
        {
            switch (onto[field], value)
            {
                case (_, null):
                    onto.Remove(field);
                    break;
                case (JsonObject known, JsonObject change):
                    Apply(known, change);
                    break;
                case (JsonArray known, JsonArray change) when MergeKeys.TryGetValue(field, out var key):
                    ApplyByKey(known, change, key);
                    break;
                case (_, JsonObject change):
                    onto[field] = Apply([], change);
                    break;
                default:
                    onto[field] = value.DeepClone();
                    break;
            }
        }

        return onto;
    }

    private static void ApplyByKey(JsonArray onto, JsonArray patch, string key)
    {
        foreach (var entry in patch.OfType<JsonObject>())
        {
            if (onto.OfType<JsonObject>().FirstOrDefault(known => JsonNode.DeepEquals(known[key], entry[key])) is { } known)
            {
                Apply(known, entry);
            }
            else
            {
                onto.Add((JsonNode)Apply([], entry));
            }
        }
    }
}
