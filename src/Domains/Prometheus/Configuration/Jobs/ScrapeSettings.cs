using GitOpsOperator.Monitoring.Spec;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

internal static class ScrapeSettings
{
    /// <summary>The first Prometheus version that applies the global limits to jobs without limits of their own.</summary>
    private static readonly VersionGate GlobalLimits = VersionGates.FromVersion("global limits", "2.45.0");

    private static readonly (string Field, string Enforced, VersionGate Gate)[] Limits =
    [
        ("sampleLimit", "enforcedSampleLimit", VersionGates.FromVersion("sample_limit", "0.0.0")),
        ("targetLimit", "enforcedTargetLimit", VersionGates.FromVersion("target_limit", "2.21.0")),
        ("labelLimit", "enforcedLabelLimit", VersionGates.FromVersion("label_limit", "2.27.0")),
        ("labelNameLengthLimit", "enforcedLabelNameLengthLimit", VersionGates.FromVersion("label_name_length_limit", "2.27.0")),
        ("labelValueLengthLimit", "enforcedLabelValueLengthLimit", VersionGates.FromVersion("label_value_length_limit", "2.27.0")),
        ("keepDroppedTargets", "enforcedKeepDroppedTargets", VersionGates.FromVersion("keep_dropped_targets", "2.47.0")),
    ];

    public static void AddHonorLabels(this ConfigMapping job, RenderingContext context, SpecNode honorLabels) =>
        job.Add("honor_labels", honorLabels.Boolean == true && context.Spec["overrideHonorLabels"].Boolean != true);

    public static void AddHonorTimestamps(this ConfigMapping job, RenderingContext context, bool? honorTimestamps)
    {
        var overridden = context.Spec["overrideHonorTimestamps"].Boolean == true;
        var isSet = honorTimestamps is not null || overridden;
        if (isSet && context.CheckSupport(VersionGates.HonorTimestamps))
        {
            job.Add("honor_timestamps", honorTimestamps == true && !overridden);
        }
    }

    public static void AddScrapeProtocols(this ConfigMapping target, RenderingContext context, SpecNode protocols)
    {
        if (protocols.Count > 0 && context.CheckSupport(VersionGates.ScrapeProtocols))
        {
            var supportedNames = protocols.Texts.Where(protocol =>
                protocol != "PrometheusText1.0.0" || context.CheckSupport(VersionGates.TextProtocol1)
            );
            target.Add("scrape_protocols", ConfigSequence.FromTexts(supportedNames));
        }
    }

    /// <summary>Adds the limits of a job, capped at the enforced limits in the Prometheus spec.</summary>
    public static void AddLimits(this ConfigMapping job, RenderingContext context, SpecNode monitor)
    {
        foreach (var (field, enforcedField, gate) in Limits)
        {
            var configuredLimit = monitor[field].WholeNumber;
            var enforced = context.Spec[enforcedField].WholeNumber ?? 0;
            var limit = (Configured: configuredLimit ?? 0, Enforced: enforced) switch
            {
                { Enforced: 0 } => configuredLimit,
                { Configured: 0 } => GlobalLimits.Supports(context.Version) ? null : enforced,
                { Configured: var desired } => Math.Min(desired, enforced),
            };
            if (limit is { } value && context.CheckSupport(gate))
            {
                job.Add(gate.Name, value);
            }
        }
    }

    public static void AddNativeHistograms(this ConfigMapping job, RenderingContext context, SpecNode monitor)
    {
        job.Copy(context, VersionGates.Histograms.ScrapeNative, monitor["scrapeNativeHistograms"]);
        job.Copy(context, VersionGates.Histograms.BucketLimit, monitor["nativeHistogramBucketLimit"]);
        if (
            monitor["nativeHistogramMinBucketFactor"].Quantity is { } factor
            && context.CheckSupport(VersionGates.Histograms.MinBucketFactor)
        )
        {
            job.Add(VersionGates.Histograms.MinBucketFactor.Name, factor);
        }

        var classicGate = context.Version.Major >= 3 ? VersionGates.Histograms.AlwaysScrapeClassic : VersionGates.Histograms.ScrapeClassic;
        job.Copy(context, classicGate, monitor["scrapeClassicHistograms"]);
        job.Copy(context, VersionGates.Histograms.ConvertClassic, monitor["convertClassicHistogramsToNHCB"]);
    }

    public static void AddProtocols(this ConfigMapping job, RenderingContext context, SpecNode monitor, SpecNode scrapeClass)
    {
        job.AddScrapeProtocols(context, monitor["scrapeProtocols"]);
        var fallback = monitor["fallbackScrapeProtocol"];
        job.Copy(context, VersionGates.FallbackScrapeProtocol, fallback.Exists ? fallback : scrapeClass["fallbackScrapeProtocol"]);
    }

    public static void AddBodySizeLimit(this ConfigMapping job, RenderingContext context, SpecNode configuredLimit)
    {
        var limit = configuredLimit.NonEmptyText;
        var enforced = context.Spec["enforcedBodySizeLimit"].NonEmptyText;
        if (enforced is not null && !IsWithinLimit(limit, enforced))
        {
            limit = enforced;
        }

        if (limit is not null && context.CheckSupport(VersionGates.BodySizeLimit))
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
        relabelings.AddRange(Relabeling.WithEnforcedNamespace(context, monitor, kind, Relabeling.FromManifest(rules)));
        if (relabelings.Count > 0)
        {
            job.Add("metric_relabel_configs", relabelings);
        }
    }

    public static void AddNameSchemes(this ConfigMapping target, RenderingContext context, SpecNode owner)
    {
        if (owner["nameValidationScheme"].Text is { } validation && context.CheckSupport(VersionGates.NameValidationScheme))
        {
            target.Add(VersionGates.NameValidationScheme.Name, CopiedFields.ToLower(validation));
        }

        var escaping = owner["nameEscapingScheme"].Text switch
        {
            "AllowUTF8" => "allow-utf-8",
            "Underscores" => "underscores",
            "Dots" => "dots",
            "Values" => "values",
            _ => null,
        };
        if (escaping is not null && context.CheckSupport(VersionGates.NameEscapingScheme))
        {
            target.Add(VersionGates.NameEscapingScheme.Name, escaping);
        }
    }

    /// <summary>Adds the global limits, which apply to every job without limits of its own.</summary>
    public static void AddGlobalLimits(this ConfigMapping global, RenderingContext context)
    {
        var size = context.Spec["bodySizeLimit"];
        global.Copy(context, VersionGates.Global.BodySizeLimit, size.Exists ? size : context.Spec["enforcedBodySizeLimit"]);
        foreach (var (field, enforcedField, gate) in Limits)
        {
            var configuredLimit = context.Spec[field].WholeNumber ?? 0;
            var enforced = context.Spec[enforcedField].WholeNumber ?? 0;
            var areBothSet = configuredLimit > 0 && enforced > 0;
            var limit = areBothSet ? Math.Min(configuredLimit, enforced) : Math.Max(configuredLimit, enforced);
            var globalGate = gate.Since > GlobalLimits.Since ? gate : gate with { Since = GlobalLimits.Since };
            if (limit > 0 && context.CheckSupport(globalGate))
            {
                global.Add(gate.Name, limit);
            }
        }
    }

    /// <summary>
    /// Returns true if a job's body size limit does not exceed the enforced limit. A limit that is 0 or invalid is treated as unlimited.
    /// </summary>
    private static bool IsWithinLimit(string? configuredLimit, string enforced)
    {
        var isJobLimited = PrometheusSize.TryParse(configuredLimit, out var bytes) && bytes > 0;
        var exceedsEnforced = PrometheusSize.TryParse(enforced, out var maxBytes) && maxBytes != 0 && bytes > maxBytes;
        return isJobLimited && !exceedsEnforced;
    }
}
