namespace GitOpsOperator.EndToEnd.Tests.Kustomize;

internal static class KustomizeManifests
{
    public static string EtcdVersion => Binaries.Etcd(Binaries.Newer);

    /// <param name="more">Additional spec fields in YAML flow style. Each field must be preceded by a comma.</param>
    public static string WriteEtcd(string name = "orders", int size = 1, string more = "") =>
        $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: {{name}}}
            spec: {size: {{size}}, version: {{EtcdVersion}}, storage: {size: 1Gi}{{more}} }
            """;

    /// <param name="more">Additional spec lines, indented by two spaces.</param>
    public static string WritePrometheus(string more = "") =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main}
            spec:
              version: v{{Binaries.Prometheus(Binaries.Newest)}}
            {{more}}
            """;
}
