using GitOpsOperator.Domains.Alertmanager.Live.Access;
using GitOpsOperator.Drift.Comparison.Adoption;
using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.Monitoring.Rendering.Containers;

namespace GitOpsOperator.Domains.Alertmanager.Rendering;

/// <summary>The command line of Alertmanager, in prometheus-operator's order (pkg/alertmanager/statefulset.go).</summary>
internal static class AlertmanagerArguments
{
    /// <summary>The spec fields that map directly to a flag.</summary>
    private static readonly (string Field, string Flag)[] GossipFlags =
    [
        ("clusterAdvertiseAddress", "cluster.advertise-address"),
        ("clusterGossipInterval", "cluster.gossip-interval"),
        ("clusterPushpullInterval", "cluster.pushpull-interval"),
        ("clusterPeerTimeout", "cluster.peer-timeout"),
    ];

    public static IEnumerable<string> Render(AlertmanagerDesired desired) =>
        RenderServingFlags(desired)
            .Concat(RenderTuningFlags(desired.Spec, desired.Version))
            .Concat(RenderGossipFlags(desired))
            .Concat(RenderFileAndAdditionalFlags(desired.Spec, desired.Version));

    /// <summary>Returns the manifest lines that render a live flag.</summary>
    public static IEnumerable<ManifestLine> ListFlagLines(string name, IReadOnlyDictionary<string, string> flags)
    {
        (string Field, string Flag)[] settings =
        [
            ("retention", "data.retention"),
            ("logLevel", "log.level"),
            ("logFormat", "log.format"),
            ("web.getConcurrency", "web.get-concurrency"),
            ("limits.maxSilences", "silences.max-silences"),
            .. GossipFlags,
        ];
        return settings
            .Where(setting => setting.Flag == name)
            .Select(setting => ManifestLine.FromScalar($"spec.{setting.Field}", flags[name]));
    }

    private static IEnumerable<string> RenderServingFlags(AlertmanagerDesired desired)
    {
        var spec = desired.Spec;
        var version = desired.Version;
        yield return $"--config.file={ConfigurationFiles.Folder}/{ConfigurationFiles.ConfigurationKey}";
        yield return $"--storage.path={AlertmanagerNames.DataFolder}";
        yield return $"--data.retention={ReadUnlessRejectedZero(desired, "retention") ?? "120h"}";

        // Unlike prometheus-operator, keep gossip enabled for a single replica. A second replica can then copy the silences before the
        // first replica restarts.
        yield return $"--cluster.listen-address=[$(POD_IP)]:{AlertmanagerNames.ClusterPort}";
        var webAddress = desired.ListensLocally ? AlertmanagerServer.Local.Address : $":{AlertmanagerNames.WebPort}";
        yield return ServingContainer.ListenFlag + webAddress;
        if (spec["externalUrl"].NonEmptyText is { } url)
        {
            yield return $"--web.external-url={url}";
        }

        if (version.Minor >= 27 && spec["enableFeatures"].Count > 0)
        {
            yield return $"--enable-feature={string.Join(',', spec["enableFeatures"].Texts)}";
        }

        yield return $"--web.route-prefix=/{desired.RoutePrefix}";
        if (spec["web"]["getConcurrency"].WholeNumber is { } concurrency)
        {
            yield return string.Create(CultureInfo.InvariantCulture, $"--web.get-concurrency={concurrency}");
        }

        if (spec["web"]["timeout"].WholeNumber is { } timeout)
        {
            // The field is in seconds, but the flag takes a duration. A duration of 0 needs no unit.
            var unit = timeout == 0 ? "" : "s";
            yield return string.Create(CultureInfo.InvariantCulture, $"--web.timeout={timeout}{unit}");
        }
    }

    private static IEnumerable<string> RenderTuningFlags(SpecNode spec, AlertmanagerVersion version)
    {
        if (version.Minor >= 28 && spec["limits"]["maxSilences"].WholeNumber is { } silences)
        {
            yield return string.Create(CultureInfo.InvariantCulture, $"--silences.max-silences={silences}");
        }

        // prometheus-operator uses a different flag name for this setting, but no Alertmanager release accepts prometheus-operator's name.
        if (version.Minor >= 28 && spec["limits"]["maxPerSilenceBytes"].NonEmptyText is { } size)
        {
            var bytes = PrometheusSize.ParseValidated(size);
            yield return string.Create(CultureInfo.InvariantCulture, $"--silences.max-silence-size-bytes={bytes}");
        }

        var overridesDelay = spec["additionalArgs"].Items.Any(argument => argument["name"].Text == "dispatch.start-delay");
        if (version.Minor >= 30 && spec["minReadySeconds"].WholeNumber is { } seconds && !overridesDelay)
        {
            yield return string.Create(CultureInfo.InvariantCulture, $"--dispatch.start-delay={seconds}s");
        }

        if (spec["logLevel"].NonEmptyText is { } level && level != "info")
        {
            yield return $"--log.level={level}";
        }

        if (spec["logFormat"].NonEmptyText is { } format && format != "logfmt")
        {
            yield return $"--log.format={format}";
        }
    }

    private static IEnumerable<string> RenderGossipFlags(AlertmanagerDesired desired)
    {
        var spec = desired.Spec;
        foreach (var (field, flag) in GossipFlags)
        {
            if (ReadUnlessRejectedZero(desired, field) is { } value)
            {
                yield return $"--{flag}={value}";
            }
        }

        if (desired.Version.Minor >= 26)
        {
            // Pod IP addresses are reused. Without the cluster label, a replica of another Alertmanager could be mistaken for a peer.
            var clusterLabel = spec["clusterLabel"].Text ?? $"{desired.Cluster.Namespace}/{desired.Cluster.Name}";
            yield return $"--cluster.label={clusterLabel}";
        }

        var names = desired.Names;
        var ownPeers = Enumerable
            .Range(0, desired.Replicas)
            .Select(ordinal => $"{names.GetPodName(ordinal)}.{ServerObjects.GetServiceName(desired)}:{AlertmanagerNames.ClusterPort}");
        foreach (var peer in ownPeers.Concat(spec["additionalPeers"].Texts))
        {
            yield return $"--cluster.peer={peer}";
        }

        // By default, Alertmanager tries to reconnect to a lost peer for six hours
        // (https://github.com/prometheus/alertmanager/issues/1820).
        yield return "--cluster.reconnect-timeout=5m";
    }

    private static IEnumerable<string> RenderFileAndAdditionalFlags(SpecNode spec, AlertmanagerVersion version)
    {
        if (AlertmanagerServer.RenderWebConfig(spec) is { } webConfigFile)
        {
            yield return $"--web.config.file={webConfigFile.Path}";
        }

        if (ClusterTls.Render(spec, version) is { } clusterTlsFile)
        {
            yield return ClusterTls.Flag + clusterTlsFile.Path;
        }

        foreach (var argument in spec["additionalArgs"].Items)
        {
            var flag = $"--{argument["name"].Text}";
            yield return argument["value"].NonEmptyText is { } value ? $"{flag}={value}" : flag;
        }
    }

    private static string? ReadUnlessRejectedZero(AlertmanagerDesired desired, string field) =>
        desired.Spec[field].NonEmptyText is { } value && !FlagFieldValidator.IsRejectedZeroDuration(desired.Version, value) ? value : null;
}
