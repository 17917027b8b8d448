using System.Diagnostics.CodeAnalysis;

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

    public int CompareTo(PrometheusVersion other) => ToSemanticVersion().CompareTo(other.ToSemanticVersion());

    public static bool operator <(PrometheusVersion left, PrometheusVersion right) => left.CompareTo(right) < 0;

    public static bool operator <=(PrometheusVersion left, PrometheusVersion right) => left.CompareTo(right) <= 0;

    public static bool operator >(PrometheusVersion left, PrometheusVersion right) => left.CompareTo(right) > 0;

    public static bool operator >=(PrometheusVersion left, PrometheusVersion right) => left.CompareTo(right) >= 0;

    private SemanticVersioning.Version ToSemanticVersion() => new(Major, Minor, Patch, PreRelease is "" ? null : PreRelease);

    [GeneratedRegex(
        @"\Av?(?<major>0|[1-9][0-9]{0,4})(?:\.(?<minor>0|[1-9][0-9]{0,4})(?:"
            + @"\.(?<patch>0|[1-9][0-9]{0,4})(?:-(?<suffix>[0-9A-Za-z.-]{1,64}))?(?:\+[0-9A-Za-z.-]{1,64})?)?)?\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Pattern();

    [GeneratedRegex(@"\A(?:rc|beta|alpha)(?![A-Za-z])[0-9]*(?:\.[0-9]+)*", RegexOptions.CultureInvariant)]
    private static partial Regex PreReleasePattern();
}
