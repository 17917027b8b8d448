using GitOpsOperator.TestKit;

namespace GitOpsOperator.Bench.Monitoring;

internal static class MonitoringManifests
{
    public static string Prometheus =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main}
            spec:
              version: v{{Binaries.FindLatest("prometheus")}}
              serviceAccountName: prometheus
              serviceMonitorSelector: {}
              ruleSelector: {}
            """;

    /// <summary>Adds the defaults of the upstream CRD, and the path at which the sandbox mounts the reloader.</summary>
    public static string UpstreamPrometheus =>
        $$"""
            {{Prometheus}}
              scrapeInterval: 30s
              evaluationInterval: 30s
              portName: web
              containers: [{name: config-reloader, command: [/app/prometheus-config-reloader]}]
              initContainers: [{name: init-config-reloader, command: [/app/prometheus-config-reloader]}]
            """;

    public static string WriteMonitor(int index, int endpoints) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata: {name: app{{index}}, namespace: default}
            spec:
              selector: {matchLabels: {app: app{{index}} } }
              endpoints: [{{string.Join(", ", Enumerable.Range(0, endpoints).Select(port => $"{{port: web{port}, interval: 30s}}"))}}]
            """;

    public static string WriteRule(int index, string alert) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata: {name: app{{index}}, namespace: default}
            spec:
              groups: [{name: app, rules: [{alert: {{alert}}, expr: 'up{job="app{{index}}"} == 0', for: 5m}]}]
            """;
}
