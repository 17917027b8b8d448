using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>
/// Lists whose entries Kubernetes tells apart by some of their fields. Objects are applied on the server, which refuses two entries that
/// have the same.
/// </summary>
internal static class KeyedLists
{
    /// <summary>
    /// The keys of each list field. Containers and their variables are merged by name, and volumes are checked with their mounts.
    /// </summary>
    private static readonly Dictionary<string, string[]> Keys = new(StringComparer.Ordinal)
    {
        ["hostAliases"] = ["ip"],
        ["imagePullSecrets"] = ["name"],
        ["topologySpreadConstraints"] = ["topologyKey", "whenUnsatisfiable"],
        ["volumeMounts"] = ["mountPath"],
    };

    /// <summary>Returns each entry that has the key of an earlier one, with the fields that make the key.</summary>
    /// <param name="path">Of the list, as findings name it.</param>
    public static IEnumerable<(int Index, YamlNode Entry, string Key)> Repeated(YamlSequence list, string path)
    {
        if (!Keys.TryGetValue(path[(path.LastIndexOf('.') + 1)..], out var fields))
        {
            yield break;
        }

        var known = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, entry) in list.Items.Index())
        {
            if (entry is YamlMapping mapping && !known.Add(string.Join('\n', fields.Select(field => mapping[field].TextOf()))))
            {
                yield return (index, entry, string.Join(" and ", fields));
            }
        }
    }
}
