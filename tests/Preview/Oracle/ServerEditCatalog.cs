using static GitOpsOperator.Preview.Tests.Installations.ManifestEdit;
using static GitOpsOperator.Preview.Tests.Oracle.EditChoices;
using static GitOpsOperator.Preview.Tests.Oracle.ShopManifests;

namespace GitOpsOperator.Preview.Tests.Oracle;

/// <summary>Lists valid edits of the servers that reload a configuration. None of them restarts a pod.</summary>
internal static class ServerEditCatalog
{
    private const string Endpoint = "spec/alerting/alertmanagers/0";

    public static IEnumerable<ManifestEdit> List() => [.. ListSelectorEdits(), .. ListScrapeEdits(), .. ListAlertingEdits()];

    private static IEnumerable<ManifestEdit> ListSelectorEdits() =>
        [
            .. Vary(
                Prometheus,
                "spec/serviceMonitorSelector",
                "{}",
                MatchLabels("owner: payments"),
                MatchExpression("owner", "NotIn", "qa")
            ),
            .. Vary(Prometheus, "spec/podMonitorSelector", "{}", MatchLabels("release: stack")),
            .. Vary(Prometheus, "spec/probeSelector", MatchExpression("release", "In", "main, next"), MatchLabels("owner: payments")),
            .. Vary(Prometheus, "spec/ruleSelector", "{}", MatchLabels("owner: payments"), MatchExpression("release", "In", "main, next")),
            Remove(Prometheus, "spec/scrapeConfigSelector"),
            Remove(Prometheus, "spec/serviceMonitorNamespaceSelector"),
            Remove(Prometheus, "spec/ruleNamespaceSelector"),
            Set(Prometheus, "spec/scrapeConfigNamespaceSelector", "{}"),
            .. Vary(
                Alertmanager,
                "spec/alertmanagerConfigSelector",
                MatchLabels("release: stack"),
                MatchExpression("release", "In", "main")
            ),
            Remove(Alertmanager, "spec/alertmanagerConfigNamespaceSelector"),
            Set(Alertmanager, "spec/alertmanagerConfigMatcherStrategy", "{type: None}"),
        ];

    private static IEnumerable<ManifestEdit> ListScrapeEdits() =>
        [
            .. Vary(Prometheus, "spec/scrapeInterval", "500ms", "2s", "7s"),
            Set(Prometheus, "spec/evaluationInterval", "2s"),
            .. Vary(Prometheus, "spec/enforcedSampleLimit", "10", "10000"),
            .. Vary(Prometheus, "spec/enforcedTargetLimit", "2", "100"),
            .. Vary(Prometheus, "spec/enforcedLabelLimit", "6", "50"),
            .. Vary(Prometheus, "spec/enforcedLabelValueLengthLimit", "25", "500"),
            Set(Prometheus, "spec/overrideHonorLabels", "true"),
            Set(Prometheus, "spec/ignoreNamespaceSelectors", "true"),
            .. Vary(
                Prometheus,
                "spec/scrapeClasses",
                $"[{{name: lean, default: true, metricRelabelings: {Drop("__name__", "go_.*")}}}]",
                $"[{{name: lean, default: true, metricRelabelings: {Drop("__name__", ".*_(bucket|info)")}}}]",
                $"[{{name: lean, metricRelabelings: {Drop("__name__", ".*_(bucket|info)")}}}]",
                $"[{{name: zoned, default: true, relabelings: {CopyLabel("__meta_kubernetes_pod_label_zone", "zone")}}}]",
                $"[{{name: zoned, default: true, relabelings: {Drop("__meta_kubernetes_pod_label_zone", "east")}}}]"
            ),
        ];

    private static IEnumerable<ManifestEdit> ListAlertingEdits() =>
        [
            .. Vary(
                Prometheus,
                "spec/externalLabels",
                "{cluster: production, region: eu}",
                "{cluster: prod}",
                "{environment: production}",
                "{cluster: production, severity: info}",
                "{cluster: production, team: data}"
            ),
            Set(Prometheus, "spec/prometheusExternalLabelName", "source"),
            .. Vary(
                Prometheus,
                $"{Endpoint}/alertRelabelings",
                Drop("severity", "none"),
                Drop("severity", "debug"),
                Keep("severity", "critical|warning|none"),
                Drop("pod", "checkout-2"),
                DropLabel("cluster"),
                DropLabel("container|endpoint"),
                SetLabel("region", "eu"),
                "[{sourceLabels: [severity], regex: critical, targetLabel: severity, replacement: page}]"
            ),
            Set(Prometheus, $"{Endpoint}/name", "alertmanager"),
            Set(Prometheus, $"{Endpoint}/namespace", "shop"),
            Set(Prometheus, $"{Endpoint}/port", "http"),
            Set(Prometheus, $"{Endpoint}/pathPrefix", "/alertmanager"),
            Set(Prometheus, $"{Endpoint}/timeout", "20s"),
            Set(Prometheus, $"{Endpoint}/apiVersion", "v2"),
            Remove(Prometheus, $"{Endpoint}/namespace"),
            Remove(Prometheus, "spec/alerting"),
        ];
}
