using System.Collections.Frozen;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// The keys that identify list items, based on <c>x-kubernetes-list-map-keys</c> in the Kubernetes OpenAPI schemas. Ports are matched by
/// name first, so that a changed port number is reported as one difference rather than as a removal and an addition.
/// </summary>
public static class ListKeys
{
    /// <summary>
    /// The candidate keys of each list, in order of preference. An item is identified by the first of these keys that is set in the item.
    /// Commas separate the fields of a composite key.
    /// </summary>
    private static readonly FrozenDictionary<string, string[]> KeysByField = new Dictionary<string, string[]>
    {
        ["containers"] = ["name"],
        ["initContainers"] = ["name"],
        ["env"] = ["name"],
        ["ports"] = ["name", "port", "containerPort"],
        ["volumes"] = ["name"],
        ["volumeMounts"] = ["mountPath"],
        ["volumeDevices"] = ["devicePath"],
        ["imagePullSecrets"] = ["name"],
        ["hostAliases"] = ["ip"],
        ["topologySpreadConstraints"] = ["topologyKey,whenUnsatisfiable"],
        ["volumeClaimTemplates"] = ["metadata.name"],
        ["ownerReferences"] = ["uid"],
    }.ToFrozenDictionary();

    private static readonly FrozenSet<string> SetFields = FrozenSet.Create(
        "accessModes",
        "add",
        "drop",
        "finalizers",
        "ipFamilies",
        "supplementalGroups"
    );

    /// <summary>Returns whether a list is an unordered set of values.</summary>
    public static bool IsSet(string field) => SetFields.Contains(field);

    public static bool IsKeyed(string field) => KeysByField.ContainsKey(field);

    public static string? FindKey(string field, JsonNode? item)
    {
        var candidateKeys = KeysByField.GetValueOrDefault(field) ?? [];
        return candidateKeys.Select(key => GetKeyValue(item, key)).FirstOrDefault(keyValue => keyValue is not null);
    }

    /// <summary>
    /// Finds the item in <c>list</c> that has the same key as the given item. A port that has no match by name is matched by number.
    /// </summary>
    public static JsonNode? FindMatchingItem(string field, JsonArray list, JsonNode desiredItem)
    {
        foreach (var key in KeysByField.GetValueOrDefault(field) ?? [])
        {
            var desiredKey = GetKeyValue(desiredItem, key);
            var matchingItem = desiredKey is null ? null : list.FirstOrDefault(item => GetKeyValue(item, key) == desiredKey);
            if (matchingItem is not null)
            {
                return matchingItem;
            }
        }

        return null;
    }

    private static string? GetKeyValue(JsonNode? item, string key)
    {
        var values = key.Split(',').Select(path => GetValueAt(item, path)).ToArray();
        return values.Contains(null) ? null : string.Join(',', values);
    }

    private static string? GetValueAt(JsonNode? item, string path)
    {
        var node = item;
        foreach (var fieldName in path.Split('.'))
        {
            node = (node as JsonObject)?[fieldName];
        }

        return node is JsonValue scalar ? scalar.ToString() : null;
    }
}
