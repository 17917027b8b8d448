using Range = SemanticVersioning.Range;
using Version = SemanticVersioning.Version;

namespace GitOpsOperator.Sync.Charts;

/// <summary>
/// A version constraint in Helm's syntax. The library implements npm's syntax, which lacks commas and <c>!=</c>, and which accepts only
/// prereleases of the version in the constraint. The library therefore evaluates one comparison at a time.
/// </summary>
internal sealed partial class VersionRange(List<List<VersionRange.Comparison>> alternatives)
{
    /// <summary>Returns null if the text is not a constraint. An empty text matches every release.</summary>
    public static VersionRange? Parse(string text)
    {
        var alternatives = new List<List<Comparison>>();
        foreach (var alternative in (text.Length == 0 ? "*" : text).Split("||"))
        {
            var comparisons = alternative.Split(" - ") is [var lowest, var highest] ? $">={lowest} <={highest}" : alternative;
            var parsed = ComparisonPattern().Matches(comparisons).Select(ParseComparison).ToList();
            if (parsed.Count == 0 || parsed.Contains(null) || ComparisonPattern().Replace(comparisons, "").Trim().Length > 0)
            {
                return null;
            }

            alternatives.Add([.. parsed.OfType<Comparison>()]);
        }

        return new(alternatives);
    }

    public static bool IsExact(string text) => Version.TryParse(text.TrimStart('v'), out _) && char.IsAsciiLetterOrDigit(text[0]);

    public static bool Satisfies(string version, string constraint) => Select([version], constraint) is not null;

    /// <summary>Returns the version that equals the constraint, or else the newest matching version, or else null.</summary>
    public static string? Select(IReadOnlyCollection<string> versions, string constraint)
    {
        if (constraint.Length > 0 && versions.Contains(constraint))
        {
            return constraint;
        }

        var range = Parse(constraint);
        return versions.Where(text => ParseVersion(text) is { } version && range?.Contains(version) == true).MaxBy(ParseVersion);
    }

    private bool Contains(Version version) =>
        alternatives.Exists(comparisons =>
            (!version.IsPreRelease || comparisons.Exists(comparison => comparison.HasPrerelease))
            && comparisons.TrueForAll(comparison => comparison.Range.IsSatisfied(version, includePrerelease: true) != comparison.IsNegated)
        );

    /// <summary>Helm accepts a leading "v" and a missing patch number.</summary>
    private static Version? ParseVersion(string text) =>
        Version.TryParse(text.TrimStart('v'), out var version) || Version.TryParse($"{text.TrimStart('v')}.0", out version)
            ? version
            : null;

    private static Comparison? ParseComparison(Match match)
    {
        var (symbol, numbers, prerelease) = (match.Groups["symbol"].Value, match.Groups["numbers"].Value, match.Groups["prerelease"].Value);
        var npmSymbol = symbol switch
        {
            "!=" => "=",
            "=>" => ">=",
            "=<" => "<=",
            "~>" => "~",
            _ => symbol,
        };
        return Range.TryParse(npmSymbol + numbers + (IsExact(numbers) ? prerelease : ""), out var range)
            ? new(range, IsNegated: symbol == "!=", HasPrerelease: prerelease.Length > 0)
            : null;
    }

    [GeneratedRegex(
        @"\G\s*(?<symbol>!=|>=|=>|<=|=<|~>|[=<>~^])?\s*v?(?<numbers>([0-9]{1,9}|[xX*])(\.([0-9]{1,9}|[xX*])){0,2})"
            + @"(?<prerelease>-[0-9A-Za-z.-]+)?(\+[0-9A-Za-z.-]+)?(\s*,|\s|$)"
    )]
    private static partial Regex ComparisonPattern();

    internal sealed record Comparison(Range Range, bool IsNegated, bool HasPrerelease);
}
