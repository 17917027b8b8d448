namespace GitOpsOperator.EndToEnd.Tests.Applied;

/// <summary>A Prometheus that scrapes itself.</summary>
/// <param name="controller">The operator that the object asks for.</param>
internal sealed class AppliedPrometheus(AppliedRun run, string name, string controller = "gitops-operator")
    : TestedCluster(run, "prometheuses.monitoring.coreos.com", name, "default")
{
    protected override string Selector => $"app.kubernetes.io/name=prometheus,app.kubernetes.io/instance={Name}";

    public override string WriteManifest(params string[] fields) =>
        Annotate(
            FormatManifest(
                "monitoring.coreos.com/v1",
                "Prometheus",
                [
                    $"version: v{Binaries.FindLatest("prometheus")}",
                    "serviceAccountName: prometheus",
                    "serviceMonitorSelector: {}",
                    "securityContext: {fsGroup: 65534}",
                    "resources: {limits: {memory: 256Mi}}",
                    "storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}",
                ],
                fields
            ),
            $"operator.prometheus.io/controller-id: {controller}"
        );

    public async Task<JsonArray> QueryAsync(string expression)
    {
        var path = $"/api/v1/namespaces/default/pods/prometheus-{Name}-0:9090/proxy/api/v1/query?query={Uri.EscapeDataString(expression)}";
        return JsonNode.Parse(await Run.KubectlAsync("get", "--raw", path))!["data"]!["result"]!.AsArray();
    }
}
