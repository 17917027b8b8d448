using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>Computes a digest of each AlertmanagerConfig's contribution to the configuration, keyed by <c>NAMESPACE/NAME</c>.</summary>
internal static class ResourceDigests
{
    public static ImmutableSortedDictionary<string, string> GetDigests(ConfigurationFiles files)
    {
        var root = ConfigParser.Parse(files.Text) as ConfigMapping ?? [];
        var route = root["route"] as ConfigMapping ?? [];
        var texts = new SortedDictionary<string, List<string>>(StringComparer.Ordinal) { [SuspectResources.ManifestKey] = [] };
        foreach (var section in GetItems(root, "receivers").Concat(GetItems(root, "mute_time_intervals")))
        {
            AddSection(GetOwner(section["name"]), section);
        }

        foreach (var section in GetItems(route, "routes"))
        {
            var owners = ListReceivers(section).Select(GetOwner);
            AddSection(owners.FirstOrDefault(owner => owner != SuspectResources.ManifestKey, SuspectResources.ManifestKey), section);
        }

        // Inhibition rules have no names, so their position determines which resource they belong to. The rules of the base configuration
        // come first, followed by the rules of each AlertmanagerConfig in name order.
        var inhibitions = new Queue<ConfigMapping>(GetItems(root, "inhibit_rules"));
        var sources = files.Sources ?? ImmutableSortedDictionary<string, ConfigSource>.Empty;
        var ruleCounts = sources.Select(source => (source.Key, source.Value.Inhibitions));
        foreach (var (owner, count) in ruleCounts.Prepend((SuspectResources.ManifestKey, CountBaseInhibitions())))
        {
            for (var i = 0; i < count && inhibitions.Count > 0; i++)
            {
                AddSection(owner, inhibitions.Dequeue());
            }
        }

        var baseSections = root.Without("receivers")
            .Without("mute_time_intervals")
            .Without("inhibit_rules")
            .With("route", route.Without("routes"));
        AddSection(SuspectResources.ManifestKey, baseSections);
        return texts.ToImmutableSortedDictionary(
            entry => entry.Key,
            entry => ComputeDigest(string.Concat(entry.Value), files),
            StringComparer.Ordinal
        );

        int CountBaseInhibitions() => Math.Max(0, inhibitions.Count - sources.Values.Sum(source => source.Inhibitions));

        void AddSection(string owner, ConfigMapping section)
        {
            texts.TryAdd(owner, []);
            texts[owner].Add(ConfigWriter.Write(section));
        }
    }

    /// <summary>
    /// Returns the AlertmanagerConfig that owns a receiver or time interval. The owner is derived from the <c>NAMESPACE/NAME</c> prefix of
    /// the given name.
    /// </summary>
    public static string GetOwner(ConfigNode? name) =>
        name is ConfigScalar { Text: var text } && text.Split('/') is [var namespaceName, var config, _, ..]
            ? $"{namespaceName}/{config}"
            : SuspectResources.ManifestKey;

    public static IEnumerable<ConfigNode?> ListReceivers(ConfigMapping route) =>
        GetItems(route, "routes").SelectMany(ListReceivers).Prepend(route["receiver"]);

    private static IEnumerable<ConfigMapping> GetItems(ConfigMapping parent, string key) =>
        parent[key] is ConfigSequence items ? items.OfType<ConfigMapping>() : [];

    /// <summary>Computes the digest of a configuration section, including the contents of the files that it references.</summary>
    private static string ComputeDigest(string text, ConfigurationFiles files) =>
        ContentDigest.Compute([
            text,
            .. files
                .Others.Where(file => text.Contains($"{ConfigurationFiles.Folder}/{file.Key}", StringComparison.Ordinal))
                .SelectMany(file => new[] { file.Key, file.Value }),
        ]);
}
