using GitOpsOperator.Monitoring.Rendering.Containers;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec.Validation;

internal static class AdditionalArgsValidator
{
    private static readonly Dictionary<string, ManagedFlag> ServerFlags = new(StringComparer.Ordinal)
    {
        ["config.file"] = ManagedFlag.SetAlways(),
        ["storage.tsdb.path"] = ManagedFlag.SetAlways(),
        ["storage.tsdb.retention.time"] = ManagedFlag.SetAlways("retention"),
        ["web.enable-lifecycle"] = ManagedFlag.SetAlways(),
        ["web.route-prefix"] = ManagedFlag.SetAlways("routePrefix"),
        ["log.format"] = new("logFormat", spec => spec["logFormat"].NonEmptyText is not (null or "logfmt")),
        ["log.level"] = new("logLevel", spec => spec["logLevel"].NonEmptyText is not (null or "info")),
        ["query.lookback-delta"] = ManagedFlag.SetIfPresent("query", "lookbackDelta"),
        ["query.max-concurrency"] = ManagedFlag.SetIfPresent("query", "maxConcurrency"),
        ["query.max-samples"] = new("query.maxSamples", spec => spec["query"]["maxSamples"].WholeNumber is not (null or 0)),
        ["query.timeout"] = ManagedFlag.SetIfPresent("query", "timeout"),
        ["rules.alert.for-grace-period"] = ManagedFlag.SetIfPresent("rules", "alert", "forGracePeriod"),
        ["rules.alert.for-outage-tolerance"] = ManagedFlag.SetIfPresent("rules", "alert", "forOutageTolerance"),
        ["rules.alert.resend-delay"] = ManagedFlag.SetIfPresent("rules", "alert", "resendDelay"),
        ["storage.tsdb.allow-overlapping-compaction"] = new("", spec => UploadsBlocks(spec) && spec["tsdb"]["outOfOrderTimeWindow"].Exists),
        ["storage.tsdb.delay-compact-file.path"] = new("", UploadsBlocks),
        ["storage.tsdb.max-block-duration"] = new("thanos.blockSize", HasFixedBlockSize),
        ["storage.tsdb.min-block-duration"] = new("thanos.blockSize", HasFixedBlockSize),
        ["storage.tsdb.retention.size"] = ManagedFlag.SetIfPresent("retentionSize"),
        ["storage.tsdb.wal-compression"] = ManagedFlag.SetIfPresent("walCompression"),
        ["web.config.file"] = new("web.tlsConfig", spec => !spec["web"]["tlsConfig"].IsBlank || !spec["web"]["httpConfig"].IsBlank),
        ["web.enable-admin-api"] = ManagedFlag.SetIfTrue("enableAdminAPI"),
        ["web.enable-otlp-receiver"] = ManagedFlag.SetIfTrue("enableOTLPReceiver"),
        ["web.enable-remote-write-receiver"] = ManagedFlag.SetIfTrue("enableRemoteWriteReceiver"),
        ["web.external-url"] = ManagedFlag.SetIfPresent("externalUrl"),
        ["web.listen-address"] = ManagedFlag.SetIfTrue("listenLocal"),
        ["web.max-connections"] = ManagedFlag.SetIfPresent("web", "maxConnections"),
        ["web.page-title"] = ManagedFlag.SetIfPresent("web", "pageTitle"),
    };

    private static readonly Dictionary<string, ManagedFlag> AgentFlags = new(
        ServerFlags.Where(flag => !PrometheusFlags.IsServerOnly(flag.Key)),
        StringComparer.Ordinal
    )
    {
        ["agent"] = ManagedFlag.SetAlways(),
        ["storage.agent.path"] = ManagedFlag.SetAlways(),
        ["storage.agent.wal-compression"] = ManagedFlag.SetIfPresent("walCompression"),
    };

    private static readonly Dictionary<string, ManagedFlag> SidecarFlags = new(StringComparer.Ordinal)
    {
        ["grpc-address"] = ManagedFlag.SetAlways("thanos.grpcListenLocal"),
        ["http-address"] = ManagedFlag.SetAlways("thanos.httpListenLocal"),
        ["prometheus.url"] = ManagedFlag.SetAlways(),
        ["grpc-server-tls-cert"] = ManagedFlag.SetIfPresent("thanos", "grpcServerTlsConfig", "certFile"),
        ["grpc-server-tls-ciphers"] = CreateListFlag("thanos", "grpcServerTlsConfig", "cipherSuites"),
        ["grpc-server-tls-client-ca"] = ManagedFlag.SetIfPresent("thanos", "grpcServerTlsConfig", "caFile"),
        ["grpc-server-tls-curves"] = CreateListFlag("thanos", "grpcServerTlsConfig", "curves"),
        ["grpc-server-tls-key"] = ManagedFlag.SetIfPresent("thanos", "grpcServerTlsConfig", "keyFile"),
        ["grpc-server-tls-min-version"] = ManagedFlag.SetIfPresent("thanos", "grpcServerTlsConfig", "minVersion"),
        ["log.format"] = new("thanos.logFormat", spec => HasText(spec["thanos"]["logFormat"]) || HasText(spec["logFormat"])),
        ["log.level"] = new("thanos.logLevel", spec => HasText(spec["thanos"]["logLevel"]) || HasText(spec["logLevel"])),
        ["min-time"] = ManagedFlag.SetIfPresent("thanos", "minTime"),
        ["objstore.config"] = new("thanos.objectStorageConfig", UploadsBlocks),
        ["objstore.config-file"] = new("thanos.objectStorageConfigFile", UploadsBlocks),
        ["prometheus.get_config_interval"] = ManagedFlag.SetIfPresent("thanos", "getConfigInterval"),
        ["prometheus.get_config_timeout"] = ManagedFlag.SetIfPresent("thanos", "getConfigTimeout"),
        ["prometheus.http-client"] = new("", IsEncrypted),
        ["prometheus.http-client-file"] = new("", IsEncrypted),
        ["prometheus.ready_timeout"] = ManagedFlag.SetIfPresent("thanos", "readyTimeout"),
        ["shipper.ignore-unequal-block-size"] = new("", CompactsAfterUpload),
        ["shipper.meta-file-name"] = new("", CompactsAfterUpload),
        ["tracing.config"] = new("thanos.tracingConfig", HasTracing),
        ["tracing.config-file"] = new("thanos.tracingConfigFile", HasTracing),
        ["tsdb.path"] = new("", UploadsBlocks),
    };

    private static readonly ProgramArgumentValidator ServerArguments = new(
        PrometheusFlags.Prometheus,
        ServerFlags,
        PrometheusValidationRules.RefusedByPrometheus
    )
    {
        IsTableVerified = true,
        FindModeError = name =>
            PrometheusFlags.IsAgentOnly(name)
                ? "is valid only in agent mode and would prevent this server from starting. Remove the flag"
                : null,
    };

    private static readonly ProgramArgumentValidator AgentArguments = new(
        PrometheusFlags.Prometheus,
        AgentFlags,
        PrometheusValidationRules.RefusedByPrometheus
    )
    {
        IsTableVerified = true,
        FindModeError = name =>
            PrometheusFlags.IsServerOnly(name)
                ? "is valid only in server mode and would prevent this agent from starting. Remove the flag"
                : null,
    };

    private static readonly ProgramArgumentValidator SidecarArguments = new(
        PrometheusFlags.Sidecar,
        SidecarFlags,
        PrometheusValidationRules.RefusedByPrometheus
    );

    /// <summary>The names of the flags that the operator may pass to a Prometheus server.</summary>
    public static IReadOnlyCollection<string> Names => ServerFlags.Keys;

    /// <summary>The names of the flags that the operator may pass to the Thanos sidecar.</summary>
    public static IReadOnlyCollection<string> SidecarNames => SidecarFlags.Keys;

    /// <param name="parsedSpec">The spec with the API server's defaults applied.</param>
    public static void Check(Fields spec, SpecNode parsedSpec, bool isAgent)
    {
        var validator = isAgent ? AgentArguments : ServerArguments;
        validator.Check(
            spec.Findings,
            spec.Mapping["additionalArgs"],
            "spec.additionalArgs",
            parsedSpec,
            ParseRelease(parsedSpec["version"])
        );
        SidecarArguments.Check(
            spec.Findings,
            (spec.Mapping["thanos"] as YamlMapping)?["additionalArgs"],
            "spec.thanos.additionalArgs",
            parsedSpec,
            FindSidecarRelease(parsedSpec["thanos"])
        );
    }

    private static Version? ParseRelease(SpecNode version) =>
        PrometheusVersion.TryParse(version.Text, out var parsed) ? new(parsed.Major, parsed.Minor, parsed.Patch) : null;

    /// <summary>
    /// Returns the Thanos release of the sidecar. If the manifest sets neither a version nor an image, returns the newest known release.
    /// Returns null if the manifest sets a custom image without a version.
    /// </summary>
    private static Version? FindSidecarRelease(SpecNode thanos)
    {
        if (ParseRelease(thanos["version"]) is { } specifiedRelease)
        {
            return specifiedRelease;
        }

        var hasCustomImage = HasText(thanos["image"]);
        return hasCustomImage ? null : PrometheusFlags.Sidecar.NewestVersion;
    }

    private static ManagedFlag CreateListFlag(params string[] path) =>
        new(string.Join('.', path), spec => path.Aggregate(spec, (node, field) => node[field]).Count > 0);

    private static bool HasText(SpecNode field) => field.NonEmptyText is not null;

    private static bool UploadsBlocks(SpecNode spec) =>
        spec["thanos"]["objectStorageConfig"].Exists || HasText(spec["thanos"]["objectStorageConfigFile"]);

    /// <summary>
    /// Returns true if Prometheus compacts blocks after the sidecar has uploaded them. This requires at least Prometheus 3.9 and Thanos
    /// 0.42. If the manifest specifies no Prometheus version, a version before 3.9 is assumed.
    /// </summary>
    private static bool CompactsAfterUpload(SpecNode spec)
    {
        var sidecarRelease = ParseRelease(spec["thanos"]["version"]) ?? PrometheusFlags.Sidecar.NewestVersion;
        var canThanosDelay = (sidecarRelease.Major, sidecarRelease.Minor).CompareTo(ThanosReleases.FirstWithDelayedCompaction) >= 0;
        var canPrometheusDelay = PrometheusVersion.TryParse(spec["version"].Text, out var version) && version.IsAtLeastRelease(3, 9);
        var isCompactionDisabled = spec["disableCompaction"].Boolean == true;
        return canPrometheusDelay && canThanosDelay && UploadsBlocks(spec) && !isCompactionDisabled;
    }

    private static bool HasFixedBlockSize(SpecNode spec) => spec["disableCompaction"].Boolean == true || UploadsBlocks(spec);

    private static bool IsEncrypted(SpecNode spec) => !spec["web"]["tlsConfig"].IsBlank;

    private static bool HasTracing(SpecNode spec) => spec["thanos"]["tracingConfig"].Exists || HasText(spec["thanos"]["tracingConfigFile"]);
}
