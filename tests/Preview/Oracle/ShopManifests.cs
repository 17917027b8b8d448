namespace GitOpsOperator.Preview.Tests.Oracle;

/// <summary>
/// The monitoring of <see cref="ShopPods"/>. Every alert fires, because a webhook cannot show the loss of an alert that is quiet anyway.
/// </summary>
internal static class ShopManifests
{
    public const string Prometheus = "Prometheus monitoring/main";
    public const string Alertmanager = "Alertmanager monitoring/main";
    public const string CheckoutMonitor = "ServiceMonitor shop/checkout";
    public const string LedgerMonitor = "ServiceMonitor shop/ledger";
    public const string QueueMonitor = "PodMonitor shop/queue";
    public const string DatabaseMonitor = "ScrapeConfig monitoring/database";
    public const string StorefrontProbe = "Probe shop/storefront";
    public const string CheckoutRules = "PrometheusRule shop/checkout";
    public const string RecordingRules = "PrometheusRule shop/recordings";
    public const string PlatformRules = "PrometheusRule monitoring/platform";
    public const string RootRoutes = "AlertmanagerConfig monitoring/root";
    public const string PaymentsRoutes = "AlertmanagerConfig shop/payments";

    private static string Servers =>
        $$$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main, namespace: monitoring}
            spec:
              version: v{{{Binaries.FindLatest("prometheus")}}}
              serviceAccountName: prometheus
              scrapeInterval: 1s
              evaluationInterval: 1s
              externalLabels: {cluster: production}
              rules: {alert: {resendDelay: 2s}}
              serviceMonitorSelector: {matchLabels: {release: main}}
              serviceMonitorNamespaceSelector: {}
              podMonitorSelector: {matchLabels: {release: main}}
              podMonitorNamespaceSelector: {}
              probeSelector: {matchLabels: {release: main}}
              probeNamespaceSelector: {}
              scrapeConfigSelector: {matchLabels: {release: main}}
              ruleSelector: {matchLabels: {release: main}}
              ruleNamespaceSelector: {}
              alerting: {alertmanagers: [{name: alertmanager-operated, namespace: monitoring, port: web}]}
            ---
            apiVersion: monitoring.coreos.com/v1
            kind: Alertmanager
            metadata: {name: main, namespace: monitoring}
            spec:
              version: v{{{Binaries.FindLatest("alertmanager")}}}
              replicas: 1
              alertmanagerConfiguration: {name: root}
              alertmanagerConfigSelector: {matchLabels: {release: main}}
              alertmanagerConfigNamespaceSelector: {}
            """;

    private static string Monitors =>
        $$$"""
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata: {name: checkout, namespace: shop, labels: {release: main, owner: payments}}
            spec:
              selector: {matchLabels: {app: checkout}}
              endpoints: [{port: metrics}]
            ---
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata: {name: ledger, namespace: shop, labels: {release: main, owner: accounting}}
            spec:
              selector: {matchLabels: {app: ledger}}
              endpoints: [{port: metrics}]
            ---
            apiVersion: monitoring.coreos.com/v1
            kind: PodMonitor
            metadata: {name: queue, namespace: shop, labels: {release: main, owner: accounting}}
            spec:
              selector: {matchLabels: {app: queue}}
              jobLabel: app
              podMetricsEndpoints: [{port: metrics, honorLabels: true}]
            ---
            apiVersion: monitoring.coreos.com/v1alpha1
            kind: ScrapeConfig
            metadata: {name: database, namespace: monitoring, labels: {release: main, owner: data}}
            spec:
              jobName: database
              staticConfigs:
              - {targets: ['{{{FakePod.GetAddress(40)}}}:9187', '{{{FakePod.GetAddress(41)}}}:9187'], labels: {env: production}}
            ---
            apiVersion: monitoring.coreos.com/v1
            kind: Probe
            metadata: {name: storefront, namespace: shop, labels: {release: main, owner: web}}
            spec:
              jobName: storefront
              module: http
              prober: {url: '{{{FakePod.GetAddress(50)}}}:9115', path: /probe}
              targets: {staticConfig: {static: [shop.example, api.example]}}
            """;

    private const string Rules = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: checkout, namespace: shop, labels: {release: main, owner: payments}}
        spec:
          groups:
          - name: checkout
            rules:
            - alert: CheckoutErrors
              expr: rate(checkout_requests_total{job="checkout",code="500"}[5s]) > 0.1
              labels: {severity: critical, team: payments}
            - alert: CheckoutErrorRatio
              expr: >-
                sum by (namespace, pod) (rate(checkout_requests_total{code=~"5.."}[30s]))
                / sum by (namespace, pod) (rate(checkout_requests_total[30s])) > 0.05
              labels: {severity: warning, team: payments}
            - alert: CheckoutSlow
              expr: histogram_quantile(0.9, sum by (namespace, le) (rate(checkout_duration_seconds_bucket{job="checkout"}[30s]))) > 0.5
              labels: {severity: warning, team: payments}
            - alert: CheckoutBudgetBurn
              expr: namespace:checkout_errors:rate30s > 0.1
              labels: {severity: critical, team: payments}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: recordings, namespace: shop, labels: {release: main, owner: payments}}
        spec:
          groups:
          - name: recordings
            rules:
            - record: pod:checkout_errors:rate30s
              expr: sum by (namespace, pod) (rate(checkout_requests_total{code="500"}[30s]))
            - record: namespace:checkout_errors:rate30s
              expr: sum by (namespace) (pod:checkout_errors:rate30s)
            - record: namespace:checkout_requests:rate30s
              expr: sum by (namespace) (rate(checkout_requests_total[30s]))
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: platform, namespace: monitoring, labels: {release: main, owner: platform}}
        spec:
          groups:
          - name: platform
            rules:
            - alert: QueueFull
              expr: queue_depth{namespace="billing"} / on (pod, queue) queue_capacity > 0.8
              labels: {severity: critical}
            - alert: QueueStalled
              expr: queue_oldest_seconds{job="queue"} * on (pod) group_left (owner) queue_info > 60
              labels: {severity: warning}
            - alert: LedgerDown
              expr: up{job="ledger"} == 0
              labels: {severity: critical}
            - alert: DatabaseLag
              expr: database_lag_seconds{env="production"} > 30
              labels: {severity: warning, team: data}
            - alert: BackupMissing
              expr: absent(backup_last_success_timestamp_seconds{job="database"})
              labels: {severity: warning, team: data}
            - alert: StorefrontDown
              expr: probe_success{job="storefront"} == 0
              labels: {severity: critical}
            - alert: Watchdog
              expr: vector(1)
              labels: {severity: none}
        """;

    private static string Routes =>
        $$$"""
            apiVersion: monitoring.coreos.com/v1alpha1
            kind: AlertmanagerConfig
            metadata: {name: root, namespace: monitoring}
            spec:
              route:
                receiver: chat
                groupWait: 100ms
                groupInterval: 500ms
                repeatInterval: 500ms
                routes:
                - {receiver: deadman, matchers: [{name: alertname, value: Watchdog}]}
                - {receiver: pager, matchers: [{name: severity, value: critical}, {name: cluster, value: production}]}
                - {receiver: data, matchers: [{name: team, value: data}]}
              inhibitRules:
              - {sourceMatch: [{name: severity, value: critical}], targetMatch: [{name: severity, value: info}], equal: [namespace]}
              muteTimeIntervals:
              - {name: always, timeIntervals: [{weekdays: ['sunday:saturday']}]}
              - {name: migration, timeIntervals: [{years: ['2001']}]}
              receivers:
              - {name: chat, webhookConfigs: [{url: '{{{WebhookReceiver.GetUrl("chat")}}}'}]}
              - {name: deadman, webhookConfigs: [{url: '{{{WebhookReceiver.GetUrl("deadman")}}}'}]}
              - {name: pager, webhookConfigs: [{url: '{{{WebhookReceiver.GetUrl("pager")}}}'}]}
              - name: data
                webhookConfigs: [{url: '{{{WebhookReceiver.GetUrl("data")}}}'}]
                slackConfigs:
                - apiURL: {name: slack, key: url}
                  footer: '{{ range .Alerts.Firing }}{{ .Labels.alertname }} {{ end }}'
                  text: '{{ range .Alerts }}{{ .Labels.alertname }} is {{ .Status }}{{ end }}'
              - {name: audit, webhookConfigs: [{url: '{{{WebhookReceiver.GetUrl("audit")}}}'}]}
              - {name: discard}
            ---
            apiVersion: monitoring.coreos.com/v1alpha1
            kind: AlertmanagerConfig
            metadata: {name: payments, namespace: shop, labels: {release: main, owner: payments}}
            spec:
              route: {receiver: payments, matchers: [{name: team, value: payments}]}
              receivers: [{name: payments, webhookConfigs: [{url: '{{{WebhookReceiver.GetUrl("payments")}}}'}]}]
            """;

    public static ManifestSet Create() =>
        ManifestSet.Parse(new[] { Servers, Monitors, Rules, Routes }.SelectMany(text => text.Split("\n---\n")));
}
