using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>Recovers AlertmanagerConfigs from the last known good configuration, which is parsed only if a resource is needed.</summary>
internal sealed class RecoveredConfigs(AlertmanagerManifest manifest, ConfigurationFiles? confirmed)
{
    /// <summary>The merged AlertmanagerConfigs with their files in Git. A file is null if an older release did not record it.</summary>
    public IReadOnlyDictionary<ClusterKey, string?> Paths =>
        field ??= Receivers
            .Select(receivers => receivers.Key)
            .Union(confirmed?.Sources?.Keys ?? [])
            .Where(name => name != SuspectResources.ManifestKey && name != manifest.BaseConfig)
            .ToDictionary(ParseName, name => confirmed!.Sources?.GetValueOrDefault(name)?.Path);

    private ConfigMapping Root => field ??= (confirmed is null ? null : ConfigParser.Parse(confirmed.Text) as ConfigMapping) ?? [];

    private ILookup<string, ConfigMapping> Receivers => field ??= GroupByOwner("receivers");

    private ILookup<string, ConfigMapping> Intervals => field ??= GroupByOwner("mute_time_intervals");

    private ILookup<string, ConfigMapping> Routes =>
        field ??= GetItems(Root["route"] as ConfigMapping ?? [], "routes")
            .SelectMany(ResourceDigests.ListReceivers, (route, receiver) => (Owner: ResourceDigests.GetOwner(receiver), Route: route))
            .ToLookup(entry => entry.Owner, entry => entry.Route);

    /// <param name="keys">The AlertmanagerConfigs to recover, which must be in <see cref="Paths"/>.</param>
    public ImmutableArray<ConfigRendering> Read(IEnumerable<ClusterKey> keys, BaseConfiguration @base, IEnumerable<ConfigRendering> current)
    {
        var merger = MergedConfiguration.Create(manifest);
        HashSet<ConfigMapping>? unclaimed = null;
        return [.. keys.Select(CreateManifest).Select(config => Read(config, FindInhibitions(config.Name) ?? ClaimInhibitions(config)))];

        // Older releases did not record the owners of inhibition rules. Assign the rules that no other resource accounts for.
        ImmutableArray<ConfigMapping> ClaimInhibitions(AlertmanagerConfigManifest config)
        {
            unclaimed ??= [.. GetItems(Root, "inhibit_rules").ExceptBy(ListOtherInhibitions(), ConfigWriter.Write)];
            ImmutableArray<ConfigMapping> claimed = [.. unclaimed.Where(rule => merger.MayOwnInhibition(config, rule))];
            unclaimed.ExceptWith(claimed);
            return claimed;
        }

        IEnumerable<string> ListOtherInhibitions() =>
            GetItems(merger.Merge(@base.Root, current), "inhibit_rules").Select(ConfigWriter.Write);
    }

    private ConfigRendering Read(AlertmanagerConfigManifest config, ImmutableArray<ConfigMapping> inhibitions)
    {
        var text = string.Concat(Receivers[config.Name].Select(ConfigWriter.Write));
        return new(
            config,
            Routes[config.Name].FirstOrDefault(),
            [.. Receivers[config.Name]],
            [.. Intervals[config.Name]],
            inhibitions,
            confirmed!
                .Others.Where(file => text.Contains($"{ConfigurationFiles.Folder}/{file.Key}", StringComparison.Ordinal))
                .ToImmutableSortedDictionary(StringComparer.Ordinal),
            ImmutableHashSet<ReferencedObject>.Empty,
            [],
            []
        );
    }

    /// <summary>
    /// Returns the inhibition rules of one AlertmanagerConfig, or null if the number of its rules was not recorded. The rules of the base
    /// configuration come first, followed by the rules of each AlertmanagerConfig in name order.
    /// </summary>
    private ImmutableArray<ConfigMapping>? FindInhibitions(string name)
    {
        if (confirmed!.Sources is not { } sources || !sources.TryGetValue(name, out var configSource))
        {
            return null;
        }

        var laterRuleCount = sources.Where(source => string.CompareOrdinal(source.Key, name) > 0).Sum(source => source.Value.Inhibitions);
        return [.. GetItems(Root, "inhibit_rules").SkipLast(laterRuleCount).TakeLast(configSource.Inhibitions)];
    }

    private ILookup<string, ConfigMapping> GroupByOwner(string section) =>
        GetItems(Root, section).ToLookup(item => ResourceDigests.GetOwner(item["name"]));

    private static ClusterKey ParseName(string name) => new(AlertmanagerConfigKind.DomainName, name.Split('/')[0], name.Split('/')[1]);

    /// <summary>Creates a manifest that has only a key, which is all that merging needs.</summary>
    private static AlertmanagerConfigManifest CreateManifest(ClusterKey key) =>
        new(
            key,
            new("", 1, 1),
            "",
            ImmutableSortedDictionary<string, string>.Empty,
            ImmutableSortedDictionary<string, string>.Empty,
            default
        );

    private static IEnumerable<ConfigMapping> GetItems(ConfigMapping parent, string key) =>
        parent[key] is ConfigSequence items ? items.OfType<ConfigMapping>() : [];
}
