namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Provides the manifests for the Prometheus tests.</summary>
internal static partial class PrometheusManifests
{
    /// <summary>Matches the approval annotation that a status suggests. The first group captures the digest.</summary>
    [GeneratedRegex("gitops-operator.dev/approve: .{0,2}\"([0-9a-f]{16})")]
    public static partial Regex ApprovalRegex();

    public static readonly string EtcdManifest = $"""
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata:
          name: orders
        spec:
          size: 1
          version: {Binaries.Etcd(Binaries.Newest)}
          storage:
            size: 1Gi
        """;

    /// <summary>A PodMonitor that selects the etcd pods by label and scrapes their metrics port.</summary>
    public const string EtcdMonitor = """
        apiVersion: monitoring.coreos.com/v1
        kind: PodMonitor
        metadata:
          name: orders
        spec:
          selector:
            matchLabels:
              gitops-operator.dev/cluster: orders
          podMetricsEndpoints:
          - port: metrics
            interval: 2s
        """;

    public const string OwnMonitor = """
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata:
          name: itself
        spec:
          selector:
            matchLabels:
              operated-prometheus: "true"
          endpoints:
          - port: web
            interval: 2s
        """;

    public static string WritePrometheus(string version, int replicas = 1, string more = "") =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata:
              name: main
            spec:
              version: v{{version}}
              replicas: {{replicas}}
              serviceAccountName: prometheus
              serviceMonitorSelector: {}
              podMonitorSelector: {}
              probeSelector: {}
              scrapeConfigSelector: {}
              ruleSelector: {}
              evaluationInterval: 2s
              securityContext: {fsGroup: 65534}
              storage:
                volumeClaimTemplate:
                  spec:
                    resources:
                      requests:
                        storage: 1Gi
            {{more}}
            """;

    public static string Rule(string name, string expression) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata:
              name: {{name}}
            spec:
              groups:
              - name: {{name}}
                rules:
                - record: test:{{name}}
                  expr: {{expression}}
            """;
}
