using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>Validates the <c>additionalArgs</c> of an Alertmanager.</summary>
internal static class AdditionalArgsValidator
{
    public static readonly ProgramFlags Flags = new("Alertmanager", typeof(AdditionalArgsValidator), "alertmanager-flags.txt");

    /// <summary>The first version that supports <c>--cluster.label</c>. The operator omits the flag for older versions.</summary>
    private static readonly AlertmanagerVersion FirstWithLabel = new(0, 26, 0);

    private static readonly Dictionary<string, ManagedFlag> Given = new(StringComparer.Ordinal)
    {
        ["cluster.listen-address"] = ManagedFlag.Always(),
        ["cluster.reconnect-timeout"] = ManagedFlag.Always(),
        ["config.file"] = ManagedFlag.Always(),
        ["data.retention"] = ManagedFlag.Always("retention"),
        ["storage.path"] = ManagedFlag.Always(),
        ["web.listen-address"] = ManagedFlag.Always(),
        ["web.route-prefix"] = ManagedFlag.Always("routePrefix"),
        ["cluster.advertise-address"] = ManagedFlag.IfSet("clusterAdvertiseAddress"),
        ["cluster.gossip-interval"] = ManagedFlag.IfSet("clusterGossipInterval"),
        ["cluster.label"] = new("clusterLabel", spec => ReleaseOf(spec) is not { } version || version >= FirstWithLabel),
        ["cluster.peer-timeout"] = ManagedFlag.IfSet("clusterPeerTimeout"),
        ["cluster.pushpull-interval"] = ManagedFlag.IfSet("clusterPushpullInterval"),
        ["cluster.tls-config"] = new("clusterTLS", spec => !spec["clusterTLS"].IsBlank),
        ["enable-feature"] = new("enableFeatures", spec => spec["enableFeatures"].Count > 0),
        ["log.format"] = new("logFormat", spec => spec["logFormat"].NonEmptyText is not (null or "logfmt")),
        ["log.level"] = new("logLevel", spec => spec["logLevel"].NonEmptyText is not (null or "info")),
        ["silences.max-silence-size-bytes"] = ManagedFlag.IfSet("limits", "maxPerSilenceBytes"),
        ["silences.max-silences"] = ManagedFlag.IfSet("limits", "maxSilences"),
        ["web.config.file"] = new("web.tlsConfig", spec => !spec["web"]["tlsConfig"].IsBlank || !spec["web"]["httpConfig"].IsBlank),
        ["web.external-url"] = ManagedFlag.IfSet("externalUrl"),
        ["web.get-concurrency"] = ManagedFlag.IfSet("web", "getConcurrency"),
        ["web.timeout"] = ManagedFlag.IfSet("web", "timeout"),
    };

    private static readonly ProgramArgumentValidator Arguments = new(Flags, Given, AlertmanagerRules.RefusedByAlertmanager);

    /// <summary>The names of the flags that the operator may set.</summary>
    public static IReadOnlyCollection<string> Names => Given.Keys;

    /// <param name="read">The spec with the API server's defaults.</param>
    public static void Check(Fields spec, SpecNode read) =>
        Arguments.Check(
            spec.Findings,
            spec.Mapping["additionalArgs"],
            "spec.additionalArgs",
            read,
            ReleaseOf(read) is { } version ? (version.Major, version.Minor) : null
        );

    /// <summary>Returns the version to validate against, or null if the manifest specifies an image but no version.</summary>
    public static AlertmanagerVersion? ReleaseOf(SpecNode spec)
    {
        if (AlertmanagerVersion.TryParse(spec["version"].Text, out var version))
        {
            return version;
        }

        return spec["image"].NonEmptyText is null ? AlertmanagerVersion.Default : null;
    }
}
