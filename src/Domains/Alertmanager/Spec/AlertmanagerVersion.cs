using System.Diagnostics.CodeAnalysis;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>An Alertmanager version, such as <c>0.28.0</c> or <c>v0.33.1</c>. Pre-release and build suffixes are ignored.</summary>
public readonly partial record struct AlertmanagerVersion(int Major, int Minor, int Patch) : IComparable<AlertmanagerVersion>
{
    /// <summary>The oldest supported version. It is the first version that has both the current matcher syntax and API v2.</summary>
    public static readonly AlertmanagerVersion Oldest = new(0, 22, 0);

    /// <summary>
    /// The version of a new Alertmanager whose manifest specifies no version. It matches the default of prometheus-operator 0.93.0.
    /// </summary>
    public static readonly AlertmanagerVersion Default = Parse("0.33.1");

    /// <param name="text">The version to parse. The patch number is optional, because prometheus-operator accepts <c>0.28</c>.</param>
    public static bool TryParse([NotNullWhen(true)] string? text, out AlertmanagerVersion version)
    {
        if (text is not null && VersionRegex().Match(text) is { Success: true } match)
        {
            var groups = match.Groups;
            version = new(ParseNumberOrZero(groups["major"]), ParseNumberOrZero(groups["minor"]), ParseNumberOrZero(groups["patch"]));
            return true;
        }

        version = default;
        return false;
    }

    private static AlertmanagerVersion Parse(string text) =>
        TryParse(text, out var version) ? version : throw new FormatException($"Invalid Alertmanager version '{text}'");

    private static int ParseNumberOrZero(Group group) => group.Success ? int.Parse(group.ValueSpan, CultureInfo.InvariantCulture) : 0;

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
    private static partial Regex VersionRegex();
}
