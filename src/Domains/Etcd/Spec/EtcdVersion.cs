using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>An etcd version, such as <c>3.6.17</c>. Parsing accepts a leading <c>v</c> and rejects prerelease versions.</summary>
[JsonConverter(typeof(EtcdVersionJsonConverter))]
public readonly partial record struct EtcdVersion(int Major, int Minor, int Patch) : IComparable<EtcdVersion>
{
    public static bool TryParse([NotNullWhen(true)] string? text, out EtcdVersion version)
    {
        version = default;
        if (text is null)
        {
            return false;
        }

        var match = VersionRegex().Match(text);
        if (!match.Success)
        {
            return false;
        }

        version = new(Major: ParseNumber(match.Groups[1]), Minor: ParseNumber(match.Groups[2]), Patch: ParseNumber(match.Groups[3]));
        return true;
    }

    private static int ParseNumber(Group group) => int.Parse(group.ValueSpan, CultureInfo.InvariantCulture);

    public override string ToString() => $"{Major}.{Minor}.{Patch}";

    /// <summary>The major and minor version, such as <c>3.5</c>.</summary>
    public string MinorRelease => $"{Major}.{Minor}";

    /// <summary>This version with the patch number set to 0. etcd uses this form to identify a minor release.</summary>
    public EtcdVersion FirstOfMinor => this with { Patch = 0 };

    public bool HasNewerMinorThan(EtcdVersion other) => (Major, Minor).CompareTo((other.Major, other.Minor)) > 0;

    public int CompareTo(EtcdVersion other) => (Major, Minor, Patch).CompareTo((other.Major, other.Minor, other.Patch));

    public static bool operator <(EtcdVersion left, EtcdVersion right) => left.CompareTo(right) < 0;

    public static bool operator <=(EtcdVersion left, EtcdVersion right) => left.CompareTo(right) <= 0;

    public static bool operator >(EtcdVersion left, EtcdVersion right) => left.CompareTo(right) > 0;

    public static bool operator >=(EtcdVersion left, EtcdVersion right) => left.CompareTo(right) >= 0;

    [GeneratedRegex(@"\Av?(0|[1-9][0-9]{0,4})\.(0|[1-9][0-9]{0,4})\.(0|[1-9][0-9]{0,4})\z", RegexOptions.CultureInvariant)]
    private static partial Regex VersionRegex();
}

internal sealed class EtcdVersionJsonConverter : JsonConverter<EtcdVersion>
{
    public override EtcdVersion Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        EtcdVersion.TryParse(reader.GetString(), out var version)
            ? version
            : throw new JsonException("Expected an etcd version, such as 3.6.17");

    public override void Write(Utf8JsonWriter writer, EtcdVersion value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}
