using System.Net;
using System.Net.Sockets;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>The string formats that Kubernetes requires in its built-in types.</summary>
internal static partial class KubernetesText
{
    private const string HostAdvice =
        "use at most 253 lowercase letters, digits, hyphens and dots, with a letter or digit on both sides of each dot";

    /// <summary>
    /// The maximum length of a ConfigMap or Secret key. Kubernetes allows 253 characters, but the operator adds five characters to the
    /// names of some files.
    /// </summary>
    private const int MaxKeyLength = 253 - 5;

    public static readonly ImmutableArray<TextFormat> Formats =
    [
        new("address", IsIpAddress, "specify an IP address such as 10.0.0.1 or 2001:db8::1") { AllowsEmpty = false },
        new("image", text => !text.Any(char.IsWhiteSpace), "specify an image name without spaces"),
        new("range", text => TryParseCidr(text, out _, out _), "specify a CIDR range such as 10.0.0.0/8 or 2001:db8::/32")
        {
            AllowsEmpty = false,
        },
        new("host", IsHost, HostAdvice),
        new("object", IsHost, HostAdvice) { AllowsEmpty = false },
        new(
            "key",
            text => text.Length <= MaxKeyLength && KeyRegex().IsMatch(text),
            $"use at most {MaxKeyLength} letters, digits, '-', '_' and '.'"
        ),
        new("namespace", IsDnsLabel, "specify a valid namespace name") { AllowsEmpty = false },
        new("label", IsLabelKey, "specify a label key, such as disk or example.com/disk"),
        new("search", IsSearchDomain, "specify a domain such as svc.cluster.local") { AllowsEmpty = false },
    ];

    /// <summary>Parses a CIDR range (<c>ADDRESS/BITS</c>). The address may have bits set beyond the prefix.</summary>
    public static bool TryParseCidr(string text, out IPAddress address, out int prefixLength)
    {
        address = IPAddress.None;
        prefixLength = 0;
        var slashIndex = text.IndexOf('/', StringComparison.Ordinal);
        if (slashIndex < 0 || !IsIpAddress(text[..slashIndex]))
        {
            return false;
        }

        address = IPAddress.Parse(text[..slashIndex]);
        var maxPrefixLength = address.AddressFamily == AddressFamily.InterNetwork ? 32 : 128;
        return int.TryParse(text[(slashIndex + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out prefixLength)
            && prefixLength <= maxPrefixLength;
    }

    public static bool IsDnsLabel(string text) => text.Length <= 63 && IsHost(text) && !text.Contains('.', StringComparison.Ordinal);

    public static bool IsLabelValue(string text) => text.Length == 0 || (text.Length <= 63 && LabelNameRegex().IsMatch(text));

    public static bool IsLabelKey(string text)
    {
        var slashIndex = text.IndexOf('/', StringComparison.Ordinal);
        var name = text[(slashIndex + 1)..];
        var hasValidPrefix = slashIndex < 0 || IsHost(text[..slashIndex]);
        return hasValidPrefix && name.Length <= 63 && LabelNameRegex().IsMatch(name);
    }

    /// <summary>Returns true if the path is relative and cannot leave its base directory.</summary>
    public static bool IsDescendingPath(string path) => !path.StartsWith('/') && !path.Split('/').Contains("..");

    /// <summary>.NET accepts abbreviated addresses such as <c>10.1</c>, but Kubernetes rejects them.</summary>
    private static bool IsIpAddress(string text)
    {
        var hasZone = text.Contains('%', StringComparison.Ordinal);
        if (hasZone || !IPAddress.TryParse(text, out var address))
        {
            return false;
        }

        return address.AddressFamily == AddressFamily.InterNetworkV6 || Ipv4Regex().IsMatch(text);
    }

    public static bool IsHost(string text) => text.Length <= 253 && HostRegex().IsMatch(text);

    private static bool IsSearchDomain(string text) => text == "." || (text.Length <= 253 && SearchDomainRegex().IsMatch(text));

    [GeneratedRegex(@"^[0-9]+(\.[0-9]+){3}\z")]
    private static partial Regex Ipv4Regex();

    [GeneratedRegex(@"^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*\z")]
    private static partial Regex HostRegex();

    [GeneratedRegex(@"^[-._a-zA-Z0-9]+\z")]
    private static partial Regex KeyRegex();

    [GeneratedRegex(@"^[A-Za-z0-9]([-._A-Za-z0-9]*[A-Za-z0-9])?\z")]
    private static partial Regex LabelNameRegex();

    [GeneratedRegex(@"^[a-z0-9_]([a-z0-9_-]*[a-z0-9_])?(\.[a-z0-9_]([a-z0-9_-]*[a-z0-9_])?)*\.?\z")]
    private static partial Regex SearchDomainRegex();
}
