using static GitOpsOperator.Preview.Tests.Installations.ManifestEdit;
using static GitOpsOperator.Preview.Tests.Oracle.EditChoices;
using static GitOpsOperator.Preview.Tests.Oracle.ShopManifests;

namespace GitOpsOperator.Preview.Tests.Oracle;

/// <summary>
/// Lists valid edits of the monitors. The intervals stay clear of half the shortest range, at which an alert would come and go.
/// </summary>
internal static class MonitorEditCatalog
{
    private const string Endpoint = "spec/endpoints/0";
    private const string PodEndpoint = "spec/podMetricsEndpoints/0";
    private const string Name = "__name__";

    public static IEnumerable<ManifestEdit> List() =>
        [
            .. new[] { CheckoutMonitor, LedgerMonitor, QueueMonitor, DatabaseMonitor, StorefrontProbe }.SelectMany(ListCommonEdits),
            .. ListCheckoutTargetEdits(),
            .. ListCheckoutSeriesEdits(),
            .. ListLedgerEdits(),
            .. ListQueueEdits(),
            .. ListDatabaseEdits(),
            .. ListProbeEdits(),
        ];

    private static IEnumerable<ManifestEdit> ListCommonEdits(string monitor) =>
        [
            .. VaryLabels(monitor),
            .. Vary(monitor, "spec/sampleLimit", "2", "5000"),
            .. Vary(monitor, "spec/targetLimit", "1", "20"),
            .. Vary(monitor, "spec/labelLimit", "3", "40"),
            Delete(monitor),
        ];

    private static IEnumerable<ManifestEdit> ListCheckoutTargetEdits() =>
        [
            .. Vary(
                CheckoutMonitor,
                "spec/selector",
                MatchLabels("app: check-out"),
                MatchLabels("app: checkout, tier: frontend"),
                MatchLabels("app: checkout, tier: backend"),
                MatchExpression("app", "In", "checkout, cart"),
                MatchLabels("unit: payments")
            ),
            .. Vary(CheckoutMonitor, "spec/namespaceSelector", "{any: true}", "{matchNames: [shop]}", "{matchNames: [staging]}"),
            .. Vary(CheckoutMonitor, "spec/jobLabel", "app", "tier", "missing"),
            .. Vary(CheckoutMonitor, "spec/targetLabels", "[tier]", "[unit, app]"),
            Set(CheckoutMonitor, "spec/podTargetLabels", "[track]"),
            .. Vary(CheckoutMonitor, $"{Endpoint}/port", "admin", "http"),
            .. Vary(CheckoutMonitor, $"{Endpoint}/path", "/metrics", "/actuator/prometheus"),
            .. Vary(CheckoutMonitor, $"{Endpoint}/interval", "500ms", "2s", "7s"),
            Set(CheckoutMonitor, $"{Endpoint}/honorLabels", "true"),
            Set(CheckoutMonitor, "spec/endpoints/-", "{port: admin}"),
            Set(CheckoutMonitor, "spec/endpoints/0", "{port: admin}"),
            .. Vary(
                CheckoutMonitor,
                $"{Endpoint}/relabelings",
                Drop("__meta_kubernetes_pod_label_track", "canary"),
                Drop("__meta_kubernetes_pod_label_track", "preview"),
                Keep("__meta_kubernetes_pod_label_track", "stable|canary"),
                Keep("__meta_kubernetes_pod_label_trak", "stable|canary"),
                CopyLabel("__meta_kubernetes_pod_name", "instance"),
                CopyLabel("__meta_kubernetes_pod_node_name", "node"),
                SetLabel("job", "shop-checkout"),
                SetLabel("namespace", "payments"),
                SetLabel("cluster", "eu"),
                DropLabel("endpoint|container"),
                "[{action: labelmap, regex: '__meta_kubernetes_pod_label_(.+)'}]"
            ),
        ];

    private static IEnumerable<ManifestEdit> ListCheckoutSeriesEdits() =>
        [
            .. Vary(CheckoutMonitor, "spec/labelValueLengthLimit", "12", "200"),
            .. Vary(CheckoutMonitor, "spec/labelNameLengthLimit", "5", "100"),
            .. Vary(
                CheckoutMonitor,
                $"{Endpoint}/metricRelabelings",
                Drop(Name, "checkout_(debug|request).*"),
                Drop(Name, "checkout_debug.*"),
                Drop(Name, "go_.*|process_.*"),
                Drop(Name, ".*_bucket"),
                Drop(Name, ".*_(sum|count)"),
                Drop(Name, "checkout_requests"),
                Keep(Name, "checkout_.*"),
                Keep(Name, "checkout_requests_total"),
                Drop("code", "5.."),
                Drop("code", "404"),
                Drop("le", "[+]Inf"),
                Drop("pod", "checkout-1"),
                Drop("__name__, method", "checkout_requests_total;POST"),
                Drop("__name__, method", "checkout_requests_total;OPTIONS"),
                DropLabel("method"),
                DropLabel("code"),
                DropLabel("le"),
                SetLabel("region", "eu"),
                "[{sourceLabels: [__name__], regex: 'checkout_(.*)', targetLabel: __name__, replacement: 'shop_$1'}]",
                "[{sourceLabels: [code], regex: '(.)..', targetLabel: code, replacement: '${1}xx'}]",
                "[{action: lowercase, sourceLabels: [method], targetLabel: method}]"
            ),
        ];

    private static IEnumerable<ManifestEdit> ListLedgerEdits() =>
        [
            .. Vary(LedgerMonitor, "spec/selector", MatchLabels("tier: backend"), MatchLabels("app: ledger, tier: frontend")),
            .. Vary(LedgerMonitor, "spec/jobLabel", "app", "tier"),
            .. Vary(LedgerMonitor, $"{Endpoint}/interval", "2s", "7s"),
            .. Vary(LedgerMonitor, $"{Endpoint}/metricRelabelings", Drop(Name, ".*"), Drop(Name, "up"), SetLabel("job", "books")),
            .. Vary(LedgerMonitor, $"{Endpoint}/relabelings", Drop("__meta_kubernetes_pod_label_zone", "east"), SetLabel("region", "eu")),
        ];

    private static IEnumerable<ManifestEdit> ListQueueEdits() =>
        [
            .. Vary(
                QueueMonitor,
                "spec/selector",
                MatchLabels("component: broker"),
                MatchLabels("app: queue, zone: east"),
                MatchExpression("app", "In", "queue, stream")
            ),
            .. Vary(QueueMonitor, "spec/namespaceSelector", "{matchNames: [shop, staging]}", "{matchNames: [monitoring]}"),
            Set(QueueMonitor, "spec/jobLabel", "component"),
            Remove(QueueMonitor, "spec/jobLabel"),
            Set(QueueMonitor, "spec/podTargetLabels", "[zone]"),
            Set(QueueMonitor, $"{PodEndpoint}/honorLabels", "false"),
            Set(QueueMonitor, $"{PodEndpoint}/port", "web"),
            .. Vary(QueueMonitor, $"{PodEndpoint}/interval", "500ms", "7s"),
            .. Vary(QueueMonitor, $"{PodEndpoint}/relabelings", DropLabel("pod"), DropLabel("container"), SetLabel("namespace", "queues")),
            .. Vary(
                QueueMonitor,
                $"{PodEndpoint}/metricRelabelings",
                Drop(Name, ".*_info"),
                Drop(Name, "queue_capacity"),
                Drop(Name, "queue_debug_.*"),
                Keep(Name, "queue_.*"),
                DropLabel("version"),
                DropLabel("pod"),
                SetLabel("namespace", "shop"),
                "[{sourceLabels: [__name__], regex: queue_capacity, targetLabel: queue, replacement: all}]"
            ),
        ];

    private static IEnumerable<ManifestEdit> ListDatabaseEdits() =>
        [
            Set(DatabaseMonitor, "spec/relabelings", Keep("__address__", ".*[.]40:.*")),
            .. Vary(DatabaseMonitor, "spec/staticConfigs/0/labels", "{env: prod}", "{env: production, engine: postgres}"),
            Set(DatabaseMonitor, "spec/jobName", "postgres"),
            .. Vary(DatabaseMonitor, "spec/metricsPath", "/metrics", "/stats"),
            Set(DatabaseMonitor, "spec/honorLabels", "true"),
            .. Vary(DatabaseMonitor, "spec/scrapeInterval", "2s", "7s"),
            .. Vary(DatabaseMonitor, "spec/relabelings", DropLabel("env"), Drop("__address__", ".*[.]41:.*"), SetLabel("site", "east")),
            .. Vary(DatabaseMonitor, "spec/metricRelabelings", Drop(Name, "database_.*"), Drop("state", "idle"), DropLabel("replica")),
        ];

    private static IEnumerable<ManifestEdit> ListProbeEdits() =>
        [
            Set(StorefrontProbe, "spec/jobName", "blackbox"),
            Set(StorefrontProbe, "spec/prober/path", "/check"),
            .. Vary(StorefrontProbe, "spec/interval", "2s", "7s"),
            Set(StorefrontProbe, "spec/targets/staticConfig/relabelingConfigs", Keep("instance", "shop.*")),
            Set(StorefrontProbe, "spec/targets/staticConfig/static", "[api.example, shop.example]"),
            .. Vary(StorefrontProbe, "spec/targets/staticConfig/labels", "{site: public}", "{cluster: edge}"),
            .. Vary(StorefrontProbe, "spec/targets/staticConfig/relabelingConfigs", Drop("instance", "api.*"), Drop("instance", "test.*")),
            .. Vary(StorefrontProbe, "spec/metricRelabelings", Keep(Name, "probe_success"), Keep(Name, "probe_http_.*")),
        ];
}
