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
    private static readonly Dictionary<string, string[]> KeyFieldsByList = new(StringComparer.Ordinal)
    {
        ["hostAliases"] = ["ip"],
        ["imagePullSecrets"] = ["name"],
        ["topologySpreadConstraints"] = ["topologyKey", "whenUnsatisfiable"],
        ["volumeMounts"] = ["mountPath"],
    };

    /// <summary>Returns each entry that repeats the key of an earlier entry, together with the names of the key fields.</summary>
    public static IEnumerable<Duplicate> FindDuplicates(YamlSequence list, string path)
    {
        var listName = path[(path.LastIndexOf('.') + 1)..];
        if (!KeyFieldsByList.TryGetValue(listName, out var keyFields))
        {
            yield break;
        }

        var seenKeys = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, entry) in list.Items.Index())
        {
            if (entry is not YamlMapping mapping)
            {
                continue;
            }

            var key = string.Join('\n', keyFields.Select(field => mapping[field].GetText()));
            var isNewKey = seenKeys.Add(key);
            if (!isNewKey)
            {
                yield return new(index, entry, string.Join(" and ", keyFields));
            }
        }
    }

    public readonly record struct Duplicate(int Index, YamlNode Entry, string KeyFieldNames);
}
