using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs.Configuration;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// Recovers AlertmanagerConfigs from the last known good configuration. Recovery is needed if a manifest was already invalid when the
/// operator started, because the operator has no valid version in memory. Recovery is also needed if a referenced Secret or ConfigMap
/// cannot be read.
/// </summary>
internal static class RecoveredConfigs
{
    /// <summary>The placeholder for a source path that an older operator release did not record.</summary>
    public const string UnknownFile = "in Git";

    /// <param name="known">The AlertmanagerConfigs whose manifests were parsed successfully.</param>
    /// <param name="base">The base configuration.</param>
    /// <param name="selected">The AlertmanagerConfigs that are already merged into the base configuration.</param>
    /// <param name="asked">The AlertmanagerConfigs to recover even though their manifests were parsed successfully.</param>
    public static ImmutableArray<ConfigRendering> Recover(
        AlertmanagerDocument document,
        IEnumerable<AlertmanagerConfigDocument> known,
        ConfigMapping @base,
        IReadOnlyCollection<ConfigRendering> selected,
        IReadOnlyCollection<AlertmanagerConfigDocument> asked,
        ConfigurationFiles? atWork
    )
    {
        if (
            atWork is null
            || (document.BrokenConfigs.IsEmpty && document.Unread.IsEmpty && asked.Count == 0)
            || ConfigParser.Parse(atWork.Text) is not ConfigMapping root
        )
        {
            return [];
        }

        var wanted = asked.ToDictionary(config => config.Name);
        var there = known.Select(config => config.Name).Where(name => !wanted.ContainsKey(name)).ToHashSet();
        var files = (atWork.Sources?.Values ?? []).Select(one => one.Path).ToHashSet();
        var parts = new Parts(root);
        var merged = MergedConfiguration.Create(document);
        var unclaimed = InhibitionsBeside(root, merged.Merge(@base, selected)).ToHashSet();
        return
        [
            .. parts
                .Receivers.Select(receivers => receivers.Key)
                .Where(name => name.Length > 0)
                .Where(name => !there.Contains(name) && name != document.BaseConfig)
                .Select(name => wanted.GetValueOrDefault(name) ?? DocumentOf(name, atWork.Sources?.GetValueOrDefault(name)?.Path))
                .Where(config =>
                    wanted.ContainsKey(config.Name)
                    || document.BrokenConfigs.Contains(config.Key)
                    || document.Unread.MayContain(atWork.Sources?.GetValueOrDefault(config.Name)?.Path, files)
                )
                .Select(config =>
                    Read(
                        config,
                        parts,
                        InhibitionsOf(config.Name, root, atWork.Sources)
                            ?? [.. unclaimed.Where(rule => merged.MayBeOf(config, rule)).ToList().Where(unclaimed.Remove)],
                        atWork
                    )
                ),
        ];
    }

    /// <summary>
    /// Returns the inhibition rules of one AlertmanagerConfig, or null if the number of its rules was not recorded. The rules are
    /// identified by position. The rules of the base configuration come first, followed by the rules of each AlertmanagerConfig in name
    /// order.
    /// </summary>
    private static ImmutableArray<ConfigMapping>? InhibitionsOf(
        string name,
        ConfigMapping root,
        ImmutableSortedDictionary<string, ConfigSource>? sources
    )
    {
        if (sources?.ContainsKey(name) != true)
        {
            return null;
        }

        var after = sources.Where(source => string.CompareOrdinal(source.Key, name) > 0).Sum(source => source.Value.Inhibitions);
        return [.. Items(root, "inhibit_rules").SkipLast(after).TakeLast(sources[name].Inhibitions)];
    }

    /// <summary>
    /// Returns the inhibition rules that appear in <c>root</c> but not in <c>others</c>. The <c>others</c> configuration consists of the
    /// base configuration and the other AlertmanagerConfigs.
    /// </summary>
    private static ConfigMapping[] InhibitionsBeside(ConfigMapping root, ConfigMapping others)
    {
        var known = Items(others, "inhibit_rules").Select(ConfigWriter.Write).ToHashSet();
        return [.. Items(root, "inhibit_rules").Where(rule => !known.Contains(ConfigWriter.Write(rule)))];
    }

    private static ConfigRendering Read(
        AlertmanagerConfigDocument config,
        Parts parts,
        ImmutableArray<ConfigMapping> inhibitions,
        ConfigurationFiles atWork
    )
    {
        ImmutableArray<ConfigMapping> receivers = [.. parts.Receivers[config.Name]];
        var text = string.Concat(receivers.Select(ConfigWriter.Write));
        return new(
            config,
            parts.Routes[config.Name].FirstOrDefault(),
            receivers,
            [.. parts.Intervals[config.Name]],
            inhibitions,
            atWork
                .Others.Where(file => text.Contains($"{ConfigurationFiles.Folder}/{file.Key}", StringComparison.Ordinal))
                .ToImmutableSortedDictionary(StringComparer.Ordinal),
            ImmutableHashSet<ReferencedObject>.Empty,
            [],
            []
        );
    }

    private static IEnumerable<string> ReceiversIn(ConfigMapping route) =>
        Items(route, "routes").SelectMany(ReceiversIn).Prepend((route["receiver"] as ConfigScalar)?.Text ?? "");

    /// <summary>
    /// Returns the <c>NAMESPACE/NAME</c> prefix of the name of a receiver or time interval. Returns null if the name belongs to the base
    /// configuration.
    /// </summary>
    private static string? ConfigOf(string name) => name.Split('/') is [var space, var config, _, ..] ? $"{space}/{config}" : null;

    private static AlertmanagerConfigDocument DocumentOf(string name, string? path)
    {
        var none = ImmutableSortedDictionary<string, string>.Empty;
        var parts = name.Split('/');
        return new(
            new(AlertmanagerConfigKind.DomainName, parts[0], parts[1]),
            new(path ?? UnknownFile, 1, 1),
            "",
            none,
            none,
            default(SpecNode)
        );
    }

    private static string NameOf(ConfigMapping part) => (part["name"] as ConfigScalar)?.Text ?? "";

    private static IEnumerable<ConfigMapping> Items(ConfigMapping of, string key) =>
        of[key] is ConfigSequence items ? items.OfType<ConfigMapping>() : [];

    /// <summary>
    /// The sections of a configuration, grouped by the AlertmanagerConfig that contributed them. Sections from the base configuration are
    /// grouped under an empty key.
    /// </summary>
    private sealed class Parts(ConfigMapping root)
    {
        public ILookup<string, ConfigMapping> Receivers { get; } = Items(root, "receivers").ToLookup(part => ConfigOf(NameOf(part)) ?? "");

        public ILookup<string, ConfigMapping> Intervals { get; } =
            Items(root, "mute_time_intervals").ToLookup(part => ConfigOf(NameOf(part)) ?? "");

        public ILookup<string, ConfigMapping> Routes { get; } =
            Items(root["route"] as ConfigMapping ?? [], "routes")
                .SelectMany(route => ReceiversIn(route).Select(name => (Config: ConfigOf(name) ?? "", Route: route)))
                .ToLookup(entry => entry.Config, entry => entry.Route);
    }
}
