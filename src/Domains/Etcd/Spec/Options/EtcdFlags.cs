using System.Collections.Frozen;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>The flags that each etcd release supports, loaded from <c>flags.txt</c>. etcd fails to start with an unknown flag.</summary>
internal static partial class EtcdFlags
{
    private const string Experimental = "experimental-";

    private static readonly FrozenDictionary<string, EtcdFlag> FlagsByName = LoadFlags().ToFrozenDictionary(flag => flag.Name);

    /// <summary>The names of the flags of all known releases.</summary>
    public static IEnumerable<string> Names => FlagsByName.Keys;

    /// <param name="name">The flag's name without leading dashes.</param>
    /// <param name="value">The flag's value, or null if the value is irrelevant.</param>
    public static string? FindError(string name, EtcdVersion version, string? value = null)
    {
        var flag = FlagsByName.GetValueOrDefault(name);
        if (flag?.IsSupportedBy(version) == true)
        {
            return null;
        }

        var message = $"etcd {version.MinorRelease} does not support --{name}";
        if (flag?.FindRequiredPatch(version) is { } patch)
        {
            return $"etcd {version} does not support --{name}, which was added in {patch}. Upgrade etcd or remove the flag";
        }

        if (FindSuccessor(name, version) is { } successor)
        {
            return $"{message}. Use {successor}, which is the flag's name in this version";
        }

        if (EtcdFeatureGates.FindReplacement(name, value, version) is { } gate)
        {
            return $"{message} and would fail to start. The flag was replaced by a feature gate. Use {gate}";
        }

        if (flag is null)
        {
            return $"{message} and would fail to start. {SuggestFlag(name, version)}";
        }

        return flag.FirstMinor > version.Minor
            ? $"{message}, which was added in 3.{flag.FirstMinor}. "
                + $"{EtcdFeatureGates.SuggestFlags(name, value, version) ?? "Remove the flag"}"
            : $"{message} and would fail to start. Remove this obsolete flag (see {EtcdReleases.Find(version)?.Source})";
    }

    public static ImmutableSortedDictionary<string, string> FilterSupported(
        EtcdVersion version,
        ImmutableSortedDictionary<string, string> flags
    )
    {
        bool IsValid(string name) => Supports(version, name) && EtcdFlagValueValidator.FindError(name, flags[name], version) is null;
        var validFlags = flags.RemoveRange(flags.Keys.Where(name => !IsValid(name)));
        while (
            EtcdFlagConflicts.FindConflicts(validFlags, version).FirstOrDefault() is { } conflict && validFlags.ContainsKey(conflict.Flag)
        )
        {
            validFlags = validFlags.Remove(conflict.Flag);
        }

        return validFlags;
    }

    /// <summary>Returns the type of a flag's value, such as <c>boolean</c>, or null if no release has the flag.</summary>
    public static string? FindType(string name) => FlagsByName.GetValueOrDefault(name)?.Type;

    public static bool Supports(EtcdVersion version, string name) => FlagsByName.GetValueOrDefault(name)?.IsSupportedBy(version) == true;

    /// <summary>Adds or removes the <c>experimental-</c> prefix. etcd drops this prefix when a flag becomes stable.</summary>
    public static string GetAlternateName(string name) =>
        name.StartsWith(Experimental, StringComparison.Ordinal) ? name[Experimental.Length..] : Experimental + name;

    private static string? FindSuccessor(string name, EtcdVersion version) =>
        Supports(version, GetAlternateName(name)) ? GetAlternateName(name) : null;

    private static string SuggestFlag(string name, EtcdVersion version)
    {
        string[] candidates =
        [
            .. FlagsByName.Values.Where(flag => flag.IsSupportedBy(version)).Select(flag => flag.Name).Where(IsUnreserved),
        ];
        return Specs.Reading.NearestName.Find(name, candidates) is { } nearest
            ? $"Did you mean {nearest}?"
            : "Run etcd --help to list the supported flags";

        static bool IsUnreserved(string flag) => EtcdOwnedFlags.FindAdvice(flag) is null;
    }

    private static IEnumerable<EtcdFlag> LoadFlags()
    {
        using var stream = typeof(EtcdFlags).Assembly.GetManifestResourceStream("flags.txt")!;
        using var reader = new StreamReader(stream);
        while (reader.ReadLine() is { } line)
        {
            if (LineRegex().Match(line) is { Success: true } match)
            {
                yield return new(
                    match.Groups["name"].Value,
                    match.Groups["type"].Value,
                    ParseMinor(match.Groups["first"]),
                    ParseMinor(match.Groups["last"])
                )
                {
                    Backports = [.. match.Groups["since"].Captures.Select(patch => ParsePatch(patch.Value))],
                };
            }
        }

        static int ParseMinor(Group group) => int.Parse(group.ValueSpan, CultureInfo.InvariantCulture);

        static EtcdVersion ParsePatch(string text) =>
            EtcdVersion.TryParse(text, out var patch) ? patch : throw new FormatException($"flags.txt: invalid version {text}");
    }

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
        @"\A(?<name>[a-z0-9-]+) (?<type>[a-z]+) 3\.(?<first>[0-9]+)-3\.(?<last>[0-9]+)(?: since(?: (?<since>[0-9.]+))+)?\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex LineRegex();
}
