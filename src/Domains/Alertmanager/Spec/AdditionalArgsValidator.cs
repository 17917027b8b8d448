using GitOpsOperator.Monitoring.Rendering.Containers;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

internal static class AdditionalArgsValidator
{
    public static readonly ProgramFlags Flags = new("Alertmanager", typeof(AdditionalArgsValidator), "alertmanager-flags.txt");

    /// <summary>The first version that supports <c>--cluster.label</c>. The operator omits the flag for older versions.</summary>
    private static readonly AlertmanagerVersion FirstVersionWithClusterLabel = new(0, 26, 0);

    private static readonly Dictionary<string, ManagedFlag> ManagedFlags = new(StringComparer.Ordinal)
    {
        ["cluster.listen-address"] = ManagedFlag.SetAlways(),
        ["cluster.reconnect-timeout"] = ManagedFlag.SetAlways(),
        ["config.file"] = ManagedFlag.SetAlways(),
        ["data.retention"] = ManagedFlag.SetAlways("retention"),
        ["storage.path"] = ManagedFlag.SetAlways(),
        ["web.listen-address"] = ManagedFlag.SetAlways(),
        ["web.route-prefix"] = ManagedFlag.SetAlways("routePrefix"),
        ["cluster.advertise-address"] = ManagedFlag.SetIfPresent("clusterAdvertiseAddress"),
        ["cluster.gossip-interval"] = ManagedFlag.SetIfPresent("clusterGossipInterval"),
        ["cluster.label"] = new("clusterLabel", spec =>
            FindVersionIfKnown(spec) is not { } version || version >= FirstVersionWithClusterLabel
        ),
        ["cluster.peer-timeout"] = ManagedFlag.SetIfPresent("clusterPeerTimeout"),
        ["cluster.pushpull-interval"] = ManagedFlag.SetIfPresent("clusterPushpullInterval"),
        ["cluster.tls-config"] = new("clusterTLS", spec => !spec["clusterTLS"].IsBlank),
        ["enable-feature"] = new("enableFeatures", spec => spec["enableFeatures"].Count > 0),
        ["log.format"] = new("logFormat", spec => spec["logFormat"].NonEmptyText is not (null or "logfmt")),
        ["log.level"] = new("logLevel", spec => spec["logLevel"].NonEmptyText is not (null or "info")),
        ["silences.max-silence-size-bytes"] = ManagedFlag.SetIfPresent("limits", "maxPerSilenceBytes"),
        ["silences.max-silences"] = ManagedFlag.SetIfPresent("limits", "maxSilences"),
        ["web.config.file"] = new("web.tlsConfig", spec => !spec["web"]["tlsConfig"].IsBlank || !spec["web"]["httpConfig"].IsBlank),
        ["web.external-url"] = ManagedFlag.SetIfPresent("externalUrl"),
        ["web.get-concurrency"] = ManagedFlag.SetIfPresent("web", "getConcurrency"),
        ["web.timeout"] = ManagedFlag.SetIfPresent("web", "timeout"),
    };

    private static readonly ProgramArgumentValidator ArgumentValidator = new(
        Flags,
        ManagedFlags,
        AlertmanagerValidationRules.RefusedByAlertmanager
    );

    public static IReadOnlyCollection<string> Names => ManagedFlags.Keys;

    /// <param name="parsedSpec">The spec with the API server's defaults.</param>
    public static void Check(Fields spec, SpecNode parsedSpec)
    {
        var release = FindVersionIfKnown(parsedSpec) is { } version ? new Version(version.Major, version.Minor, version.Patch) : null;
        ArgumentValidator.Check(spec.Findings, spec.Mapping["additionalArgs"], "spec.additionalArgs", parsedSpec, release);
    }

    /// <summary>Returns the version to validate against, or null if the manifest specifies an image but no version.</summary>
    public static AlertmanagerVersion? FindVersionIfKnown(SpecNode spec)
    {
        if (AlertmanagerVersion.TryParse(spec["version"].Text, out var version))
        {
            return version;
        }

        return spec["image"].NonEmptyText is null ? AlertmanagerVersion.Default : null;
    }
}
