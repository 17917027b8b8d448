using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>Reads the base of a configuration that was at work, by taking out what AlertmanagerConfigs gave to it.</summary>
internal static class FormerBase
{
    /// <summary>Returns null where it is not known what was merged.</summary>
    public static BaseConfiguration? Read(ConfigurationFiles atWork)
    {
        if (atWork.Sources is not { } sources || ConfigParser.Parse(atWork.Text) is not ConfigMapping root)
        {
            return null;
        }

        if (sources.IsEmpty)
        {
            // The first line names the digest of the other files.
            return new(root, atWork.Text[(atWork.Text.IndexOf('\n', StringComparison.Ordinal) + 1)..], atWork.Others);
        }

        var route = root["route"] as ConfigMapping ?? [];
        var @base = root.With("route", Keep(route, "routes", routes => routes.Where(one => !FileParts.ReceiversIn(one).Any(IsMerged))));
        @base = Keep(@base, "receivers", receivers => receivers.Where(one => !IsMerged(one["name"])));
        @base = Keep(@base, "mute_time_intervals", intervals => intervals.Where(one => !IsMerged(one["name"])));
        @base = Keep(@base, "inhibit_rules", rules => rules.SkipLast(sources.Values.Sum(source => source.Inhibitions)));
        var text = ConfigWriter.Write(@base);

        // Files that nothing names are the base's: its templates may be found by a pattern.
        var files = atWork.Others.Where(file => Names(text, file.Key) || !Names(atWork.Text, file.Key));
        return new(@base, text, files.ToImmutableDictionary());

        bool IsMerged(ConfigNode? name) => sources.ContainsKey(FileParts.OwnerOf(name));
    }

    private static ConfigMapping Keep(ConfigMapping owner, string key, Func<IEnumerable<ConfigMapping>, IEnumerable<ConfigMapping>> choose)
    {
        var kept = new ConfigSequence(choose((owner[key] as ConfigSequence ?? []).OfType<ConfigMapping>()));
        return kept.Count == 0 ? owner.Without(key) : owner.With(key, kept);
    }

    private static bool Names(string text, string file) => text.Contains($"{ConfigurationFiles.Folder}/{file}", StringComparison.Ordinal);
}
