using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>Computes a digest of each AlertmanagerConfig's contribution to the configuration, keyed by <c>NAMESPACE/NAME</c>.</summary>
internal static class ResourceDigests
{
    public static ImmutableSortedDictionary<string, string> ComputeDigestsByOwner(ConfigurationFiles files)
    {
        var textsByOwner = SplitIntoOwnedSections(files).ToLookup(section => section.Owner, section => ConfigWriter.Write(section.Content));
        return textsByOwner.ToImmutableSortedDictionary(
            ownerTexts => ownerTexts.Key,
            ownerTexts => ComputeDigest(string.Concat(ownerTexts), files),
            StringComparer.Ordinal
        );
    }

    private static List<OwnedSection> SplitIntoOwnedSections(ConfigurationFiles files)
    {
        var root = ConfigParser.Parse(files.Text) as ConfigMapping ?? [];
        var rootRoute = root["route"] as ConfigMapping ?? [];
        var namedSections = GetItems(root, "receivers").Concat(GetItems(root, "mute_time_intervals"));
        var baseSettings = root.Without("receivers")
            .Without("mute_time_intervals")
            .Without("inhibit_rules")
            .With("route", rootRoute.Without("routes"));
        return
        [
            .. namedSections.Select(section => new OwnedSection(GetOwner(section["name"]), section)),
            .. GetItems(rootRoute, "routes").Select(route => new OwnedSection(GetRouteOwner(route), route)),
            .. AssignInhibitionOwners(root, files),
            new OwnedSection(SuspectResources.ManifestKey, baseSettings),
        ];
    }

    private static string GetRouteOwner(ConfigMapping route)
    {
        var tenantOwners = ListReceivers(route).Select(GetOwner).Where(owner => owner != SuspectResources.ManifestKey);
        return tenantOwners.FirstOrDefault(SuspectResources.ManifestKey);
    }

    /// <summary>
    /// Inhibition rules have no names, so their position determines which resource they belong to. The rules of the base configuration
    /// come first, followed by the rules of each AlertmanagerConfig in name order.
    /// </summary>
    private static IEnumerable<OwnedSection> AssignInhibitionOwners(ConfigMapping root, ConfigurationFiles files)
    {
        var unassignedRules = new Queue<ConfigMapping>(GetItems(root, "inhibit_rules"));
        var sourcesByOwner = files.Sources ?? ImmutableSortedDictionary<string, ConfigSource>.Empty;
        var baseRuleCount = Math.Max(0, unassignedRules.Count - sourcesByOwner.Values.Sum(source => source.Inhibitions));
        var tenantRuleCounts = sourcesByOwner.Select(source => (source.Key, source.Value.Inhibitions));
        foreach (var (owner, ruleCount) in tenantRuleCounts.Prepend((SuspectResources.ManifestKey, baseRuleCount)))
        {
            for (var i = 0; i < ruleCount && unassignedRules.Count > 0; i++)
            {
                yield return new(owner, unassignedRules.Dequeue());
            }
        }
    }

    /// <summary>
    /// Returns the AlertmanagerConfig that owns a receiver or time interval. The owner is derived from the <c>NAMESPACE/NAME</c> prefix of
    /// the given name.
    /// </summary>
    public static string GetOwner(ConfigNode? name)
    {
        var nameParts = (name as ConfigScalar)?.Text.Split('/');
        return nameParts is [var namespaceName, var configName, _, ..] ? $"{namespaceName}/{configName}" : SuspectResources.ManifestKey;
    }

    public static IEnumerable<ConfigNode?> ListReceivers(ConfigMapping route) =>
        GetItems(route, "routes").SelectMany(ListReceivers).Prepend(route["receiver"]);

    private static IEnumerable<ConfigMapping> GetItems(ConfigMapping parent, string key) =>
        parent[key] is ConfigSequence items ? items.OfType<ConfigMapping>() : [];

    /// <summary>Computes the digest of a configuration section, including the contents of the files that it references.</summary>
    private static string ComputeDigest(string sectionText, ConfigurationFiles files)
    {
        var referencedFiles = files.OtherFiles.Where(file =>
            sectionText.Contains($"{ConfigurationFiles.Folder}/{file.Key}", StringComparison.Ordinal)
        );
        var fileNamesAndContents = referencedFiles.SelectMany(file => new[] { file.Key, file.Value });
        return ContentDigest.Compute([sectionText, .. fileNamesAndContents]);
    }

    private sealed record OwnedSection(string Owner, ConfigMapping Content);
}
