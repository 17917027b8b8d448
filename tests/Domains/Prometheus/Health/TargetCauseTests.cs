using GitOpsOperator.Domains.Prometheus.Health;
using GitOpsOperator.Specs.Configuration;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Health;

/// <summary>Tests the causes that follow from the jobs that the operator renders.</summary>
public sealed class TargetCauseTests
{
    private static readonly ILookup<string, string> Target = new Dictionary<string, string>
    {
        ["__meta_kubernetes_service_label_app"] = "shop",
        ["__meta_kubernetes_service_labelpresent_app"] = "true",
        ["__meta_kubernetes_endpoint_port_name"] = "http",
        ["__meta_kubernetes_pod_label_app"] = "shop",
        ["__meta_kubernetes_pod_labelpresent_app"] = "true",
        ["__meta_kubernetes_pod_container_port_name"] = "web",
    }.ToLookup(label => label.Key, label => label.Value);

    [Theory]
    [InlineData(
        "Service",
        "shpo",
        "port: http",
        "the selector matches no Service with endpoints in namespace \"a\". Check its label \"app\""
    )]
    [InlineData("Service", "shop", "port: metrics", "the selected Services have no port \"metrics\". Their ports are \"http\"")]
    [InlineData("Pod", "shpo", "port: web", "the selector matches no pod in namespace \"a\". Check its label \"app\"")]
    [InlineData("Pod", "shop", "port: http", "the selected pods have no port \"http\". Their ports are \"web\"")]
    [InlineData("Pod", "shop", "port: web, relabelings: [{action: drop}]", "a relabeling drops all targets that the monitor selects")]
    public async Task Cause_names_the_filter_that_drops_the_last_target(string kind, string app, string endpoint, string expected) =>
        Assert.Equal(expected, TargetCause.ExplainDroppedTargets(await RenderAsync(kind, app, endpoint), [Target]));

    [Fact]
    public async Task Empty_discovery_names_the_namespace() =>
        Assert.StartsWith(
            "Prometheus discovers no Service with endpoints in namespace \"a\".",
            TargetCause.ExplainEmptyDiscovery(await RenderAsync("Service", "shop", "port: http")),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("Pod", "{any: true}", true)]
    [InlineData("Pod", "{matchNames: [b]}", false)]
    [InlineData("Pod", "{}", false)]
    [InlineData("Service", "{any: true}", false)]
    public async Task Only_a_PodMonitor_for_all_namespaces_must_discover_something(string kind, string namespaces, bool expected)
    {
        var job = await RenderAsync(kind, "shop", "port: http", namespaces);

        Assert.Equal(expected, TargetCause.DiscoversAllPods(job));
        Assert.Equal(expected, TargetCause.ExplainEmptyDiscovery(job).Contains("ClusterRoleBinding", StringComparison.Ordinal));
    }

    private static async Task<ConfigMapping> RenderAsync(string kind, string app, string endpoint, string namespaces = "{}")
    {
        var text = $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main, namespace: a}
            spec: {serviceMonitorSelector: {}, podMonitorSelector: {} }
            ---
            apiVersion: monitoring.coreos.com/v1
            kind: {{kind}}Monitor
            metadata: {name: shop, namespace: a}
            spec:
              namespaceSelector: {{namespaces}}
              selector: {matchLabels: {app: {{app}} } }
              {{(kind == "Pod" ? "podMetricsEndpoints" : "endpoints")}}: [{ {{endpoint}} }]
            """;
        var desired = Of(("main.yaml", text));
        var files = (await Nothing(desired).SeenByAsync(desired)).Rendered.Files!;
        var configuration = (ConfigMapping)ConfigReader.Read(files.Shards[0].Text)!;
        return (ConfigMapping)((ConfigSequence)configuration["scrape_configs"]!).First();
    }
}
