using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs.Configuration;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// AlertmanagerConfigs that are at work although their documents cannot be read, and that this process has never read: it was started
/// since; or although something that they refer to cannot be read now. What each gave to the configuration that was last at work is taken
/// from there.
/// </summary>
internal static class UnreadConfigs
{
    /// <summary>Instead of a path, where an earlier release has not written it down.</summary>
    public const string UnknownFile = "in git";

    /// <param name="known">AlertmanagerConfigs whose documents have been read.</param>
    /// <param name="base">What is merged into.</param>
    /// <param name="selected">What is merged besides.</param>
    /// <param name="asked">AlertmanagerConfigs that are asked for although their documents are known.</param>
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

    /// <summary>They stand behind those of the base, in the order of names. Null where it is not known how many each gave.</summary>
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

    /// <summary>Those of others are the ones that are there without it.</summary>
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

    /// <summary>Each name that an AlertmanagerConfig gives begins with its own; null where a name is of the base.</summary>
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

    /// <summary>What each AlertmanagerConfig gave to a configuration, by its name. That of the base has an empty one.</summary>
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
