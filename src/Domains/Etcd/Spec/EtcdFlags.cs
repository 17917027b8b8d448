using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>The flags that each release of etcd has, from <c>flags.txt</c>. With any other etcd does not start.</summary>
internal static partial class EtcdFlags
{
    private const string Experimental = "experimental-";

    private static readonly FrozenDictionary<string, EtcdFlag> Known = Read().ToFrozenDictionary(flag => flag.Name);

    /// <summary>All of them, of whichever release.</summary>
    public static IEnumerable<string> Names => Known.Keys;

    /// <summary>Returns why a release does not start with a flag, and what to give in its place; null where the release has it.</summary>
    /// <param name="name">Without dashes in front.</param>
    /// <param name="value">What the flag is set to; null where that does not matter.</param>
    public static string? Refusal(string name, EtcdVersion version, string? value = null)
    {
        var flag = Known.GetValueOrDefault(name);
        if (flag?.IsIn(version) == true)
        {
            return null;
        }

        var missing = $"etcd {version.MinorRelease} has no flag --{name}";
        if (flag?.BroughtBy(version) is { } patch)
        {
            return $"etcd {version} has no flag --{name}, which came with {patch}; give that version or a later one, or remove it";
        }

        if (Successor(name, version) is { } successor)
        {
            return $"{missing}; it is called {successor} there";
        }

        if (EtcdFeatureGates.InPlaceOf(name, value, version) is { } gate)
        {
            return $"{missing} any more, and would not start; it is a feature gate there: give {gate}";
        }

        if (flag is null)
        {
            return $"{missing}, and would not start; {Hint(name, version)}";
        }

        return flag.First > version.Minor
            ? $"{missing}, which came with 3.{flag.First}; {EtcdFeatureGates.AsFlags(name, value, version) ?? "remove it"}"
            : $"{missing} any more, and would not start; remove it ({EtcdReleases.Find(version)?.Source})";
    }

    /// <summary>Returns flags without those that keep a release from starting: by name, by value, or beside another one.</summary>
    public static ImmutableSortedDictionary<string, string> TakenBy(EtcdVersion version, ImmutableSortedDictionary<string, string> flags)
    {
        var taken = flags.RemoveRange(
            flags.Keys.Where(name => !Has(version, name) || EtcdFlagValues.Refusal(name, flags[name], version) is not null)
        );
        while (EtcdFlagPairs.Conflicts(taken, version).FirstOrDefault() is { } conflict && taken.ContainsKey(conflict.Flag))
        {
            taken = taken.Remove(conflict.Flag);
        }

        return taken;
    }

    /// <summary>Returns the type of a flag's value, such as <c>boolean</c>; null where no release has the flag.</summary>
    public static string? TypeOf(string name) => Known.GetValueOrDefault(name)?.Type;

    /// <summary>Whether a release has a flag.</summary>
    public static bool Has(EtcdVersion version, string name) => Known.GetValueOrDefault(name)?.IsIn(version) == true;

    /// <summary>Returns the other name of a flag: flags lose <c>experimental-</c> when they come of age.</summary>
    public static string OtherName(string name) =>
        name.StartsWith(Experimental, StringComparison.Ordinal) ? name[Experimental.Length..] : Experimental + name;

    private static string? Successor(string name, EtcdVersion version) => Has(version, OtherName(name)) ? OtherName(name) : null;

    private static string Hint(string name, EtcdVersion version)
    {
        string[] free = [.. Known.Values.Where(flag => flag.IsIn(version)).Select(flag => flag.Name).Where(IsFree)];
        return Specs.Reading.NearestName.Find(name, free) is { } nearest
            ? $"did you mean {nearest}?"
            : "etcd --help lists those that it has";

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
            EtcdVersion.TryParse(text, out var patch) ? patch : throw new FormatException($"flags.txt: {text} is no release");
    }

    /// <param name="First">The minor of etcd 3 that brought it, or 4 where it is older.</param>
    /// <param name="Last">The last minor that has it.</param>
    private sealed record EtcdFlag(string Name, string Type, int First, int Last)
    {
        /// <summary>The patches that brought it, one a minor, where it came after the first release of that minor.</summary>
        public ImmutableArray<EtcdVersion> Since { get; init; } = [];

        public bool IsIn(EtcdVersion version) => IsInMinor(version) && BroughtBy(version) is null;

        /// <summary>Returns the later patch of the same minor that brought it; null where there is none.</summary>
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
