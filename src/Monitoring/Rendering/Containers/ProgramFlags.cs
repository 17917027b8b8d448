using System.Collections.Frozen;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Monitoring.Rendering.Containers;

/// <summary>
/// The flags that each minor release of a program supports. The table is an embedded file with lines in the format <c>NAME TYPE
/// FIRST-LAST</c>. The table ends at the first patch of its newest release. Later releases are assumed to keep the flags of that release.
/// </summary>
/// <remarks>
/// A <c>text</c> flag takes a single value, a <c>list</c> flag can be repeated, and a <c>boolean</c> flag takes no value. An <c>end</c>
/// flag makes the program print output and exit. An <c>agent</c> flag is valid only in agent mode.
/// </remarks>
public sealed partial class ProgramFlags
{
    private const string NegationPrefix = "no-";

    private readonly FrozenDictionary<string, Flag> _flagsByName;
    private readonly Dictionary<string, SettingRule> _rules;

    /// <param name="assemblyType">Any type from the assembly that embeds the table.</param>
    public ProgramFlags(string program, Type assemblyType, string resource)
    {
        Program = program;
        var table = ManifestTemplate.ReadResource(assemblyType, resource);
        _rules = SettingRule.ReadTable(table);
        _flagsByName = ReadFlags(table).ToFrozenDictionary(flag => flag.Name);
        NewestRelease = _flagsByName.Values.Max(flag => flag.LastRelease);
    }

    public string Program { get; }

    public (int Major, int Minor) NewestRelease { get; }

    public Version NewestVersion => new(NewestRelease.Major, NewestRelease.Minor, 0);

    public IReadOnlyCollection<string> Names => _flagsByName.Keys;

    /// <summary>
    /// Returns the name of the flag that an argument sets. For example, <c>--no-NAME</c> sets the boolean flag <c>NAME</c> to false.
    /// </summary>
    public string GetFlagName(string argument)
    {
        if (!argument.StartsWith(NegationPrefix, StringComparison.Ordinal))
        {
            return argument;
        }

        var negatedFlag = _flagsByName.GetValueOrDefault(argument[NegationPrefix.Length..]);
        return negatedFlag is { Type: "boolean" or "agent" } ? negatedFlag.Name : argument;
    }

    /// <summary>Returns the flag's type, or null if no release supports the flag.</summary>
    public string? FindFlagType(string name) => _flagsByName.GetValueOrDefault(name)?.Type;

    public bool IsSupportedIn(string name, (int Major, int Minor) release) => _flagsByName[name].IsSupportedIn(release);

    /// <summary>Even a patch release can add a flag, as Alertmanager 0.34.2 did.</summary>
    public bool IsNewerThanTable(Version version) => version > NewestVersion;

    public bool MayBeNew(string argument, Version version) => IsNewerThanTable(version) && !_flagsByName.ContainsKey(GetFlagName(argument));

    /// <summary>Returns the reason why a version of the program rejects an argument or may reject it, or null if it accepts it.</summary>
    /// <param name="argument">The argument without leading dashes.</param>
    public string? FindError(string argument, bool hasValue, Version version)
    {
        var release = (version.Major, version.Minor);
        var flag = _flagsByName.GetValueOrDefault(GetFlagName(argument));
        if (flag is null)
        {
            return DescribeUnknownFlag(argument, version);
        }

        var message = $"{Program} {release.Major}.{release.Minor} does not support the flag --{argument}";
        if (release.CompareTo(flag.FirstRelease) < 0)
        {
            return $"{message}, which was added in {flag.FirstRelease.Major}.{flag.FirstRelease.Minor}. "
                + "Remove the flag, or use a newer version";
        }

        if (release.CompareTo(flag.LastRelease) > 0 && flag.LastRelease != NewestRelease)
        {
            return $"{message}, which was removed after {flag.LastRelease.Major}.{flag.LastRelease.Minor}. Remove the flag";
        }

        return FindValueError(argument, flag, hasValue);
    }

    /// <summary>
    /// Returns the reason why every release in the table rejects an argument, or null if a release accepts it. Use this method if the
    /// program's release is unknown.
    /// </summary>
    /// <param name="argument">The argument without leading dashes.</param>
    public string? FindErrorInAllReleases(string argument, bool hasValue)
    {
        if (_flagsByName.GetValueOrDefault(GetFlagName(argument)) is { } flag)
        {
            return FindValueError(argument, flag, hasValue);
        }

        return $"unknown flag --{argument}. {Program} {NewestRelease.Major}.{NewestRelease.Minor} and earlier "
            + "would fail to start with this flag. "
            + SuggestFlag(argument, flag => flag.LastRelease == NewestRelease);
    }

    /// <summary>Pairs the flags, features and environment variables of two versions of a container with their rules.</summary>
    public IEnumerable<SettingChange> ListChanges(V1Container before, V1Container after) =>
        SettingChange.List(ReadSettings(before), ReadSettings(after), _rules);

    private Dictionary<string, string> ReadSettings(V1Container container)
    {
        List<(string Name, string Value)> settings =
        [
            ("command", string.Join(' ', container.Command ?? [])),
            ("envFrom", KubernetesJson.Serialize(container.EnvFrom ?? [])),
            .. (container.Env ?? []).Select(variable => ($"${variable.Name}", variable.Value ?? KubernetesJson.Serialize(variable))),
        ];

        // A flag's value can also be the next argument.
        var commandLine = string.Concat((container.Args ?? []).Select(word => word.StartsWith('-') ? $"\0{word}" : $"={word}"));
        foreach (
            var parts in commandLine.Split('\0', StringSplitOptions.RemoveEmptyEntries).Select(flag => flag.TrimStart('-').Split('=', 2))
        )
        {
            var name = GetFlagName(parts[0]);
            var value = parts.ElementAtOrDefault(1) ?? (name == parts[0] ? "true" : "false");
            settings.AddRange(name == "enable-feature" ? value.Split(',').Select(item => ($"{name}={item}", "true")) : [(name, value)]);
        }

        return settings
            .Distinct()
            .GroupBy(setting => setting.Name, setting => setting.Value)
            .ToDictionary(values => values.Key, values => string.Join(',', values));
    }

    private string DescribeUnknownFlag(string argument, Version version) =>
        IsNewerThanTable(version)
            ? $"cannot check the flag --{argument}, because the operator knows only the flags of {Program} {NewestVersion} and earlier. "
                + $"If {version} does not have this flag, it fails to start. "
                + SuggestFlag(argument, flag => flag.LastRelease == NewestRelease)
            : $"{Program} {version.ToString(2)} does not support the flag --{argument} and would fail to start. "
                + SuggestFlag(argument, flag => flag.IsSupportedIn((version.Major, version.Minor)));

    private string? FindValueError(string argument, Flag flag, bool hasValue)
    {
        var negationHint = argument == flag.Name ? $". To turn the option off, use {NegationPrefix}{flag.Name}" : "";
        return flag.Type switch
        {
            "boolean" when hasValue =>
                $"--{argument} does not accept a value, so {Program} would fail to start. Remove the value{negationHint}",
            "text" or "list" when !hasValue => $"--{argument} has no value, so {Program} would fail to start. Set the value field",
            _ => null,
        };
    }

    private string SuggestFlag(string name, Func<Flag, bool> isCandidate) =>
        NearestName.Find(name, [.. _flagsByName.Values.Where(isCandidate).Select(flag => flag.Name)]) is { } nearest
            ? $"Did you mean {nearest}?"
            : "Run the program with --help to list the supported flags";

    private static IEnumerable<Flag> ReadFlags(string table)
    {
        foreach (var line in table.Split('\n', StringSplitOptions.TrimEntries))
        {
            if (FlagLineRegex().Match(line) is { Success: true, Groups: var groups })
            {
                var firstRelease = (ParseNumber(groups["firstMajor"]), ParseNumber(groups["firstMinor"]));
                var lastRelease = (ParseNumber(groups["lastMajor"]), ParseNumber(groups["lastMinor"]));
                yield return new(groups["name"].Value, groups["type"].Value, firstRelease, lastRelease);
            }
        }
    }

    private static int ParseNumber(Group group) => int.Parse(group.ValueSpan, CultureInfo.InvariantCulture);

    private sealed record Flag(string Name, string Type, (int Major, int Minor) FirstRelease, (int Major, int Minor) LastRelease)
    {
        public bool IsSupportedIn((int, int) release) => FirstRelease.CompareTo(release) <= 0 && release.CompareTo(LastRelease) <= 0;
    }

    [GeneratedRegex(
        @"\A(?<name>[a-z0-9._-]+) (?<type>[a-z]+) "
            + @"(?<firstMajor>[0-9]+)\.(?<firstMinor>[0-9]+)-(?<lastMajor>[0-9]+)\.(?<lastMinor>[0-9]+)(?: \||\z)",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex FlagLineRegex();
}
