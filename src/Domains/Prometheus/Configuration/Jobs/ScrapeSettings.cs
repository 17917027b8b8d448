using GitOpsOperator.Monitoring.Spec;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

internal static class ScrapeSettings
{
    /// <summary>The first Prometheus version that applies the global limits to jobs without limits of their own.</summary>
    private static readonly VersionGate GlobalLimitsGate = VersionGates.FromVersion("global limits", "2.45.0");

    private static readonly (string Field, string Enforced, VersionGate Gate)[] Limits =
    [
        ("sampleLimit", "enforcedSampleLimit", VersionGates.FromVersion("sample_limit", "0.0.0")),
        ("targetLimit", "enforcedTargetLimit", VersionGates.FromVersion("target_limit", "2.21.0")),
        ("labelLimit", "enforcedLabelLimit", VersionGates.FromVersion("label_limit", "2.27.0")),
        ("labelNameLengthLimit", "enforcedLabelNameLengthLimit", VersionGates.FromVersion("label_name_length_limit", "2.27.0")),
        ("labelValueLengthLimit", "enforcedLabelValueLengthLimit", VersionGates.FromVersion("label_value_length_limit", "2.27.0")),
        ("keepDroppedTargets", "enforcedKeepDroppedTargets", VersionGates.FromVersion("keep_dropped_targets", "2.47.0")),
    ];

    public static void AddHonorLabels(this ConfigMapping job, RenderingContext context, SpecNode honorLabels)
    {
        var isRequested = honorLabels.Boolean == true;
        var isOverridden = context.Spec["overrideHonorLabels"].Boolean == true;
        job.Add("honor_labels", isRequested && !isOverridden);
    }

    public static void AddHonorTimestamps(this ConfigMapping job, RenderingContext context, bool? honorTimestamps)
    {
        var isRequested = honorTimestamps == true;
        var isOverridden = context.Spec["overrideHonorTimestamps"].Boolean == true;
        var isConfigured = honorTimestamps is not null || isOverridden;
        if (isConfigured && context.IsSupportedOrWarn(VersionGates.HonorTimestamps))
        {
            job.Add("honor_timestamps", isRequested && !isOverridden);
        }
    }

    public static void AddScrapeProtocols(this ConfigMapping target, RenderingContext context, SpecNode protocols)
    {
        if (protocols.Count > 0 && context.IsSupportedOrWarn(VersionGates.ScrapeProtocols))
        {
            var supportedProtocols = protocols.Texts.Where(protocol =>
                protocol != "PrometheusText1.0.0" || context.IsSupportedOrWarn(VersionGates.TextProtocol1)
            );
            target.Add("scrape_protocols", ConfigSequence.FromTexts(supportedProtocols));
        }
    }

    /// <summary>Adds the limits of a job, capped at the enforced limits in the Prometheus spec.</summary>
    public static void AddLimits(this ConfigMapping job, RenderingContext context, SpecNode monitorSpec)
    {
        foreach (var (field, enforcedField, gate) in Limits)
        {
            var configuredLimit = monitorSpec[field].WholeNumber;
            var enforcedLimit = context.Spec[enforcedField].WholeNumber ?? 0;
            var jobLimit = ComputeJobLimit(configuredLimit, enforcedLimit, context.Version);
            if (jobLimit is not null && context.IsSupportedOrWarn(gate))
            {
                job.Add(gate.Name, jobLimit.Value);
            }
        }
    }

    /// <summary>Returns null if the job needs no limit of its own.</summary>
    private static long? ComputeJobLimit(long? configuredLimit, long enforcedLimit, PrometheusVersion version)
    {
        if (enforcedLimit == 0)
        {
            return configuredLimit;
        }

        if (configuredLimit is null or 0)
        {
            var inheritsGlobalLimit = GlobalLimitsGate.Supports(version);
            return inheritsGlobalLimit ? null : enforcedLimit;
        }

        return Math.Min(configuredLimit.Value, enforcedLimit);
    }

    public static void AddNativeHistograms(this ConfigMapping job, RenderingContext context, SpecNode monitorSpec)
    {
        job.Copy(context, VersionGates.Histograms.ScrapeNative, monitorSpec["scrapeNativeHistograms"]);
        job.Copy(context, VersionGates.Histograms.BucketLimit, monitorSpec["nativeHistogramBucketLimit"]);
        if (
            monitorSpec["nativeHistogramMinBucketFactor"].Quantity is { } factor
            && context.IsSupportedOrWarn(VersionGates.Histograms.MinBucketFactor)
        )
        {
            job.Add(VersionGates.Histograms.MinBucketFactor.Name, factor);
        }

        var classicGate = context.Version.Major >= 3 ? VersionGates.Histograms.AlwaysScrapeClassic : VersionGates.Histograms.ScrapeClassic;
        job.Copy(context, classicGate, monitorSpec["scrapeClassicHistograms"]);
        job.Copy(context, VersionGates.Histograms.ConvertClassic, monitorSpec["convertClassicHistogramsToNHCB"]);
    }

    public static void AddProtocols(this ConfigMapping job, RenderingContext context, SpecNode monitorSpec, SpecNode scrapeClass)
    {
        job.AddScrapeProtocols(context, monitorSpec["scrapeProtocols"]);
        var monitorFallback = monitorSpec["fallbackScrapeProtocol"];
        var fallbackProtocol = monitorFallback.Exists ? monitorFallback : scrapeClass["fallbackScrapeProtocol"];
        job.Copy(context, VersionGates.FallbackScrapeProtocol, fallbackProtocol);
    }

    public static void AddBodySizeLimit(this ConfigMapping job, RenderingContext context, SpecNode configuredLimit)
    {
        var requestedLimit = configuredLimit.NonEmptyText;
        var enforcedLimit = context.Spec["enforcedBodySizeLimit"].NonEmptyText;
        var isRequestedLimitAllowed = enforcedLimit is null || IsWithinLimit(requestedLimit, enforcedLimit);
        var limit = isRequestedLimitAllowed ? requestedLimit : enforcedLimit;
        if (limit is not null && context.IsSupportedOrWarn(VersionGates.BodySizeLimit))
        {
            job.Add("body_size_limit", limit);
        }
    }

    public static void AddMetricRelabeling(
        this ConfigMapping job,
        RenderingContext context,
        MonitorObject monitor,
        MonitorKind kind,
        SpecNode rules,
        SpecNode scrapeClass
    )
    {
        var relabelings = Relabeling.FromManifest(scrapeClass["metricRelabelings"]);
        relabelings.AddRange(Relabeling.AppendEnforcedNamespaceRule(context, monitor, kind, Relabeling.FromManifest(rules)));
        if (relabelings.Count > 0)
        {
            job.Add("metric_relabel_configs", relabelings);
        }
    }

    public static void AddNameSchemes(this ConfigMapping target, RenderingContext context, SpecNode settings)
    {
        if (settings["nameValidationScheme"].Text is { } validationScheme && context.IsSupportedOrWarn(VersionGates.NameValidationScheme))
        {
            target.Add(VersionGates.NameValidationScheme.Name, CopiedFields.ToLower(validationScheme));
        }

        var escapingScheme = settings["nameEscapingScheme"].Text switch
        {
            "AllowUTF8" => "allow-utf-8",
            "Underscores" => "underscores",
            "Dots" => "dots",
            "Values" => "values",
            _ => null,
        };
        if (escapingScheme is not null && context.IsSupportedOrWarn(VersionGates.NameEscapingScheme))
        {
            target.Add(VersionGates.NameEscapingScheme.Name, escapingScheme);
        }
    }

    /// <summary>Adds the global limits, which apply to every job without limits of its own.</summary>
    public static void AddGlobalLimits(this ConfigMapping global, RenderingContext context)
    {
        var configuredBodySize = context.Spec["bodySizeLimit"];
        var bodySizeLimit = configuredBodySize.Exists ? configuredBodySize : context.Spec["enforcedBodySizeLimit"];
        global.Copy(context, VersionGates.Global.BodySizeLimit, bodySizeLimit);
        foreach (var (field, enforcedField, gate) in Limits)
        {
            var configuredLimit = context.Spec[field].WholeNumber ?? 0;
            var enforcedLimit = context.Spec[enforcedField].WholeNumber ?? 0;
            var areBothSet = configuredLimit > 0 && enforcedLimit > 0;
            var limit = areBothSet ? Math.Min(configuredLimit, enforcedLimit) : Math.Max(configuredLimit, enforcedLimit);
            var globalGate = gate.Since > GlobalLimitsGate.Since ? gate : gate with { Since = GlobalLimitsGate.Since };
            if (limit > 0 && context.IsSupportedOrWarn(globalGate))
            {
                global.Add(gate.Name, limit);
            }
        }
    }

    /// <summary>
    /// Returns true if a job's body size limit does not exceed the enforced limit. A limit that is 0 or invalid is treated as unlimited.
    /// </summary>
    private static bool IsWithinLimit(string? configuredLimit, string enforcedLimit)
    {
        var isJobLimited = PrometheusSize.TryParse(configuredLimit, out var bytes) && bytes > 0;
        var exceedsEnforced = PrometheusSize.TryParse(enforcedLimit, out var maxBytes) && maxBytes != 0 && bytes > maxBytes;
        return isJobLimited && !exceedsEnforced;
    }
}
