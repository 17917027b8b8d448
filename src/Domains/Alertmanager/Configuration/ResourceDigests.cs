using System.Collections.Immutable;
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
        var texts = new SortedDictionary<string, List<string>>(StringComparer.Ordinal) { [SuspectResources.Own] = [] };
        foreach (var part in Items(root, "receivers").Concat(Items(root, "mute_time_intervals")))
        {
            Add(OwnerOf(part["name"]), part);
        }

        foreach (var part in Items(route, "routes"))
        {
            Add(ReceiversIn(part).Select(OwnerOf).FirstOrDefault(owner => owner != SuspectResources.Own, SuspectResources.Own), part);
        }

        // Inhibition rules have no names, so their position determines which resource they belong to. The rules of the base configuration
        // come first, followed by the rules of each AlertmanagerConfig in name order.
        var inhibitions = new Queue<ConfigMapping>(Items(root, "inhibit_rules"));
        var sources = files.Sources ?? ImmutableSortedDictionary<string, ConfigSource>.Empty;
        foreach (
            var (owner, count) in sources
                .Select(source => (source.Key, source.Value.Inhibitions))
                .Prepend((SuspectResources.Own, CountBaseInhibitions()))
        )
        {
            for (var i = 0; i < count && inhibitions.Count > 0; i++)
            {
                Add(owner, inhibitions.Dequeue());
            }
        }

        var rest = root.Without("receivers").Without("mute_time_intervals").Without("inhibit_rules").With("route", route.Without("routes"));
        Add(SuspectResources.Own, rest);
        return texts.ToImmutableSortedDictionary(
            part => part.Key,
            part => DigestOf(string.Concat(part.Value), files),
            StringComparer.Ordinal
        );

        int CountBaseInhibitions() => Math.Max(0, inhibitions.Count - sources.Values.Sum(source => source.Inhibitions));

        void Add(string owner, ConfigMapping part)
        {
            if (!texts.TryGetValue(owner, out var known))
            {
                texts[owner] = known = [];
            }

            known.Add(ConfigWriter.Write(part));
        }
    }

    /// <summary>
    /// Returns the AlertmanagerConfig that owns a receiver or time interval. The owner is derived from the <c>NAMESPACE/NAME</c> prefix of
    /// the given name.
    /// </summary>
    public static string OwnerOf(ConfigNode? name) =>
        name is ConfigScalar { Text: var text } && text.Split('/') is [var space, var config, _, ..]
            ? $"{space}/{config}"
            : SuspectResources.Own;

    public static IEnumerable<ConfigNode?> ReceiversIn(ConfigMapping route) =>
        Items(route, "routes").SelectMany(ReceiversIn).Prepend(route["receiver"]);

    private static IEnumerable<ConfigMapping> Items(ConfigMapping of, string key) =>
        of[key] is ConfigSequence items ? items.OfType<ConfigMapping>() : [];

    /// <summary>Computes the digest of a configuration section, including the contents of the files that it references.</summary>
    private static string DigestOf(string text, ConfigurationFiles files) =>
        ContentDigest.Compute([
            text,
            .. files
                .Others.Where(file => text.Contains($"{ConfigurationFiles.Folder}/{file.Key}", StringComparison.Ordinal))
                .SelectMany(file => new[] { file.Key, file.Value }),
        ]);
}
