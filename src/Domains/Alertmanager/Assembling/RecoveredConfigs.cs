namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>Recovers AlertmanagerConfigs from the last known good configuration, which is parsed only if a resource is needed.</summary>
internal sealed class RecoveredConfigs(AlertmanagerManifest manifest, ConfigurationFiles? confirmedFiles)
{
    /// <summary>The merged AlertmanagerConfigs with their files in Git. A file is null if an older release did not record it.</summary>
    public IReadOnlyDictionary<ClusterKey, string?> PathsByConfig =>
        field ??= ReceiversByOwner
            .Select(receivers => receivers.Key)
            .Union(confirmedFiles?.Sources?.Keys ?? [])
            .Where(name => name != SuspectResources.ManifestKey && name != manifest.BaseConfigName)
            .ToDictionary(ParseName, name => confirmedFiles!.Sources?.GetValueOrDefault(name)?.Path);

    private ConfigMapping Root =>
        field ??= (confirmedFiles is null ? null : ConfigParser.Parse(confirmedFiles.Text) as ConfigMapping) ?? [];

    private ILookup<string, ConfigMapping> ReceiversByOwner => field ??= GroupByOwner("receivers");

    private ILookup<string, ConfigMapping> IntervalsByOwner => field ??= GroupByOwner("mute_time_intervals");

    private ILookup<string, ConfigMapping> RoutesByOwner =>
        field ??= GetItems(Root["route"] as ConfigMapping ?? [], "routes")
            .SelectMany(ResourceDigests.ListReceivers, (route, receiver) => (Owner: ResourceDigests.GetOwner(receiver), Route: route))
            .ToLookup(ownedRoute => ownedRoute.Owner, ownedRoute => ownedRoute.Route);

    /// <param name="keys">The AlertmanagerConfigs to recover, which must be in <see cref="PathsByConfig"/>.</param>
    public ImmutableArray<ConfigRendering> RecoverConfigs(
        IEnumerable<ClusterKey> keys,
        BaseConfiguration @base,
        IEnumerable<ConfigRendering> currentConfigs
    )
    {
        var merger = MergedConfiguration.Create(manifest);
        var recoveredConfigs = new List<ConfigRendering>();
        var unclaimedRules = new Lazy<HashSet<ConfigMapping>>(() => FindInhibitionsMissingFrom(merger.Merge(@base.Root, currentConfigs)));
        foreach (var config in keys.Select(CreatePlaceholderManifest))
        {
            var inhibitions = FindRecordedInhibitions(config.Name) ?? ClaimInhibitions(config, unclaimedRules.Value, merger);
            recoveredConfigs.Add(RecoverConfig(config, inhibitions));
        }

        return [.. recoveredConfigs];
    }

    /// <summary>Takes the rules that no other resource accounts for. Older releases did not record the owners of rules.</summary>
    private static ImmutableArray<ConfigMapping> ClaimInhibitions(
        AlertmanagerConfigManifest config,
        HashSet<ConfigMapping> unclaimedRules,
        MergedConfiguration merger
    )
    {
        ImmutableArray<ConfigMapping> claimedRules = [.. unclaimedRules.Where(rule => merger.MayOwnInhibition(config, rule))];
        unclaimedRules.ExceptWith(claimedRules);
        return claimedRules;
    }

    private HashSet<ConfigMapping> FindInhibitionsMissingFrom(ConfigMapping currentRoot)
    {
        var currentRuleTexts = GetItems(currentRoot, "inhibit_rules").Select(ConfigWriter.Write);
        return [.. GetItems(Root, "inhibit_rules").ExceptBy(currentRuleTexts, ConfigWriter.Write)];
    }

    private ConfigRendering RecoverConfig(AlertmanagerConfigManifest config, ImmutableArray<ConfigMapping> inhibitions)
    {
        var receiversText = string.Concat(ReceiversByOwner[config.Name].Select(ConfigWriter.Write));
        var referencedFiles = confirmedFiles!.OtherFiles.Where(file =>
            receiversText.Contains($"{ConfigurationFiles.Folder}/{file.Key}", StringComparison.Ordinal)
        );
        return new(
            config,
            RoutesByOwner[config.Name].FirstOrDefault(),
            [.. ReceiversByOwner[config.Name]],
            [.. IntervalsByOwner[config.Name]],
            inhibitions,
            referencedFiles.ToImmutableSortedDictionary(StringComparer.Ordinal),
            ImmutableHashSet<ReferencedObject>.Empty,
            [],
            []
        );
    }

    /// <summary>
    /// Returns the inhibition rules of one AlertmanagerConfig, or null if the number of its rules was not recorded. The rules of the base
    /// configuration come first, followed by the rules of each AlertmanagerConfig in name order.
    /// </summary>
    private ImmutableArray<ConfigMapping>? FindRecordedInhibitions(string configName)
    {
        var sourcesByName = confirmedFiles!.Sources;
        if (sourcesByName is null || !sourcesByName.TryGetValue(configName, out var configSource))
        {
            return null;
        }

        var ownRuleCount = configSource.Inhibitions;
        var laterSources = sourcesByName.Where(source => string.CompareOrdinal(source.Key, configName) > 0);
        var laterRuleCount = laterSources.Sum(source => source.Value.Inhibitions);
        return [.. GetItems(Root, "inhibit_rules").SkipLast(laterRuleCount).TakeLast(ownRuleCount)];
    }

    private ILookup<string, ConfigMapping> GroupByOwner(string section) =>
        GetItems(Root, section).ToLookup(item => ResourceDigests.GetOwner(item["name"]));

    private static ClusterKey ParseName(string name) => new(AlertmanagerConfigKind.DomainName, name.Split('/')[0], name.Split('/')[1]);

    /// <summary>Creates a manifest that has only a key, which is all that merging needs.</summary>
    private static AlertmanagerConfigManifest CreatePlaceholderManifest(ClusterKey key) =>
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
