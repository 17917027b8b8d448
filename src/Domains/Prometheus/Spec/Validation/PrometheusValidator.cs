using GitOpsOperator.Monitoring.Rendering.Containers;
using GitOpsOperator.Monitoring.Spec.Pods;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec.Validation;

/// <summary>Checks a Prometheus or PrometheusAgent manifest for errors that schema validation cannot detect.</summary>
internal static partial class PrometheusValidator
{
    /// <summary>
    /// The first Prometheus release whose builds may lack the cipher suites that have no forward secrecy. Go 1.22 removed those suites from
    /// its defaults.
    /// </summary>
    private static readonly PrometheusVersion FirstWithForwardSecrecyOnly = PrometheusVersion.Parse("2.50.0");

    private static readonly PrometheusVersion FirstWithPercentage = PrometheusVersion.Parse("3.11.0");

    public static void Check(Metadata? metadata, Fields spec, SpecNode parsedSpec, bool isAgent)
    {
        CheckVersionsAndLabelNames(spec, parsedSpec);
        AdditionalArgsValidator.Check(spec, parsedSpec, isAgent);
        LimitFlagValidator.Check(spec);
        FlagFieldValidator.Check(spec, parsedSpec);
        ServerTlsValidator.CheckWeb(spec, CreateTlsProgram(parsedSpec["version"].Text));
        if (ZoneShards.FindError(parsedSpec) is { } error)
        {
            spec.AddError("shardingStrategy", error, ManifestRules.FieldValue);
        }

        string[] containerNames = [.. ListContainerNames(parsedSpec)];
        new PodValidator(containerNames, [], PrometheusValidationRules.UnsupportedField).Check(spec, parsedSpec);
        LogFiles.Check(spec, parsedSpec);
        CheckTimeoutAgainstDefaultInterval(spec, parsedSpec);
        CheckRetentionPercentage(spec, parsedSpec);
        CheckThanosSecrets(spec, parsedSpec["thanos"]);
        if (metadata is not null)
        {
            ShardNames.WarnIfLastShardNameIsInvalid(spec, parsedSpec, metadata.Key);
            PrometheusVariables.CheckServer(spec, parsedSpec, metadata.Key);
        }

        if (!spec.Findings.HasErrors)
        {
            var mountValidator = new MountValidator(spec.Findings, parsedSpec, containerNames, volumeName =>
                IsReservedVolume(volumeName, parsedSpec, metadata?.Key)
            );
            mountValidator.Check(spec.Mapping);
        }

        CheckServiceAccount(spec, parsedSpec);
        PartialSupportWarnings.Check(spec, parsedSpec);
        PrometheusConflicts.CheckServer(spec, parsedSpec);
        if (isAgent)
        {
            AgentValidator.Check(spec, parsedSpec);
        }
    }

    private static void CheckRetentionPercentage(Fields spec, SpecNode parsedSpec)
    {
        const string Field = "retentionPercentage";
        var isSupported = PrometheusVersion.TryParse(parsedSpec["version"].Text, out var version) && version >= FirstWithPercentage;
        var percentage = parsedSpec[Field].Quantity;
        var isInRange = percentage is >= 0 and <= 100;
        if (parsedSpec[Field].Exists && !isInRange)
        {
            spec.AddError(Field, "invalid percentage. Specify a number from 0 to 100, without a percent sign", ManifestRules.FieldValue);
        }
        else if (percentage > 0 && !isSupported)
        {
            spec.Warn(
                Field,
                "Prometheus ignores this field before 3.11. Set spec.version to v3.11.0 or later, or use retentionSize",
                PrometheusValidationRules.UnsupportedField
            );
        }
    }

    /// <summary>The sidecar gets these Secrets as environment variables. Kubernetes rejects a reference without a name.</summary>
    private static void CheckThanosSecrets(Fields spec, SpecNode thanos)
    {
        string[] secretFields = ["objectStorageConfig", "tracingConfig"];
        foreach (var field in secretFields)
        {
            var lacksSecretName = thanos[field].Exists && thanos[field]["name"].NonEmptyText is null;
            var isReplacedByFile = thanos[$"{field}File"].NonEmptyText is not null;
            if (lacksSecretName && !isReplacedByFile)
            {
                spec.AddError("thanos", $"missing {field}.name. Set it to the name of the Secret", ManifestRules.FieldValue);
            }
        }
    }

    /// <summary>
    /// Returns true if the operator reserves the volume name. Some reserved volumes exist only if there are many rules or monitors.
    /// </summary>
    private static bool IsReservedVolume(string name, SpecNode spec, ClusterKey? cluster) =>
        name switch
        {
            "config" or "jobs" => true,
            LogFiles.Volume => LogFiles.MayNeedVolume(spec),
            "web-config" => !spec["web"].IsBlank,
            "config-out" => spec["mode"].Text == "DaemonSet",
            _ => cluster is { } key && IsDataOrRuleVolume(name, key),
        };

    private static bool IsDataOrRuleVolume(string name, ClusterKey cluster) =>
        name == $"{ShardNames.GetStatefulSetName(cluster, shard: 0)}-db" || IsRuleVolume(name, cluster);

    /// <summary>
    /// Returns true if the name belongs to the volume of a rule ConfigMap. Such a volume name includes the name of the Prometheus, unless
    /// that would make the volume name too long.
    /// </summary>
    private static bool IsRuleVolume(string name, ClusterKey cluster)
    {
        var prefix = $"{ShardNames.GetStatefulSetName(cluster, shard: 0)}-";
        var nameWithoutPrefix = name.StartsWith(prefix, StringComparison.Ordinal) ? name[prefix.Length..] : name;
        return RuleVolumeRegex().IsMatch(nameWithoutPrefix);
    }

    private static IEnumerable<string> ListContainerNames(SpecNode spec)
    {
        var runsOnEachNode = spec["mode"].Text == "DaemonSet";
        yield return "prometheus";
        if (spec["thanos"].Exists)
        {
            yield return "thanos-sidecar";
        }

        var listensLocally = spec["listenLocal"].Boolean == true;
        if (runsOnEachNode || listensLocally)
        {
            yield return "config-reloader";
        }

        if (runsOnEachNode)
        {
            yield return "init-config-reloader";
        }
    }

    private static TlsProgram CreateTlsProgram(string? version) =>
        new(
            "Prometheus",
            PrometheusValidationRules.RefusedByPrometheus,
            HasOlderCiphers: PrometheusVersion.TryParse(version, out var release) && release < FirstWithForwardSecrecyOnly
        );

    /// <summary>Warns if no ServiceAccount is set. The default ServiceAccount normally lacks permission to discover targets.</summary>
    private static void CheckServiceAccount(Fields spec, SpecNode parsedSpec)
    {
        if (parsedSpec["serviceAccountName"].NonEmptyText is null && parsedSpec["serviceMonitorSelector"].Exists)
        {
            spec.Findings.Warn(
                spec.GetLocation("serviceMonitorSelector"),
                spec.GetPath("serviceAccountName"),
                "missing ServiceAccount. The default ServiceAccount usually lacks permission to discover targets. Specify a "
                    + "ServiceAccount that can list services, endpoints and pods (see examples/prometheus)",
                PrometheusValidationRules.ServiceAccount
            );
        }
    }

    /// <summary>
    /// Checks <c>scrapeTimeout</c> against the default scrape interval. If the manifest sets an interval, <see cref="MonitorValidator"/>
    /// performs the check.
    /// </summary>
    private static void CheckTimeoutAgainstDefaultInterval(Fields spec, SpecNode parsedSpec)
    {
        var usesDefaultInterval = !spec.Has("scrapeInterval");
        if (usesDefaultInterval && PrometheusDuration.IsLonger(parsedSpec["scrapeTimeout"].Text, parsedSpec["scrapeInterval"].Text))
        {
            spec.AddError(
                "scrapeTimeout",
                $"{parsedSpec["scrapeTimeout"].Text} is longer than the default scrape interval of {parsedSpec["scrapeInterval"].Text}. "
                    + "Reduce the timeout or set a longer scrapeInterval",
                PrometheusValidationRules.RefusedByPrometheus
            );
        }
    }

    private static void CheckVersionsAndLabelNames(Fields spec, SpecNode parsedSpec)
    {
        var isSupported = PrometheusVersion.TryParse(parsedSpec["version"].Text, out var version) && version.Major is 2 or 3;
        if (!isSupported && parsedSpec["version"].NonEmptyText is { } versionText)
        {
            spec.AddError(
                "version",
                $"unsupported Prometheus version {DisplayText.Quote(versionText)}. Use a 2.x or 3.x release, such as v3.5.0",
                PrometheusValidationRules.PrometheusVersion
            );
        }

        if (version.Major == 2)
        {
            CheckLabelNamesForPrometheus2(spec, parsedSpec);
        }

        if (parsedSpec["thanos"]["version"].NonEmptyText is { } thanosVersion && !PrometheusVersion.TryParse(thanosVersion, out _))
        {
            spec.AddError(
                "thanos",
                $"invalid Thanos version {DisplayText.Quote(thanosVersion)}. Specify a version such as v0.42.4",
                ManifestRules.FieldValue
            );
        }
    }

    private static void CheckLabelNamesForPrometheus2(Fields spec, SpecNode parsedSpec)
    {
        var labelNames = parsedSpec["externalLabels"].SortedFields.Select(label => label.Key);
        foreach (var invalidName in labelNames.Where(name => !LegacyLabelRegex().IsMatch(name)))
        {
            spec.AddError(
                "externalLabels",
                $"invalid label name {DisplayText.Quote(invalidName)} for Prometheus 2. Use only letters, digits and underscores",
                PrometheusValidationRules.RefusedByPrometheus
            );
        }

        if (parsedSpec["enforcedNamespaceLabel"].NonEmptyText is { } enforcedLabel && !LegacyLabelRegex().IsMatch(enforcedLabel))
        {
            spec.Warn(
                "enforcedNamespaceLabel",
                $"{DisplayText.Quote(enforcedLabel)} is not a valid label name in Prometheus 2, so monitors and rules will "
                    + "be skipped. Use only letters, digits and underscores",
                PrometheusValidationRules.RefusedByPrometheus
            );
        }
    }

    [GeneratedRegex(@"\Arulefiles-[0-9]+\z", RegexOptions.CultureInvariant)]
    private static partial Regex RuleVolumeRegex();

    [GeneratedRegex(@"\A[a-zA-Z_][a-zA-Z0-9_]*\z", RegexOptions.CultureInvariant)]
    private static partial Regex LegacyLabelRegex();
}
