using GitOpsOperator.Domains.Prometheus.Preview;
using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using GitOpsOperator.Domains.Prometheus.Rendering;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>
/// Warns about settings that behave differently in the desired version than in the running version. The sources are
/// https://prometheus.io/docs/prometheus/latest/migration/ and the Prometheus changelog. This class has no side effects.
/// </summary>
internal static class UpgradeAdvice
{
    private static readonly ImmutableHashSet<string> RemovedFeatures =
    [
        "agent",
        "auto-gomaxprocs",
        "auto-gomemlimit",
        "expand-external-labels",
        "new-service-discovery-manager",
        "no-default-scrape-port",
        "otlp-write-receiver",
        "promql-at-modifier",
        "promql-negative-offset",
        "remote-write-receiver",
        "utf8-names",
    ];

    /// <summary>
    /// The first version that enables native histograms through the configuration file. From this version on, the feature flag for native
    /// histograms has no effect.
    /// </summary>
    private static readonly PrometheusVersion NativeHistogramsSince = PrometheusVersion.Parse("3.9.0");

    public static ImmutableArray<string> ListWarnings(PrometheusDesired desired, PrometheusLive live)
    {
        if (UpgradeImpact.FindOldestVersion(live) is not { } oldestVersion)
        {
            return [];
        }

        var targetVersion = PrometheusRendering.GetVersion(desired);
        ImmutableArray<string> histogramWarnings =
        [
            .. ListNativeHistogramWarnings(desired.Manifest.Prometheus, oldestVersion, targetVersion),
        ];
        if (!UpgradeImpact.IsPending(desired.Spec, live))
        {
            return histogramWarnings;
        }

        var rules = live.Rendered.Files is { } files ? new RuleSetReader(desired.Manifest, desired.Spec).Read(files) : AlertRuleSet.Empty;
        var rollbackWarnings = desired.IsAgent ? [] : ListRollbackWarnings(oldestVersion);
        return
        [
            .. rollbackWarnings,
            .. ListSpecWarnings(desired.Manifest.Prometheus),
            .. new UpgradeImpact(rules, desired.Spec).ListRecordingWarnings(),
            .. ListContentTypeWarnings(desired),
            .. histogramWarnings,
        ];
    }

    private static IEnumerable<string> ListNativeHistogramWarnings(
        MonitoringManifest prometheus,
        PrometheusVersion runningVersion,
        PrometheusVersion targetVersion
    )
    {
        var losesFeatureFlag = runningVersion < NativeHistogramsSince && targetVersion >= NativeHistogramsSince;
        if (
            losesFeatureFlag
            && prometheus.Spec["enableFeatures"].Texts.Contains("native-histograms")
            && prometheus.Spec["scrapeNativeHistograms"].Boolean != true
        )
        {
            yield return FormatWarning(
                prometheus,
                "spec.enableFeatures",
                $"native-histograms has no effect in Prometheus {NativeHistogramsSince} and later. "
                    + "Set scrapeNativeHistograms: true to keep scraping native histograms"
            );
        }
    }

    private static IEnumerable<string> ListRollbackWarnings(PrometheusVersion runningVersion)
    {
        if (runningVersion.Minor < 55)
        {
            yield return $"upgrade from {runningVersion} to 2.55 first and verify that it works. You can roll back from Prometheus 3 "
                + "only to 2.55, because earlier releases cannot read the new data format";
        }
    }

    private static IEnumerable<string> ListSpecWarnings(MonitoringManifest prometheus)
    {
        var spec = prometheus.Spec;
        foreach (var feature in spec["enableFeatures"].Texts.Where(RemovedFeatures.Contains))
        {
            yield return FormatWarning(
                prometheus,
                "spec.enableFeatures",
                $"the {feature} feature flag was removed in Prometheus 3. The feature is now always enabled or has its own field"
            );
        }

        foreach (var (index, _) in spec["remoteWrite"].Items.Index().Where(remoteWrite => !remoteWrite.Item["enableHTTP2"].Exists))
        {
            yield return FormatWarning(prometheus, $"spec.remoteWrite[{index}]", "Prometheus 3 uses HTTP/2 only if enableHTTP2 is true");
        }

        if (!spec["nameValidationScheme"].Exists)
        {
            yield return FormatWarning(
                prometheus,
                "spec.nameValidationScheme",
                "Prometheus 3 accepts any UTF-8 characters in metric and label names. To keep the Prometheus 2 behavior, set this to Legacy"
            );
        }
    }

    private static IEnumerable<string> ListContentTypeWarnings(PrometheusDesired desired)
    {
        var scrapeClasses = desired.Spec["scrapeClasses"].Items;
        if (!scrapeClasses.Any(scrapeClass => scrapeClass["default"].Boolean == true && scrapeClass["fallbackScrapeProtocol"].Exists))
        {
            yield return "Prometheus 3 fails to scrape targets that do not return a valid Content-Type header. For such targets, set "
                + "fallbackScrapeProtocol in the monitor or in a default scrape class";
        }
    }

    private static string FormatWarning(MonitoringManifest manifest, string field, string message) =>
        $"{manifest.Location.Path}:{manifest.Location.Line}: {manifest.Kind} {manifest.Key.Name} {field}: {message}";
}
