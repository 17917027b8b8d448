using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.Operator.Tests.KubernetesValidation;

/// <summary>Generates manifests of the prometheus-operator kinds.</summary>
internal static class MonitoringManifests
{
    private const string Prometheus = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, namespace: monitoring}
        spec: {replicas: 2, storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 50Gi}}}}}}
        """;

    private const string Agent = """
        apiVersion: monitoring.coreos.com/v1alpha1
        kind: PrometheusAgent
        metadata: {name: edge, namespace: monitoring}
        spec: {remoteWrite: [{url: "https://store.example/api/v1/write"}]}
        """;

    private const string Alertmanager = """
        apiVersion: monitoring.coreos.com/v1
        kind: Alertmanager
        metadata: {name: main, namespace: monitoring}
        spec: {replicas: 3}
        """;

    public static ManifestGenerator OfPrometheus() =>
        new(MonitoringKind.All, ManifestFields.FromTable(MonitoringFieldTable.Table, "PrometheusSpec"), Prometheus);

    public static ManifestGenerator OfAgents() =>
        new(MonitoringKind.All, ManifestFields.FromTable(MonitoringFieldTable.Table, "PrometheusAgentSpec"), Agent);

    public static ManifestGenerator OfAlertmanager() =>
        new([AlertmanagerKind.Instance], ManifestFields.FromTable(AlertmanagerFieldTable.Table, "AlertmanagerSpec"), Alertmanager);
}
