using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// A Prometheus version, such as <c>3.5.0</c>, <c>v2.53.3</c> or <c>3.0.0-rc.0</c>. A pre-release sorts before its final release. Any
/// other suffix, such as <c>-distroless</c>, names a variant of the image. The process reports its version without the variant, so
/// comparisons and equality ignore the variant.
/// </summary>
public readonly partial record struct PrometheusVersion : IComparable<PrometheusVersion>
{
    private PrometheusVersion(int major, int minor, int patch, string suffix) =>
        (Major, Minor, Patch, PreRelease, Suffix) = (major, minor, patch, PreReleasePattern().Match(suffix).Value, suffix);

    public int Major { get; }

    public int Minor { get; }

    public int Patch { get; }

    /// <summary>The pre-release identifier, such as <c>rc.0</c>. Empty for a final release.</summary>
    public string PreRelease { get; }

    /// <summary>The pre-release identifier and the variant, as they appear in the image tag.</summary>
    private string Suffix { get; }

    public static PrometheusVersion Parse(string text) =>
        TryParse(text, out var version) ? version : throw new FormatException($"Invalid Prometheus version '{text}' (example: 3.5.0)");

    /// <param name="text">
    /// The version text. As in prometheus-operator, the minor and patch numbers are optional (<c>v2</c>, <c>2.53</c>). Build metadata such
    /// as <c>+ds1</c> is ignored.
    /// </param>
    public static bool TryParse([NotNullWhen(true)] string? text, out PrometheusVersion version)
    {
        version = default;
        if (text is null)
        {
            return false;
        }

        var match = Pattern().Match(text);
        if (!match.Success)
        {
            return false;
        }

        version = new(
            ParseNumberOrZero(match.Groups["major"]),
            ParseNumberOrZero(match.Groups["minor"]),
            ParseNumberOrZero(match.Groups["patch"]),
            match.Groups["suffix"].Value
        );
        return true;
    }

    private static int ParseNumberOrZero(Group group) => group.Success ? int.Parse(group.ValueSpan, CultureInfo.InvariantCulture) : 0;

    /// <summary>Compares only the major and minor numbers, so a pre-release counts as its final release.</summary>
    internal bool IsAtLeastRelease(int major, int minor) => (Major, Minor).CompareTo((major, minor)) >= 0;

    public override string ToString() => $"{Major}.{Minor}.{Patch}{(Suffix is { Length: > 0 } ? "-" + Suffix : "")}";

    public bool Equals(PrometheusVersion other) => CompareTo(other) == 0;

    public override int GetHashCode() => HashCode.Combine(Major, Minor, Patch);

    public int CompareTo(PrometheusVersion other)
    {
        var order = (Major, Minor, Patch).CompareTo((other.Major, other.Minor, other.Patch));
        return order != 0 ? order : ComparePreReleases(PreRelease ?? "", other.PreRelease ?? "");
    }

    public static bool operator <(PrometheusVersion left, PrometheusVersion right) => left.CompareTo(right) < 0;

    public static bool operator <=(PrometheusVersion left, PrometheusVersion right) => left.CompareTo(right) <= 0;

    public static bool operator >(PrometheusVersion left, PrometheusVersion right) => left.CompareTo(right) > 0;

    public static bool operator >=(PrometheusVersion left, PrometheusVersion right) => left.CompareTo(right) >= 0;

    /// <summary>
    /// Compares pre-release identifiers part by part. Numeric parts are compared numerically (https://semver.org/#spec-item-11).
    /// </summary>
    private static int ComparePreReleases(string left, string right)
    {
        var isLeftFinalRelease = left.Length == 0;
        var isRightFinalRelease = right.Length == 0;
        if (isLeftFinalRelease)
        {
            return isRightFinalRelease ? 0 : 1;
        }

        if (isRightFinalRelease)
        {
            return -1;
        }

        var leftParts = left.Split('.');
        var rightParts = right.Split('.');
        foreach (var (leftPart, rightPart) in leftParts.Zip(rightParts))
        {
            var order = ComparePreReleaseParts(leftPart, rightPart);
            if (order != 0)
            {
                return order;
            }
        }

        return leftParts.Length.CompareTo(rightParts.Length);
    }

    private static int ComparePreReleaseParts(string left, string right)
    {
        var isLeftNumeric = int.TryParse(left, out var leftNumber);
        var isRightNumeric = int.TryParse(right, out var rightNumber);
        if (isLeftNumeric && isRightNumeric)
        {
            return leftNumber.CompareTo(rightNumber);
        }

        if (!isLeftNumeric && !isRightNumeric)
        {
            return string.CompareOrdinal(left, right);
        }

        return isLeftNumeric ? -1 : 1;
    }

    [GeneratedRegex(
        @"\Av?(?<major>0|[1-9][0-9]{0,4})(?:\.(?<minor>0|[1-9][0-9]{0,4})(?:"
            + @"\.(?<patch>0|[1-9][0-9]{0,4})(?:-(?<suffix>[0-9A-Za-z.-]{1,64}))?(?:\+[0-9A-Za-z.-]{1,64})?)?)?\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Pattern();

    [GeneratedRegex(@"\A(?:rc|beta|alpha)(?![A-Za-z])[0-9]*(?:\.[0-9]+)*", RegexOptions.CultureInvariant)]
    private static partial Regex PreReleasePattern();
}
