using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>A release of Alertmanager: <c>0.28.0</c>, <c>v0.33.1</c>. Of a pre-release or a build its release counts.</summary>
public readonly partial record struct AlertmanagerVersion(int Major, int Minor, int Patch) : IComparable<AlertmanagerVersion>
{
    /// <summary>Matchers of today and API v2 are there from this release on; older ones are not managed.</summary>
    public static readonly AlertmanagerVersion Oldest = new(0, 22, 0);

    /// <summary>What a new Alertmanager runs whose document names none: prometheus-operator's choice in its release 0.93.0.</summary>
    public static readonly AlertmanagerVersion Default = new(0, 33, 1);

    /// <param name="text">The patch may be missing, as upstream takes <c>0.28</c>.</param>
    public static bool TryParse([NotNullWhen(true)] string? text, out AlertmanagerVersion version)
    {
        version = default;
        if (text is null || Pattern().Match(text) is not { Success: true } match)
        {
            return false;
        }

        version = new(Number(match.Groups["major"]), Number(match.Groups["minor"]), Number(match.Groups["patch"]));
        return true;

        static int Number(Group group) => group.Success ? int.Parse(group.ValueSpan, CultureInfo.InvariantCulture) : 0;
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Major}.{Minor}.{Patch}");

    public int CompareTo(AlertmanagerVersion other) => (Major, Minor, Patch).CompareTo((other.Major, other.Minor, other.Patch));

    public static bool operator <(AlertmanagerVersion left, AlertmanagerVersion right) => left.CompareTo(right) < 0;

    public static bool operator <=(AlertmanagerVersion left, AlertmanagerVersion right) => left.CompareTo(right) <= 0;

    public static bool operator >(AlertmanagerVersion left, AlertmanagerVersion right) => left.CompareTo(right) > 0;

    public static bool operator >=(AlertmanagerVersion left, AlertmanagerVersion right) => left.CompareTo(right) >= 0;

    [GeneratedRegex(
        @"\Av?(?<major>[0-9]{1,5})\.(?<minor>[0-9]{1,5})(?:\.(?<patch>[0-9]{1,5})(?:[-+][0-9A-Za-z.+-]{1,64})?)?\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Pattern();
}
