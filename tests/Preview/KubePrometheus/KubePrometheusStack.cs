using static GitOpsOperator.Preview.Tests.Installations.ManifestEdit;

namespace GitOpsOperator.Preview.Tests.KubePrometheus;

/// <summary>Reads a checkout of kube-prometheus. Only its servers are changed, so that they run in the sandbox.</summary>
internal sealed class KubePrometheusStack(string checkout)
{
    public const string Prometheus = "Prometheus monitoring/k8s";

    private const string Alertmanager = "Alertmanager monitoring/main";

    /// <summary>In a real cluster, an operator creates the kubelets' Service.</summary>
    private const string ClusterObjects = """
        {apiVersion: v1, kind: Namespace, metadata: {name: monitoring}}
        ---
        {apiVersion: v1, kind: Namespace, metadata: {name: kube-system}}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: kubelet, namespace: kube-system, labels: {app.kubernetes.io/name: kubelet}}
        spec: {clusterIP: None, selector: {app: kubelet}, ports: [{name: https-metrics, port: 10250}]}
        """;

    /// <summary>The Namespaces, the Services and Alertmanager's configuration.</summary>
    public string ReadObjects()
    {
        var services = Read(
            "prometheus-service.yaml",
            "alertmanager-service.yaml",
            "nodeExporter-service.yaml",
            "kubeStateMetrics-service.yaml"
        );
        var secret = Read("alertmanager-secret.yaml").Single();

        // The receivers have no integrations until a user adds them.
        foreach (var receiver in (string[])["Default", "Watchdog", "Critical"])
        {
            var entry = $"- \"name\": \"{receiver}\"";
            Assert.Contains(entry, secret, StringComparison.Ordinal);
            var webhook = $"webhook_configs: [{{url: '{KubePrometheusPods.WebhookUrl}/{receiver}'}}]";
            secret = secret.Replace(entry, $"{entry}\n      {webhook}", StringComparison.Ordinal);
        }

        return string.Join("\n---\n", [ClusterObjects, .. services, secret]);
    }

    public ManifestSet ReadManifests() =>
        ManifestSet
            .Parse(Read("*-prometheusRule.yaml", "*-serviceMonitor*.yaml", "prometheus-prometheus.yaml", "alertmanager-alertmanager.yaml"))
            .Apply([
                .. FitToSandbox(Prometheus, "prometheus"),
                .. FitToSandbox(Alertmanager, "alertmanager"),
                Set(Prometheus, "spec/serviceAccountName", "prometheus"),
                Remove(Alertmanager, "spec/serviceAccountName"),
            ]);

    private static ManifestEdit[] FitToSandbox(string server, string product) =>
        [
            Set(server, "spec/version", $"v{Binaries.FindLatest(product)}"),
            Set(server, "spec/replicas", "1"),
            Remove(server, "spec/image"),
            Remove(server, "spec/nodeSelector"),
            Remove(server, "spec/resources"),
        ];

    private IEnumerable<string> Read(params string[] patterns) =>
        patterns.SelectMany(pattern => Directory.EnumerateFiles(Path.Combine(checkout, "manifests"), pattern)).Select(File.ReadAllText);
}
