using System.Collections.Frozen;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Etcd.Spec.Options;

/// <summary>The flags that each etcd release supports, loaded from <c>flags.txt</c>. etcd fails to start with an unknown flag.</summary>
internal static partial class EtcdFlags
{
    public const string Experimental = "experimental-";

    private static readonly FrozenDictionary<string, EtcdFlag> FlagsByName = LoadFlags().ToFrozenDictionary(flag => flag.Name);

    /// <summary>The names of the flags of all known releases.</summary>
    public static IEnumerable<string> Names => FlagsByName.Keys;

    /// <param name="name">The flag's name without leading dashes.</param>
    /// <param name="value">The flag's value, or null if the value is irrelevant.</param>
    public static string? FindUnsupportedFlagError(string name, EtcdVersion version, string? value = null)
    {
        var flag = FlagsByName.GetValueOrDefault(name);
        if (flag is not null && flag.IsSupportedBy(version))
        {
            return null;
        }

        if (flag?.FindRequiredPatch(version) is { } patch)
        {
            return $"etcd {version} does not support --{name}, which was added in {patch}. Upgrade etcd or remove the flag";
        }

        var message = $"etcd {version.MinorRelease} does not support --{name}";
        return message + (FindReplacementAdvice(name, value, version) ?? DescribeUnavailableFlag(flag, name, value, version));
    }

    /// <summary>Returns the end of the error message for a flag that was renamed or replaced by a feature gate, or else null.</summary>
    private static string? FindReplacementAdvice(string flagName, string? value, EtcdVersion version)
    {
        if (FindSupportedAlternateName(flagName, version) is { } successorName)
        {
            return $". Use {successorName}, which is the flag's name in this version";
        }

        return EtcdFeatureGates.SuggestGateToReplaceFlag(flagName, value, version) is { } gateSetting
            ? $" and would fail to start. The flag was replaced by a feature gate. Use {gateSetting}"
            : null;
    }

    /// <summary>Returns the end of the error message for a flag that is unknown, too new or obsolete.</summary>
    private static string DescribeUnavailableFlag(EtcdFlag? knownFlag, string flagName, string? value, EtcdVersion version)
    {
        if (knownFlag is null)
        {
            return $" and would fail to start. {SuggestSimilarFlag(flagName, version)}";
        }

        if (knownFlag.FirstMinor > version.Minor)
        {
            var fix = EtcdFeatureGates.SuggestLegacyFlags(flagName, value, version) ?? "Remove the flag";
            return $", which was added in 3.{knownFlag.FirstMinor}. {fix}";
        }

        return $" and would fail to start. Remove this obsolete flag (see {EtcdReleases.Find(version)?.Source})";
    }

    public static ImmutableSortedDictionary<string, string> RemoveInvalidAndConflictingFlags(
        EtcdVersion version,
        ImmutableSortedDictionary<string, string> flags
    )
    {
        var invalidFlagNames = flags.Keys.Where(name => !IsValidFlag(name, flags[name], version));
        var validFlags = flags.RemoveRange(invalidFlagNames);
        var conflict = EtcdFlagConflicts.FindConflicts(validFlags, version).FirstOrDefault();
        while (conflict is not null && validFlags.ContainsKey(conflict.Flag))
        {
            validFlags = validFlags.Remove(conflict.Flag);
            conflict = EtcdFlagConflicts.FindConflicts(validFlags, version).FirstOrDefault();
        }

        return validFlags;
    }

    private static bool IsValidFlag(string name, string value, EtcdVersion version) =>
        Supports(version, name) && EtcdFlagValueValidator.FindError(name, value, version) is null;

    /// <summary>Returns the type of a flag's value, such as <c>boolean</c>, or null if no release has the flag.</summary>
    public static string? FindType(string name) => FlagsByName.GetValueOrDefault(name)?.Type;

    public static bool Supports(EtcdVersion version, string name) => FlagsByName.GetValueOrDefault(name)?.IsSupportedBy(version) == true;

    /// <summary>Adds or removes the <c>experimental-</c> prefix. etcd drops this prefix when a flag becomes stable.</summary>
    public static string GetAlternateName(string name) =>
        name.StartsWith(Experimental, StringComparison.Ordinal) ? name[Experimental.Length..] : Experimental + name;

    private static string? FindSupportedAlternateName(string name, EtcdVersion version) =>
        Supports(version, GetAlternateName(name)) ? GetAlternateName(name) : null;

    private static string SuggestSimilarFlag(string unknownName, EtcdVersion version)
    {
        var supportedNames = FlagsByName.Values.Where(flag => flag.IsSupportedBy(version)).Select(flag => flag.Name);
        var unreservedNames = supportedNames.Where(name => EtcdOwnedFlags.FindAdviceIfReserved(name) is null).ToArray();
        return Specs.Reading.NearestName.Find(unknownName, unreservedNames) is { } nearestName
            ? $"Did you mean {nearestName}?"
            : "Run etcd --help to list the supported flags";
    }

    private static IEnumerable<EtcdFlag> LoadFlags()
    {
        using var stream = typeof(EtcdFlags).Assembly.GetManifestResourceStream("flags.txt")!;
        using var reader = new StreamReader(stream);
        while (reader.ReadLine() is { } line)
        {
            if (LineRegex().Match(line) is { Success: true } lineMatch)
            {
                yield return ParseFlag(lineMatch);
            }
        }
    }

    private static EtcdFlag ParseFlag(Match lineMatch)
    {
        var groups = lineMatch.Groups;
        var firstMinor = int.Parse(groups["first"].ValueSpan, CultureInfo.InvariantCulture);
        var lastMinor = int.Parse(groups["last"].ValueSpan, CultureInfo.InvariantCulture);
        return new EtcdFlag(groups["name"].Value, groups["type"].Value, firstMinor, lastMinor)
        {
            Backports = [.. groups["since"].Captures.Select(capture => ParseVersion(capture.Value))],
        };
    }

    private static EtcdVersion ParseVersion(string text) =>
        EtcdVersion.TryParse(text, out var version) ? version : throw new FormatException($"flags.txt: invalid version {text}");

    /// <param name="FirstMinor">The minor version of etcd 3 that introduced the flag, or 4 if the flag predates 3.4.</param>
    /// <param name="LastMinor">The last minor version that supports the flag.</param>
    private sealed record EtcdFlag(string Name, string Type, int FirstMinor, int LastMinor)
    {
        /// <summary>
        /// The patch versions to which the flag was backported. The list has an entry only for minor releases that gained the flag after
        /// their .0 version.
        /// </summary>
        public ImmutableArray<EtcdVersion> Backports { get; init; } = [];

        public bool IsSupportedBy(EtcdVersion version) => IsInMinor(version) && FindRequiredPatch(version) is null;

        /// <summary>
        /// Returns the patch version that adds the flag to the given version's minor release. Returns null unless that patch version is
        /// newer than the given version.
        /// </summary>
        public EtcdVersion? FindRequiredPatch(EtcdVersion version) =>
            Backports
                .Where(patch => patch.FirstOfMinor == version.FirstOfMinor && version < patch)
                .Select(patch => (EtcdVersion?)patch)
                .FirstOrDefault();

        private bool IsInMinor(EtcdVersion version) => version.Major == 3 && FirstMinor <= version.Minor && version.Minor <= LastMinor;
    }

    [GeneratedRegex(
        @"\A(?<name>[a-z0-9-]+) (?<type>[a-z]+) 3\.(?<first>[0-9]+)-3\.(?<last>[0-9]+)(?: since(?: (?<since>[0-9.]+))+)?(?: \||\z)",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex LineRegex();
}
