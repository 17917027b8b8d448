namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// Recovers the base configuration from the last known good configuration by removing the sections that came from AlertmanagerConfigs.
/// </summary>
internal static class LastKnownGoodBase
{
    /// <summary>Returns the base configuration, or null if the list of merged AlertmanagerConfigs was not recorded.</summary>
    public static BaseConfiguration? RecoverFrom(ConfigurationFiles activeFiles)
    {
        if (activeFiles.Sources is not { } sources)
        {
            return null;
        }

        if (ConfigParser.Parse(activeFiles.Text) is not ConfigMapping root)
        {
            return null;
        }

        if (sources.IsEmpty)
        {
            // The first line contains the digest of the other files.
            var textWithoutDigestLine = activeFiles.Text[(activeFiles.Text.IndexOf('\n', StringComparison.Ordinal) + 1)..];
            return new(root, textWithoutDigestLine, activeFiles.OtherFiles);
        }

        var baseRoot = RemoveMergedSections(root, sources);
        var baseText = ConfigWriter.Write(baseRoot);

        // If the configuration never mentions a file by name, assign the file to the base configuration. The base configuration may load
        // templates through a glob pattern.
        var baseFiles = activeFiles.OtherFiles.Where(file =>
            ReferencesFile(baseText, file.Key) || !ReferencesFile(activeFiles.Text, file.Key)
        );
        return new(baseRoot, baseText, baseFiles.ToImmutableDictionary());
    }

    private static ConfigMapping RemoveMergedSections(ConfigMapping root, ImmutableSortedDictionary<string, ConfigSource> sources)
    {
        bool IsMergedName(ConfigNode? name) => sources.ContainsKey(ResourceDigests.GetOwner(name));
        bool IsBaseRoute(ConfigMapping route) => !ResourceDigests.ListReceivers(route).Any(IsMergedName);
        bool HasBaseName(ConfigMapping definition) => !IsMergedName(definition["name"]);

        var rootRoute = root["route"] as ConfigMapping ?? [];
        var baseRoot = root.With("route", FilterList(rootRoute, "routes", routes => routes.Where(IsBaseRoute)));
        baseRoot = FilterList(baseRoot, "receivers", receivers => receivers.Where(HasBaseName));
        baseRoot = FilterList(baseRoot, "mute_time_intervals", intervals => intervals.Where(HasBaseName));
        var mergedInhibitionCount = sources.Values.Sum(source => source.Inhibitions);
        return FilterList(baseRoot, "inhibit_rules", rules => rules.SkipLast(mergedInhibitionCount));
    }

    private static ConfigMapping FilterList(
        ConfigMapping parent,
        string key,
        Func<IEnumerable<ConfigMapping>, IEnumerable<ConfigMapping>> filter
    )
    {
        var remainingItems = new ConfigSequence(filter((parent[key] as ConfigSequence ?? []).OfType<ConfigMapping>()));
        return remainingItems.Count == 0 ? parent.Without(key) : parent.With(key, remainingItems);
    }

    private static bool ReferencesFile(string text, string file) =>
        text.Contains($"{ConfigurationFiles.Folder}/{file}", StringComparison.Ordinal);
}
