using System.Net;
using System.Text;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>Rejects field values that would become invalid flags and prevent Alertmanager from starting.</summary>
internal static class FlagFieldValidator
{
    /// <summary>The maximum length of the cluster label, which the gossip library enforces.</summary>
    private const int MaxLabelBytes = 255;

    private static readonly string[] DurationFields =
    [
        "retention",
        "clusterGossipInterval",
        "clusterPushpullInterval",
        "clusterPeerTimeout",
    ];

    private static readonly AlertmanagerVersion FirstVersionWithClusterLabel = new(0, 26, 0);

    /// <param name="parsedSpec">The spec with the API server's defaults.</param>
    public static void Check(Fields spec, SpecNode parsedSpec)
    {
        var flagValidator = new FlagValueValidator(spec, parsedSpec, "alertmanager", AlertmanagerValidationRules.RefusedByAlertmanager);
        flagValidator.ValidateField("externalUrl", IsWebUrl, "Specify a URL such as https://alerts.example.org");
        flagValidator.ValidateField(
            "additionalPeers",
            peer => SplitHostPort(peer) is not null,
            "Specify a host and port, such as alerts.example.org:9094"
        );
        flagValidator.ValidateField(
            "clusterAdvertiseAddress",
            IsAdvertiseAddress,
            "Specify an IP address and port, such as 192.0.2.1:9094"
        );
        var hasVersion = AlertmanagerVersion.TryParse(parsedSpec["version"].Text, out var version);
        var maySupportClusterLabel = !hasVersion || version >= FirstVersionWithClusterLabel;
        if (maySupportClusterLabel)
        {
            flagValidator.ValidateField(
                "clusterLabel",
                label => Encoding.UTF8.GetByteCount(label) <= MaxLabelBytes,
                $"Use at most {MaxLabelBytes} bytes"
            );
        }

        WarnAboutZeroDurations(spec, parsedSpec, version);
    }

    private static void WarnAboutZeroDurations(Fields spec, SpecNode parsedSpec, AlertmanagerVersion version)
    {
        var zeroDurationFields = DurationFields.Where(field =>
            parsedSpec[field].NonEmptyText is { } duration && IsRejectedZeroDuration(version, duration)
        );
        foreach (var field in zeroDurationFields)
        {
            spec.Warn(
                field,
                $"Alertmanager {version} rejects a duration of zero, so the default applies. Remove the field",
                AlertmanagerValidationRules.WithoutEffect
            );
        }
    }

    /// <summary>Alertmanager 0.34 and later does not start if a duration is zero.</summary>
    public static bool IsRejectedZeroDuration(AlertmanagerVersion version, string value) =>
        version.Minor >= 34 && value.All(letter => letter is '0' or 'h' or 'm' or 's');

    private static bool IsWebUrl(string url)
    {
        var hasWebScheme =
            url.StartsWith("http:", StringComparison.OrdinalIgnoreCase) || url.StartsWith("https:", StringComparison.OrdinalIgnoreCase);
        return hasWebScheme && FlagValueValidator.MayBeUrl(url);
    }

    /// <summary>
    /// Returns true if the text is a valid advertise address. The host may be empty, in which case Alertmanager detects its own address.
    /// </summary>
    private static bool IsAdvertiseAddress(string text)
    {
        if (SplitHostPort(text) is not { } address)
        {
            return false;
        }

        var hasValidHost = address.Host.Length == 0 || IPAddress.TryParse(address.Host, out _);
        return hasValidHost && int.TryParse(address.Port, CultureInfo.InvariantCulture, out _);
    }

    /// <summary>Splits an address into host and port. Returns null if the port is missing or an IPv6 address is not in brackets.</summary>
    private static HostAndPort? SplitHostPort(string address)
    {
        var colonIndex = address.LastIndexOf(':');
        if (colonIndex < 0)
        {
            return null;
        }

        var host = address[..colonIndex];
        var port = address[(colonIndex + 1)..];
        if (host is ['[', .. var ipv6Host, ']'])
        {
            return new(ipv6Host, port);
        }

        return host.Contains(':', StringComparison.Ordinal) ? null : new(host, port);
    }

    private sealed record HostAndPort(string Host, string Port);
}
