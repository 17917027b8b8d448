using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// Recovers the base configuration from the last known good configuration by removing the sections that came from AlertmanagerConfigs.
/// </summary>
internal static class LastKnownGoodBase
{
    /// <summary>Returns the base configuration, or null if the list of merged AlertmanagerConfigs was not recorded.</summary>
    public static BaseConfiguration? Read(ConfigurationFiles activeFiles)
    {
        if (activeFiles.Sources is not { } sources || ConfigParser.Parse(activeFiles.Text) is not ConfigMapping root)
        {
            return null;
        }

        if (sources.IsEmpty)
        {
            // Skip the first line, which contains the digest of the other files.
            return new(root, activeFiles.Text[(activeFiles.Text.IndexOf('\n', StringComparison.Ordinal) + 1)..], activeFiles.Others);
        }

        var route = root["route"] as ConfigMapping ?? [];
        var @base = root.With("route", FilterList(route, "routes", routes => routes.Where(IsBaseRoute)));
        @base = FilterList(@base, "receivers", receivers => receivers.Where(receiver => !IsMerged(receiver["name"])));
        @base = FilterList(@base, "mute_time_intervals", intervals => intervals.Where(interval => !IsMerged(interval["name"])));
        @base = FilterList(@base, "inhibit_rules", rules => rules.SkipLast(sources.Values.Sum(source => source.Inhibitions)));
        var text = ConfigWriter.Write(@base);

        // If the configuration never mentions a file by name, assign the file to the base configuration. The base configuration may load
        // templates through a glob pattern.
        var files = activeFiles.Others.Where(file => ReferencesFile(text, file.Key) || !ReferencesFile(activeFiles.Text, file.Key));
        return new(@base, text, files.ToImmutableDictionary());

        bool IsBaseRoute(ConfigMapping child) => !ResourceDigests.ListReceivers(child).Any(IsMerged);
        bool IsMerged(ConfigNode? name) => sources.ContainsKey(ResourceDigests.GetOwner(name));
    }

    private static ConfigMapping FilterList(
        ConfigMapping owner,
        string key,
        Func<IEnumerable<ConfigMapping>, IEnumerable<ConfigMapping>> filter
    )
    {
        var items = new ConfigSequence(filter((owner[key] as ConfigSequence ?? []).OfType<ConfigMapping>()));
        return items.Count == 0 ? owner.Without(key) : owner.With(key, items);
    }

    private static bool ReferencesFile(string text, string file) =>
        text.Contains($"{ConfigurationFiles.Folder}/{file}", StringComparison.Ordinal);
}
