using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>Validates the <c>additionalArgs</c> of Prometheus and of the Thanos sidecar.</summary>
internal static class OwnArguments
{
    private static readonly Dictionary<string, OwnFlag> Given = new(StringComparer.Ordinal)
    {
        ["config.file"] = OwnFlag.Always(),
        ["storage.tsdb.path"] = OwnFlag.Always(),
        ["storage.tsdb.retention.time"] = OwnFlag.Always("retention"),
        ["web.enable-lifecycle"] = OwnFlag.Always(),
        ["web.route-prefix"] = OwnFlag.Always("routePrefix"),
        ["log.format"] = new("logFormat", spec => spec["logFormat"].NonEmptyText is not (null or "logfmt")),
        ["log.level"] = new("logLevel", spec => spec["logLevel"].NonEmptyText is not (null or "info")),
        ["query.lookback-delta"] = OwnFlag.IfSet("query", "lookbackDelta"),
        ["query.max-concurrency"] = OwnFlag.IfSet("query", "maxConcurrency"),
        ["query.max-samples"] = new("query.maxSamples", spec => spec["query"]["maxSamples"].WholeNumber is not (null or 0)),
        ["query.timeout"] = OwnFlag.IfSet("query", "timeout"),
        ["rules.alert.for-grace-period"] = OwnFlag.IfSet("rules", "alert", "forGracePeriod"),
        ["rules.alert.for-outage-tolerance"] = OwnFlag.IfSet("rules", "alert", "forOutageTolerance"),
        ["rules.alert.resend-delay"] = OwnFlag.IfSet("rules", "alert", "resendDelay"),
        ["storage.tsdb.allow-overlapping-compaction"] = new("", spec => Uploads(spec) && spec["tsdb"]["outOfOrderTimeWindow"].Exists),
        ["storage.tsdb.delay-compact-file.path"] = new("", Uploads),
        ["storage.tsdb.max-block-duration"] = new("thanos.blockSize", HasBlocksOfOneLength),
        ["storage.tsdb.min-block-duration"] = new("thanos.blockSize", HasBlocksOfOneLength),
        ["storage.tsdb.retention.size"] = OwnFlag.IfSet("retentionSize"),
        ["storage.tsdb.wal-compression"] = OwnFlag.IfSet("walCompression"),
        ["web.config.file"] = new("web.tlsConfig", spec => !spec["web"]["tlsConfig"].IsBlank || !spec["web"]["httpConfig"].IsBlank),
        ["web.enable-admin-api"] = OwnFlag.IfTrue("enableAdminAPI"),
        ["web.enable-otlp-receiver"] = OwnFlag.IfTrue("enableOTLPReceiver"),
        ["web.enable-remote-write-receiver"] = OwnFlag.IfTrue("enableRemoteWriteReceiver"),
        ["web.external-url"] = OwnFlag.IfSet("externalUrl"),
        ["web.listen-address"] = OwnFlag.IfTrue("listenLocal"),
        ["web.max-connections"] = OwnFlag.IfSet("web", "maxConnections"),
        ["web.page-title"] = OwnFlag.IfSet("web", "pageTitle"),
    };

    private static readonly Dictionary<string, OwnFlag> GivenToAgents = new(
        Given.Where(entry => !PrometheusFlags.IsOfServers(entry.Key)),
        StringComparer.Ordinal
    )
    {
        ["agent"] = OwnFlag.Always(),
        ["storage.agent.path"] = OwnFlag.Always(),
        ["storage.agent.wal-compression"] = OwnFlag.IfSet("walCompression"),
    };

    private static readonly Dictionary<string, OwnFlag> GivenToSidecars = new(StringComparer.Ordinal)
    {
        ["grpc-address"] = OwnFlag.Always("thanos.grpcListenLocal"),
        ["http-address"] = OwnFlag.Always("thanos.httpListenLocal"),
        ["prometheus.url"] = OwnFlag.Always(),
        ["grpc-server-tls-cert"] = OwnFlag.IfSet("thanos", "grpcServerTlsConfig", "certFile"),
        ["grpc-server-tls-ciphers"] = IfListed("thanos", "grpcServerTlsConfig", "cipherSuites"),
        ["grpc-server-tls-client-ca"] = OwnFlag.IfSet("thanos", "grpcServerTlsConfig", "caFile"),
        ["grpc-server-tls-curves"] = IfListed("thanos", "grpcServerTlsConfig", "curves"),
        ["grpc-server-tls-key"] = OwnFlag.IfSet("thanos", "grpcServerTlsConfig", "keyFile"),
        ["grpc-server-tls-min-version"] = OwnFlag.IfSet("thanos", "grpcServerTlsConfig", "minVersion"),
        ["log.format"] = new("thanos.logFormat", spec => HasText(spec["thanos"]["logFormat"]) || HasText(spec["logFormat"])),
        ["log.level"] = new("thanos.logLevel", spec => HasText(spec["thanos"]["logLevel"]) || HasText(spec["logLevel"])),
        ["min-time"] = OwnFlag.IfSet("thanos", "minTime"),
        ["objstore.config"] = new("thanos.objectStorageConfig", Uploads),
        ["objstore.config-file"] = new("thanos.objectStorageConfigFile", Uploads),
        ["prometheus.get_config_interval"] = OwnFlag.IfSet("thanos", "getConfigInterval"),
        ["prometheus.get_config_timeout"] = OwnFlag.IfSet("thanos", "getConfigTimeout"),
        ["prometheus.http-client"] = new("", IsEncrypted),
        ["prometheus.http-client-file"] = new("", IsEncrypted),
        ["prometheus.ready_timeout"] = OwnFlag.IfSet("thanos", "readyTimeout"),
        ["shipper.ignore-unequal-block-size"] = new("", CompactsAfterUpload),
        ["shipper.meta-file-name"] = new("", CompactsAfterUpload),
        ["tracing.config"] = new("thanos.tracingConfig", Traces),
        ["tracing.config-file"] = new("thanos.tracingConfigFile", Traces),
        ["tsdb.path"] = new("", Uploads),
    };

    private static readonly AddedArguments OfServers = new(PrometheusFlags.Prometheus, Given, PrometheusRules.RefusedByPrometheus)
    {
        IsTableTried = true,
        FaultOfMode = name =>
            PrometheusFlags.IsOfAgents(name)
                ? "is valid only in agent mode and would prevent this server from starting. Remove the flag"
                : null,
    };

    private static readonly AddedArguments OfAgents = new(PrometheusFlags.Prometheus, GivenToAgents, PrometheusRules.RefusedByPrometheus)
    {
        IsTableTried = true,
        FaultOfMode = name =>
            PrometheusFlags.IsOfServers(name)
                ? "is valid only in server mode and would prevent this agent from starting. Remove the flag"
                : null,
    };

    private static readonly AddedArguments OfSidecars = new(PrometheusFlags.Sidecar, GivenToSidecars, PrometheusRules.RefusedByPrometheus);

    /// <summary>The names of the flags that the operator may pass to a Prometheus server.</summary>
    public static IReadOnlyCollection<string> Names => Given.Keys;

    /// <summary>The names of the flags that the operator may pass to the Thanos sidecar.</summary>
    public static IReadOnlyCollection<string> SidecarNames => GivenToSidecars.Keys;

    /// <param name="read">The spec with the API server's defaults applied.</param>
    public static void Check(Fields spec, SpecNode read, bool isAgent)
    {
        (isAgent ? OfAgents : OfServers).Check(
            spec.Findings,
            spec.Mapping["additionalArgs"],
            "spec.additionalArgs",
            read,
            Release(read["version"])
        );
        OfSidecars.Check(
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
    /// Returns the Thanos release of the sidecar. The default is the newest known release. Returns null if the manifest sets a custom image
    /// without a version.
    /// </summary>
    private static (int Major, int Minor)? ReleaseOfSidecar(SpecNode thanos) =>
        Release(thanos["version"]) ?? (HasText(thanos["image"]) ? null : PrometheusFlags.Sidecar.Newest);

    private static OwnFlag IfListed(params string[] path) =>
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
