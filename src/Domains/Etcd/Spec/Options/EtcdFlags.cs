using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>The flags that each etcd release supports, loaded from <c>flags.txt</c>. etcd fails to start with an unknown flag.</summary>
internal static partial class EtcdFlags
{
    private const string Experimental = "experimental-";

    private static readonly FrozenDictionary<string, EtcdFlag> Known = Read().ToFrozenDictionary(flag => flag.Name);

    /// <summary>The names of the flags of all known releases.</summary>
    public static IEnumerable<string> Names => Known.Keys;

    /// <summary>
    /// Returns an error message with a suggested fix if the release does not support the flag. Returns null if the flag is supported.
    /// </summary>
    /// <param name="name">The flag's name without leading dashes.</param>
    /// <param name="value">The flag's value, or null if the value is irrelevant.</param>
    public static string? Refusal(string name, EtcdVersion version, string? value = null)
    {
        var flag = Known.GetValueOrDefault(name);
        if (flag?.IsIn(version) == true)
        {
            return null;
        }

        var missing = $"etcd {version.MinorRelease} does not support --{name}";
        if (flag?.BroughtBy(version) is { } patch)
        {
            return $"etcd {version} does not support --{name}, which was added in {patch}. Upgrade etcd or remove the flag";
        }

        if (Successor(name, version) is { } successor)
        {
            return $"{missing}. Use {successor}, which is the flag's name in this version";
        }

        if (EtcdFeatureGates.FindReplacement(name, value, version) is { } gate)
        {
            return $"{missing} and would fail to start. The flag was replaced by a feature gate. Use {gate}";
        }

        if (flag is null)
        {
            return $"{missing} and would fail to start. {Hint(name, version)}";
        }

        return flag.First > version.Minor
            ? $"{missing}, which was added in 3.{flag.First}. {EtcdFeatureGates.AsFlags(name, value, version) ?? "Remove the flag"}"
            : $"{missing} and would fail to start. Remove this obsolete flag (see {EtcdReleases.Find(version)?.Source})";
    }

    /// <summary>
    /// Returns the subset of the given flags that the etcd release accepts. Omits unknown flags, flags with invalid values and conflicting
    /// flags.
    /// </summary>
    public static ImmutableSortedDictionary<string, string> TakenBy(EtcdVersion version, ImmutableSortedDictionary<string, string> flags)
    {
        var taken = flags.RemoveRange(
            flags.Keys.Where(name => !Has(version, name) || EtcdFlagValueValidator.Refusal(name, flags[name], version) is not null)
        );
        while (EtcdFlagConflicts.Conflicts(taken, version).FirstOrDefault() is { } conflict && taken.ContainsKey(conflict.Flag))
        {
            taken = taken.Remove(conflict.Flag);
        }

        return taken;
    }

    /// <summary>Returns the type of a flag's value, such as <c>boolean</c>, or null if no release has the flag.</summary>
    public static string? TypeOf(string name) => Known.GetValueOrDefault(name)?.Type;

    /// <summary>Returns whether the release supports the flag.</summary>
    public static bool Has(EtcdVersion version, string name) => Known.GetValueOrDefault(name)?.IsIn(version) == true;

    /// <summary>Adds or removes the <c>experimental-</c> prefix. etcd drops this prefix when a flag becomes stable.</summary>
    public static string OtherName(string name) =>
        name.StartsWith(Experimental, StringComparison.Ordinal) ? name[Experimental.Length..] : Experimental + name;

    private static string? Successor(string name, EtcdVersion version) => Has(version, OtherName(name)) ? OtherName(name) : null;

    private static string Hint(string name, EtcdVersion version)
    {
        string[] free = [.. Known.Values.Where(flag => flag.IsIn(version)).Select(flag => flag.Name).Where(IsFree)];
        return Specs.Reading.NearestName.Find(name, free) is { } nearest
            ? $"Did you mean {nearest}?"
            : "Run etcd --help to list the supported flags";

        static bool IsFree(string flag) => EtcdOwnedFlags.Instead(flag) is null;
    }

    private static IEnumerable<EtcdFlag> Read()
    {
        using var stream = typeof(EtcdFlags).Assembly.GetManifestResourceStream("flags.txt")!;
        using var reader = new StreamReader(stream);
        while (reader.ReadLine() is { } line)
        {
            if (Line().Match(line) is { Success: true } match)
            {
                yield return new(
                    match.Groups["name"].Value,
                    match.Groups["type"].Value,
                    Minor(match.Groups["first"]),
                    Minor(match.Groups["last"])
                )
                {
                    Since = [.. match.Groups["since"].Captures.Select(patch => Patch(patch.Value))],
                };
            }
        }

        static int Minor(Group group) => int.Parse(group.ValueSpan, CultureInfo.InvariantCulture);

        static EtcdVersion Patch(string text) =>
            EtcdVersion.TryParse(text, out var patch) ? patch : throw new FormatException($"flags.txt: invalid version {text}");
    }

    /// <param name="First">The minor version of etcd 3 that introduced the flag, or 4 if the flag predates 3.4.</param>
    /// <param name="Last">The last minor version that supports the flag.</param>
    private sealed record EtcdFlag(string Name, string Type, int First, int Last)
    {
        /// <summary>
        /// The patch versions to which the flag was backported. The list has an entry only for minor releases that gained the flag after
        /// their .0 version.
        /// </summary>
        public ImmutableArray<EtcdVersion> Since { get; init; } = [];

        public bool IsIn(EtcdVersion version) => IsInMinor(version) && BroughtBy(version) is null;

        /// <summary>
        /// Returns the patch version that adds the flag to the given version's minor release. Returns null unless that patch version is
        /// newer than the given version.
        /// </summary>
        public EtcdVersion? BroughtBy(EtcdVersion version) =>
            Since
                .Where(patch => patch.FirstOfMinor == version.FirstOfMinor && version < patch)
                .Select(patch => (EtcdVersion?)patch)
                .FirstOrDefault();

        private bool IsInMinor(EtcdVersion version) => version.Major == 3 && First <= version.Minor && version.Minor <= Last;
    }

    [GeneratedRegex(
        @"\A(?<name>[a-z0-9-]+) (?<type>[a-z]+) 3\.(?<first>[0-9]+)-3\.(?<last>[0-9]+)(?: since(?: (?<since>[0-9.]+))+)?\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Line();
}
