using GitOpsOperator.Drift.Comparison.Adoption;
using GitOpsOperator.Monitoring.Rendering.Containers;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

/// <summary>
/// Renders the Prometheus command line in the same order as prometheus-operator.
/// </summary>
internal static class PrometheusArguments
{
    private static readonly (string Field, string Flag)[] QueryFlags =
    [
        ("lookbackDelta", "query.lookback-delta"),
        ("maxConcurrency", "query.max-concurrency"),
        ("maxSamples", "query.max-samples"),
        ("timeout", "query.timeout"),
    ];

    private static readonly (string Field, string Flag)[] WebFlags =
    [
        ("pageTitle", "web.page-title"),
        ("maxConnections", "web.max-connections"),
    ];

    private static readonly (string Field, string Flag)[] AlertFlags =
    [
        ("forOutageTolerance", "rules.alert.for-outage-tolerance"),
        ("forGracePeriod", "rules.alert.for-grace-period"),
        ("resendDelay", "rules.alert.resend-delay"),
    ];

    public static IEnumerable<string> Render(PrometheusDesired desired, string configurationPath, string dataFolder)
    {
        var version = PrometheusRendering.GetVersion(desired);
        return
        [
            $"--config.file={configurationPath}",
            "--web.enable-lifecycle",
            .. RenderReceiverFlags(desired.Spec, version),
            .. RenderProcessFlags(desired, version),
            .. RenderRetentionFlags(desired),
            .. RenderStorageAndAdminFlags(desired, version, dataFolder),
            .. RenderFlags(desired.Spec["query"], QueryFlags),
            .. RenderFlags(desired.Spec["web"], WebFlags),
            .. RenderFlags(desired.Spec["rules"]["alert"], AlertFlags),
            .. RenderWebConfigAndAdditionalArgs(desired.Spec),
        ];
    }

    /// <summary>Returns the manifest lines that render a live flag.</summary>
    public static IEnumerable<ManifestLine> ListFlagLines(string name, IReadOnlyDictionary<string, string> flags)
    {
        (string Field, string Flag)[] retention =
        [
            ("retention", "storage.tsdb.retention.time"),
            ("retentionSize", "storage.tsdb.retention.size"),
        ];
        (string Field, string Flag)[] others =
        [
            ("logLevel", "log.level"),
            ("logFormat", "log.format"),
            ("web.maxConnections", "web.max-connections"),
            .. QueryFlags.Select(setting => ($"query.{setting.Field}", setting.Flag)),
            .. AlertFlags.Select(setting => ($"rules.alert.{setting.Field}", setting.Flag)),
        ];

        // A retention size alone would turn off the default retention time.
        var settings = retention.Any(setting => setting.Flag == name)
            ? retention.Where(setting => flags.ContainsKey(setting.Flag))
            : others.Where(setting => setting.Flag == name);
        return settings.Select(setting => ManifestLine.FromScalar($"spec.{setting.Field}", flags[setting.Flag]));
    }

    private static IEnumerable<string> RenderReceiverFlags(SpecNode spec, PrometheusVersion version)
    {
        if (spec["enableRemoteWriteReceiver"].Boolean == true)
        {
            yield return "--web.enable-remote-write-receiver";
            if (version.IsAtLeastRelease(2, 54))
            {
                // Prometheus expects protobuf message names, one per flag
                // (https://prometheus.io/docs/prometheus/latest/command-line/prometheus/).
                foreach (var messageVersion in spec["remoteWriteReceiverMessageVersions"].Texts.Distinct())
                {
                    var messageType = messageVersion == "V2.0" ? "io.prometheus.write.v2.Request" : "prometheus.WriteRequest";
                    yield return $"--web.remote-write-receiver.accepted-protobuf-messages={messageType}";
                }
            }
        }

        if (spec["enableOTLPReceiver"].Boolean == true)
        {
            yield return version.Major >= 3 ? "--web.enable-otlp-receiver" : "--enable-feature=otlp-write-receiver";
        }
    }

    private static IEnumerable<string> RenderProcessFlags(PrometheusDesired desired, PrometheusVersion version)
    {
        var spec = desired.Spec;
        var features = spec["enableFeatures"].Texts.Concat(ListRequiredFeatures(desired, version)).Distinct().ToArray();
        if (features.Length > 0)
        {
            yield return $"--enable-feature={string.Join(',', features)}";
        }

        if (spec["externalUrl"].NonEmptyText is { } url)
        {
            yield return $"--web.external-url={url}";
        }

        yield return $"--web.route-prefix=/{desired.RoutePrefix}";
        if (spec["logLevel"].NonEmptyText is { } level && level != "info")
        {
            yield return $"--log.level={level}";
        }

        if (spec["logFormat"].NonEmptyText is { } format && format != "logfmt")
        {
            yield return $"--log.format={format}";
        }

        if (desired.ListensLocally)
        {
            yield return $"{ServingContainer.ListenFlag}{PrometheusServer.Local.Address}";
        }

        if (desired.IsAgent && version.Major >= 3)
        {
            yield return "--agent";
        }
    }

    /// <summary>
    /// Since 3.11, the configuration overrides these flags. They still apply while the replicas share their files with an older release,
    /// which rejects a retention in the configuration.
    /// </summary>
    public static IEnumerable<string> RenderRetentionFlags(PrometheusDesired desired) =>
        desired.IsAgent ? [] : Retention.FromSpec(desired.Spec, PrometheusRendering.GetVersion(desired)).ToArguments();

    private static IEnumerable<string> RenderStorageAndAdminFlags(PrometheusDesired desired, PrometheusVersion version, string dataFolder)
    {
        var spec = desired.Spec;
        var storageFlagPrefix = desired.IsAgent ? "storage.agent" : "storage.tsdb";
        yield return $"--{storageFlagPrefix}.path={dataFolder}";
        foreach (var flag in RenderCompactionFlags(spec, version, dataFolder))
        {
            yield return flag;
        }

        if (spec["enableAdminAPI"].Boolean == true)
        {
            yield return "--web.enable-admin-api";
        }

        if (spec["walCompression"].Boolean is { } isWalCompressed)
        {
            yield return isWalCompressed ? $"--{storageFlagPrefix}.wal-compression" : $"--no-{storageFlagPrefix}.wal-compression";
        }
    }

    private static IEnumerable<string> RenderWebConfigAndAdditionalArgs(SpecNode spec)
    {
        if (PrometheusServer.RenderWebConfig(spec) is { } webConfig)
        {
            yield return $"--web.config.file={webConfig.Path}";
        }

        foreach (var argument in spec["additionalArgs"].Items)
        {
            var flag = $"--{argument["name"].Text}";
            yield return argument["value"].NonEmptyText is { } value ? $"{flag}={value}" : flag;
        }
    }

    private static IEnumerable<string> ListRequiredFeatures(PrometheusDesired desired, PrometheusVersion version)
    {
        var spec = desired.Spec;
        var usesRemoteWriteV2 = spec["remoteWrite"].Items.Any(target => target["messageVersion"].Text == "V2.0");
        if (usesRemoteWriteV2 && version.IsAtLeastRelease(2, 54) && !version.IsAtLeastRelease(3, 3))
        {
            yield return "metadata-wal-records";
        }

        if (spec["tsdb"]["chunkEncoding"]["floats"].Text == "Xor2" && version.IsAtLeastRelease(3, 13))
        {
            yield return "xor2-encoding";
        }

        if (version.Major < 3)
        {
            yield return ShardConfiguration.ExpandFeature;
            if (desired.IsAgent)
            {
                yield return "agent";
            }
        }
    }

    private static IEnumerable<string> RenderCompactionFlags(SpecNode spec, PrometheusVersion version, string dataFolder)
    {
        var compaction = ThanosBlocks.GetCompaction(spec);
        if (compaction == Compaction.Never)
        {
            // Tools that upload blocks require compaction to be disabled. Setting the minimum and maximum block durations to the same value
            // disables compaction.
            var blockSize = spec["thanos"]["blockSize"].NonEmptyText ?? "2h";
            yield return $"--storage.tsdb.max-block-duration={blockSize}";
            yield return $"--storage.tsdb.min-block-duration={blockSize}";
        }
        else if (compaction == Compaction.AfterUpload)
        {
            yield return $"--storage.tsdb.delay-compact-file.path={dataFolder}/{ThanosBlocks.UploadsFile}";
        }

        var uploadsOutOfOrderSamples = ThanosBlocks.AreUploaded(spec) && spec["tsdb"]["outOfOrderTimeWindow"].Exists;
        // Disable overlapping compaction. Otherwise, blocks with out-of-order samples would be compacted before they are uploaded.
        if (uploadsOutOfOrderSamples && version.IsAtLeastRelease(2, 55))
        {
            yield return "--no-storage.tsdb.allow-overlapping-compaction";
        }
    }

    /// <summary>
    /// Returns true if a field is set to 0 to request no limit. The flag is omitted in that case, because a flag value of 0 would make
    /// Prometheus reject every query.
    /// </summary>
    private static bool IsNoLimit(string field, string value) => field == "maxSamples" && value == "0";

    private static IEnumerable<string> RenderFlags(SpecNode section, (string Field, string Flag)[] flags)
    {
        foreach (var (field, flag) in flags)
        {
            var value = section[field].ScalarText ?? "";
            if (value.Length > 0 && !IsNoLimit(field, value))
            {
                yield return $"--{flag}={value}";
            }
        }
    }
}
