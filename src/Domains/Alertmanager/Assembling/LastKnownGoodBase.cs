using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// Recovers the base configuration from the last known good configuration by removing the sections that came from AlertmanagerConfigs.
/// </summary>
internal static class LastKnownGoodBase
{
    /// <summary>Returns the base configuration, or null if the list of merged AlertmanagerConfigs was not recorded.</summary>
    public static BaseConfiguration? Read(ConfigurationFiles atWork)
    {
        if (atWork.Sources is not { } sources || ConfigParser.Parse(atWork.Text) is not ConfigMapping root)
        {
            return null;
        }

        if (sources.IsEmpty)
        {
            // Skip the first line, which contains the digest of the other files.
            return new(root, atWork.Text[(atWork.Text.IndexOf('\n', StringComparison.Ordinal) + 1)..], atWork.Others);
        }

        var route = root["route"] as ConfigMapping ?? [];
        var @base = root.With(
            "route",
            Keep(route, "routes", routes => routes.Where(one => !ResourceDigests.ReceiversIn(one).Any(IsMerged)))
        );
        @base = Keep(@base, "receivers", receivers => receivers.Where(one => !IsMerged(one["name"])));
        @base = Keep(@base, "mute_time_intervals", intervals => intervals.Where(one => !IsMerged(one["name"])));
        @base = Keep(@base, "inhibit_rules", rules => rules.SkipLast(sources.Values.Sum(source => source.Inhibitions)));
        var text = ConfigWriter.Write(@base);

        // If the configuration never mentions a file by name, assign the file to the base configuration. The base configuration may load
        // templates through a glob pattern.
        var files = atWork.Others.Where(file => Names(text, file.Key) || !Names(atWork.Text, file.Key));
        return new(@base, text, files.ToImmutableDictionary());

        bool IsMerged(ConfigNode? name) => sources.ContainsKey(ResourceDigests.OwnerOf(name));
    }

    private static ConfigMapping Keep(ConfigMapping owner, string key, Func<IEnumerable<ConfigMapping>, IEnumerable<ConfigMapping>> choose)
    {
        var kept = new ConfigSequence(choose((owner[key] as ConfigSequence ?? []).OfType<ConfigMapping>()));
        return kept.Count == 0 ? owner.Without(key) : owner.With(key, kept);
    }

    private static bool Names(string text, string file) => text.Contains($"{ConfigurationFiles.Folder}/{file}", StringComparison.Ordinal);
}
