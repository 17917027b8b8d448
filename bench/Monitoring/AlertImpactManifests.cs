using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Sandbox.Launch;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Bench.Monitoring;

/// <summary>Applications with one Service, one monitor and one target each. Every third application has an alerting rule.</summary>
internal sealed class AlertImpactManifests(int applications)
{
    public const int SeriesPerTarget = 334;
    public const string ExporterAddress = $"{SandboxInside.Address}:9100";
    public const string MetricsFile = "metrics.txt";

    /// <summary>Each job discovers all Services of its namespace, so Prometheus also holds nine dropped targets for each job.</summary>
    private const int ApplicationsPerNamespace = 10;

    private static readonly string Alertmanager = $$"""
        apiVersion: monitoring.coreos.com/v1
        kind: Alertmanager
        metadata: {name: main, namespace: default}
        spec:
          version: v{{Binaries.FindLatest("alertmanager")}}
          alertmanagerConfiguration: {name: root}
        ---
        apiVersion: monitoring.coreos.com/v1alpha1
        kind: AlertmanagerConfig
        metadata: {name: root, namespace: default}
        spec:
          route: {receiver: pager}
          receivers: [{name: pager, webhookConfigs: [{url: 'http://{{ExporterAddress}}/pager'}]}]
        """;

    public static string Metrics =>
        string.Concat(
            Enumerable
                .Range(0, SeriesPerTarget)
                .Select(index =>
                    index < 100
                        ? $"app_requests_total{{route=\"{index / 2}\",code=\"{(index % 2 == 0 ? 200 : 500)}\"}} 1\n"
                        : $"app_gauge_{index % 20}{{item=\"{index}\"}} 1\n"
                )
        );

    public int RuleCount => (applications + 2) / 3;

    /// <summary>The objects that exist in Kubernetes before the operator starts.</summary>
    public string Objects =>
        string.Join(
            "\n---\n",
            [
                PrometheusAccess.Yaml,
                .. Indexes
                    .Select(GetNamespace)
                    .Distinct()
                    .Select(name => $"{{apiVersion: v1, kind: Namespace, metadata: {{name: {name}}}}}"),
                .. Indexes.Select(WriteService),
            ]
        );

    public IEnumerable<(string Path, string? Content)> Files =>
        [
            WritePrometheus(scrapeInterval: "30s"),
            ("alertmanager.yaml", Alertmanager),
            .. Indexes.Select(index => WriteMonitor(index, droppedMetric: "go_.*")),
            .. Indexes.Where(index => index % 3 == 0).Select(WriteRule),
        ];

    private IEnumerable<int> Indexes => Enumerable.Range(0, applications);

    public static (string Path, string? Content) WritePrometheus(string scrapeInterval) =>
        (
            "prometheus.yaml",
            $$"""
            {{MonitoringManifests.Prometheus}}
              serviceMonitorNamespaceSelector: {}
              ruleNamespaceSelector: {}
              scrapeInterval: {{scrapeInterval}}
              alerting: {alertmanagers: [{name: alertmanager-operated, port: web}]}
            """
        );

    public static (string Path, string? Content) WriteMonitor(int index, string droppedMetric) =>
        (
            $"{GetNamespace(index)}/monitor-{index}.yaml",
            $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata: {name: app{{index}}, namespace: {{GetNamespace(index)}} }
            spec:
              selector: {matchLabels: {app: app{{index}} } }
              endpoints:
              - port: metrics
                path: /{{MetricsFile}}
                metricRelabelings: [{action: drop, sourceLabels: [__name__], regex: '{{droppedMetric}}'}]
            """
        );

    private static (string Path, string? Content) WriteRule(int index) =>
        (
            $"{GetNamespace(index)}/rule-{index}.yaml",
            $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata: {name: app{{index}}, namespace: {{GetNamespace(index)}} }
            spec:
              groups:
              - name: app
                rules:
                - {alert: App{{index}}Errors, expr: 'rate(app_requests_total{job="app{{index}}",code="500"}[2m]) > 1', for: 5m}
            """
        );

    private static string WriteService(int index) =>
        $$"""
            apiVersion: v1
            kind: Service
            metadata: {name: app{{index}}, namespace: {{GetNamespace(index)}}, labels: {app: app{{index}} } }
            spec: {clusterIP: None, ports: [{name: metrics, port: 9100}]}
            ---
            apiVersion: v1
            kind: Endpoints
            metadata: {name: app{{index}}, namespace: {{GetNamespace(index)}} }
            subsets: [{addresses: [{ip: {{SandboxInside.Address}} }], ports: [{name: metrics, port: 9100}]}]
            """;

    private static string GetNamespace(int index) => $"team{index / ApplicationsPerNamespace}";
}
