using System.Net;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Specs.Reading;

/// <summary>DNS names and IP addresses, which people write in many forms and programs compare in one.</summary>
public static partial class HostName
{
    /// <summary>The length limit of a DNS name in characters (RFC 1035, 2.3.4).</summary>
    public const int Longest = 253;

    private const int LongestLabel = 63;

    /// <summary>Returns a name or an address in the form that certificates have it in; null for a text that is neither.</summary>
    public static string? Normalize(string text) => Address(text) ?? DnsNameOf(text.ToLowerInvariant());

    /// <summary>Whether a part between two dots is longer than DNS allows (RFC 1035, 2.3.4): no certificate can have such a name.</summary>
    public static bool HasLongLabel(string name) => name.Split('.').Any(label => label.Length > LongestLabel);

    /// <summary>Reads an address in any form that the framework takes, such as <c>10.1</c> or <c>[::1]</c>.</summary>
    /// <returns>The address as RFC 5952 writes it; null for any other text.</returns>
    private static string? Address(string text) =>
        // The bytes are without the zone, which no certificate has.
        IPAddress.TryParse(text, out var address)
            ? new IPAddress(address.GetAddressBytes()).ToString()
            : null;

    /// <summary>A last part of digits alone would be taken for an address.</summary>
    private static string? DnsNameOf(string text) =>
        text.Length <= Longest && DnsName().IsMatch(text) && !text[(text.LastIndexOf('.') + 1)..].All(char.IsAsciiDigit) ? text : null;

    [GeneratedRegex(
        @"\A(?:\*\.)?[a-z0-9](?:[-a-z0-9]*[a-z0-9])?(?:\.[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)*\z",
        RegexOptions.CultureInvariant | RegexOptions.NonBacktracking
    )]
    private static partial Regex DnsName();
}
