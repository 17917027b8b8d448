using System.Net;

namespace GitOpsOperator.Specs.Reading;

/// <summary>Normalizes DNS names and IP addresses so that different spellings can be compared.</summary>
public static partial class HostName
{
    /// <summary>The length limit of a DNS name in characters (RFC 1035, 2.3.4).</summary>
    public const int MaxLength = 253;

    public const string LabelLimit = "a DNS label must not exceed 63 characters";

    private const int MaxLabelLength = 63;

    /// <summary>Returns a DNS name or IP address in the form that certificates use, or null if the text is neither.</summary>
    public static string? Normalize(string text) => ParseAddress(text) ?? ParseDnsName(text.ToLowerInvariant());

    /// <summary>A certificate cannot contain a name whose label exceeds the DNS limit (RFC 1035, 2.3.4).</summary>
    public static bool HasLongLabel(string name) => name.Split('.').Any(label => label.Length > MaxLabelLength);

    /// <summary>Parses an IP address in any form that .NET accepts, such as <c>10.1</c> or <c>[::1]</c>.</summary>
    /// <returns>The address in canonical form (RFC 5952), or null if the text is not an address.</returns>
    private static string? ParseAddress(string text) =>
        // Converting to bytes removes the IPv6 zone, which certificates cannot contain.
        IPAddress.TryParse(text, out var address)
            ? new IPAddress(address.GetAddressBytes()).ToString()
            : null;

    /// <summary>Rejects a name whose last label is numeric, because the name would be mistaken for an IP address.</summary>
    private static string? ParseDnsName(string text)
    {
        if (text.Length > MaxLength || !DnsNameRegex().IsMatch(text))
        {
            return null;
        }

        var lastLabel = text[(text.LastIndexOf('.') + 1)..];
        return lastLabel.All(char.IsAsciiDigit) ? null : text;
    }

    [GeneratedRegex(
        @"\A(?:\*\.)?[a-z0-9](?:[-a-z0-9]*[a-z0-9])?(?:\.[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)*\z",
        RegexOptions.CultureInvariant | RegexOptions.NonBacktracking
    )]
    private static partial Regex DnsNameRegex();
}
