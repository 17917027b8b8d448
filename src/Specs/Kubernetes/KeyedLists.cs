using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>
/// Detects duplicates in lists whose entries Kubernetes identifies by key fields. The operator uses server-side apply, which rejects
/// duplicate keys.
/// </summary>
internal static class KeyedLists
{
    /// <summary>
    /// The key fields of each list. The lists of containers and environment variables are omitted, because their entries are merged by
    /// name. The list of volumes is omitted, because volumes are validated together with their mounts.
    /// </summary>
    private static readonly Dictionary<string, string[]> Keys = new(StringComparer.Ordinal)
    {
        ["hostAliases"] = ["ip"],
        ["imagePullSecrets"] = ["name"],
        ["topologySpreadConstraints"] = ["topologyKey", "whenUnsatisfiable"],
        ["volumeMounts"] = ["mountPath"],
    };

    /// <summary>Returns each entry that repeats the key of an earlier entry, together with the names of the key fields.</summary>
    public static IEnumerable<(int Index, YamlNode Entry, string Key)> FindDuplicates(YamlSequence list, string path)
    {
        var listName = path[(path.LastIndexOf('.') + 1)..];
        if (!Keys.TryGetValue(listName, out var fields))
        {
            yield break;
        }

        var seenKeys = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, entry) in list.Items.Index())
        {
            var key = entry is YamlMapping mapping ? string.Join('\n', fields.Select(field => mapping[field].GetText())) : null;
            if (key is not null && !seenKeys.Add(key))
            {
                yield return (index, entry, string.Join(" and ", fields));
            }
        }
    }
}
