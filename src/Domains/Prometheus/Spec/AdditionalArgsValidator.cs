using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>Validates the <c>additionalArgs</c> of Prometheus and of the Thanos sidecar.</summary>
internal static class AdditionalArgsValidator
{
    private static readonly Dictionary<string, ManagedFlag> Given = new(StringComparer.Ordinal)
    {
        ["config.file"] = ManagedFlag.Always(),
        ["storage.tsdb.path"] = ManagedFlag.Always(),
        ["storage.tsdb.retention.time"] = ManagedFlag.Always("retention"),
        ["web.enable-lifecycle"] = ManagedFlag.Always(),
        ["web.route-prefix"] = ManagedFlag.Always("routePrefix"),
        ["log.format"] = new("logFormat", spec => spec["logFormat"].NonEmptyText is not (null or "logfmt")),
        ["log.level"] = new("logLevel", spec => spec["logLevel"].NonEmptyText is not (null or "info")),
        ["query.lookback-delta"] = ManagedFlag.IfSet("query", "lookbackDelta"),
        ["query.max-concurrency"] = ManagedFlag.IfSet("query", "maxConcurrency"),
        ["query.max-samples"] = new("query.maxSamples", spec => spec["query"]["maxSamples"].WholeNumber is not (null or 0)),
        ["query.timeout"] = ManagedFlag.IfSet("query", "timeout"),
        ["rules.alert.for-grace-period"] = ManagedFlag.IfSet("rules", "alert", "forGracePeriod"),
        ["rules.alert.for-outage-tolerance"] = ManagedFlag.IfSet("rules", "alert", "forOutageTolerance"),
        ["rules.alert.resend-delay"] = ManagedFlag.IfSet("rules", "alert", "resendDelay"),
        ["storage.tsdb.allow-overlapping-compaction"] = new("", spec => Uploads(spec) && spec["tsdb"]["outOfOrderTimeWindow"].Exists),
        ["storage.tsdb.delay-compact-file.path"] = new("", Uploads),
        ["storage.tsdb.max-block-duration"] = new("thanos.blockSize", HasBlocksOfOneLength),
        ["storage.tsdb.min-block-duration"] = new("thanos.blockSize", HasBlocksOfOneLength),
        ["storage.tsdb.retention.size"] = ManagedFlag.IfSet("retentionSize"),
        ["storage.tsdb.wal-compression"] = ManagedFlag.IfSet("walCompression"),
        ["web.config.file"] = new("web.tlsConfig", spec => !spec["web"]["tlsConfig"].IsBlank || !spec["web"]["httpConfig"].IsBlank),
        ["web.enable-admin-api"] = ManagedFlag.IfTrue("enableAdminAPI"),
        ["web.enable-otlp-receiver"] = ManagedFlag.IfTrue("enableOTLPReceiver"),
        ["web.enable-remote-write-receiver"] = ManagedFlag.IfTrue("enableRemoteWriteReceiver"),
        ["web.external-url"] = ManagedFlag.IfSet("externalUrl"),
        ["web.listen-address"] = ManagedFlag.IfTrue("listenLocal"),
        ["web.max-connections"] = ManagedFlag.IfSet("web", "maxConnections"),
        ["web.page-title"] = ManagedFlag.IfSet("web", "pageTitle"),
    };

    private static readonly Dictionary<string, ManagedFlag> GivenToAgents = new(
        Given.Where(entry => !PrometheusFlags.IsServerOnly(entry.Key)),
        StringComparer.Ordinal
    )
    {
        ["agent"] = ManagedFlag.Always(),
        ["storage.agent.path"] = ManagedFlag.Always(),
        ["storage.agent.wal-compression"] = ManagedFlag.IfSet("walCompression"),
    };

    private static readonly Dictionary<string, ManagedFlag> GivenToSidecars = new(StringComparer.Ordinal)
    {
        ["grpc-address"] = ManagedFlag.Always("thanos.grpcListenLocal"),
        ["http-address"] = ManagedFlag.Always("thanos.httpListenLocal"),
        ["prometheus.url"] = ManagedFlag.Always(),
        ["grpc-server-tls-cert"] = ManagedFlag.IfSet("thanos", "grpcServerTlsConfig", "certFile"),
        ["grpc-server-tls-ciphers"] = IfListed("thanos", "grpcServerTlsConfig", "cipherSuites"),
        ["grpc-server-tls-client-ca"] = ManagedFlag.IfSet("thanos", "grpcServerTlsConfig", "caFile"),
        ["grpc-server-tls-curves"] = IfListed("thanos", "grpcServerTlsConfig", "curves"),
        ["grpc-server-tls-key"] = ManagedFlag.IfSet("thanos", "grpcServerTlsConfig", "keyFile"),
        ["grpc-server-tls-min-version"] = ManagedFlag.IfSet("thanos", "grpcServerTlsConfig", "minVersion"),
        ["log.format"] = new("thanos.logFormat", spec => HasText(spec["thanos"]["logFormat"]) || HasText(spec["logFormat"])),
        ["log.level"] = new("thanos.logLevel", spec => HasText(spec["thanos"]["logLevel"]) || HasText(spec["logLevel"])),
        ["min-time"] = ManagedFlag.IfSet("thanos", "minTime"),
        ["objstore.config"] = new("thanos.objectStorageConfig", Uploads),
        ["objstore.config-file"] = new("thanos.objectStorageConfigFile", Uploads),
        ["prometheus.get_config_interval"] = ManagedFlag.IfSet("thanos", "getConfigInterval"),
        ["prometheus.get_config_timeout"] = ManagedFlag.IfSet("thanos", "getConfigTimeout"),
        ["prometheus.http-client"] = new("", IsEncrypted),
        ["prometheus.http-client-file"] = new("", IsEncrypted),
        ["prometheus.ready_timeout"] = ManagedFlag.IfSet("thanos", "readyTimeout"),
        ["shipper.ignore-unequal-block-size"] = new("", CompactsAfterUpload),
        ["shipper.meta-file-name"] = new("", CompactsAfterUpload),
        ["tracing.config"] = new("thanos.tracingConfig", Traces),
        ["tracing.config-file"] = new("thanos.tracingConfigFile", Traces),
        ["tsdb.path"] = new("", Uploads),
    };

    private static readonly ProgramArgumentValidator ServerArguments = new(
        PrometheusFlags.Prometheus,
        Given,
        PrometheusRules.RefusedByPrometheus
    )
    {
        IsTableTried = true,
        FindModeError = name =>
            PrometheusFlags.IsAgentOnly(name)
                ? "is valid only in agent mode and would prevent this server from starting. Remove the flag"
                : null,
    };

    private static readonly ProgramArgumentValidator AgentArguments = new(
        PrometheusFlags.Prometheus,
        GivenToAgents,
        PrometheusRules.RefusedByPrometheus
    )
    {
        IsTableTried = true,
        FindModeError = name =>
            PrometheusFlags.IsServerOnly(name)
                ? "is valid only in server mode and would prevent this agent from starting. Remove the flag"
                : null,
    };

    private static readonly ProgramArgumentValidator SidecarArguments = new(
        PrometheusFlags.Sidecar,
        GivenToSidecars,
        PrometheusRules.RefusedByPrometheus
    );

    /// <summary>The names of the flags that the operator may pass to a Prometheus server.</summary>
    public static IReadOnlyCollection<string> Names => Given.Keys;

    /// <summary>The names of the flags that the operator may pass to the Thanos sidecar.</summary>
    public static IReadOnlyCollection<string> SidecarNames => GivenToSidecars.Keys;

    /// <param name="read">The spec with the API server's defaults applied.</param>
    public static void Check(Fields spec, SpecNode read, bool isAgent)
    {
        (isAgent ? AgentArguments : ServerArguments).Check(
            spec.Findings,
            spec.Mapping["additionalArgs"],
            "spec.additionalArgs",
            read,
            Release(read["version"])
        );
        SidecarArguments.Check(
            spec.Findings,
            (spec.Mapping["thanos"] as YamlMapping)?["additionalArgs"],
            "spec.thanos.additionalArgs",
            read,
            ReleaseOfSidecar(read["thanos"])
        );
    }

    private static (int Major, int Minor)? Release(SpecNode version) =>
        PrometheusVersion.TryParse(version.Text, out var known) ? (known.Major, known.Minor) : null;

    /// <summary>
    /// Returns the Thanos release of the sidecar. If the manifest sets neither a version nor an image, returns the newest known release.
    /// Returns null if the manifest sets a custom image without a version.
    /// </summary>
    private static (int Major, int Minor)? ReleaseOfSidecar(SpecNode thanos) =>
        Release(thanos["version"]) ?? (HasText(thanos["image"]) ? null : PrometheusFlags.Sidecar.Newest);

    private static ManagedFlag IfListed(params string[] path) =>
        new(string.Join('.', path), spec => path.Aggregate(spec, (node, field) => node[field]).Count > 0);

    private static bool HasText(SpecNode field) => field.NonEmptyText is not null;

    /// <summary>Returns true if the Thanos sidecar uploads blocks to object storage.</summary>
    private static bool Uploads(SpecNode spec) =>
        spec["thanos"]["objectStorageConfig"].Exists || HasText(spec["thanos"]["objectStorageConfigFile"]);

    /// <summary>
    /// Returns true if Prometheus compacts blocks after the sidecar has uploaded them. This requires at least Prometheus 3.9 and Thanos
    /// 0.41. If the manifest specifies no Prometheus version, a version before 3.9 is assumed.
    /// </summary>
    private static bool CompactsAfterUpload(SpecNode spec) =>
        Uploads(spec)
        && spec["disableCompaction"].Boolean != true
        && Release(spec["version"])?.CompareTo((3, 9)) >= 0
        && (Release(spec["thanos"]["version"]) ?? PrometheusFlags.Sidecar.Newest).CompareTo((0, 41)) >= 0;

    private static bool HasBlocksOfOneLength(SpecNode spec) => spec["disableCompaction"].Boolean == true || Uploads(spec);

    private static bool IsEncrypted(SpecNode spec) => !spec["web"]["tlsConfig"].IsBlank;

    private static bool Traces(SpecNode spec) => spec["thanos"]["tracingConfig"].Exists || HasText(spec["thanos"]["tracingConfigFile"]);
}
