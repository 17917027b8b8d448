using GitOpsOperator.EndToEnd.Tests.Alertmanager;
using GitOpsOperator.EndToEnd.Tests.Prometheus;
using GitOpsOperator.TestKit.Manifests;
using static GitOpsOperator.EndToEnd.Tests.RealCluster.RealKubernetes;

namespace GitOpsOperator.EndToEnd.Tests.RealCluster;

/// <summary>A Helm release in the style of kube-prometheus-stack, with the servers that prometheus-operator would run for it.</summary>
internal static class StackRelease
{
    public const string Name = "kps";
    public const string Namespace = ClusterRun.MonitoringNamespace;

    private const string PortName = "http-web";
    private const string Rules = "groups: [{name: general.rules, rules: [{alert: Watchdog, expr: vector(1)}]}]";

    private const string PrometheusConfiguration = $$"""
        global:
          evaluation_interval: 30s
          scrape_interval: 30s
          external_labels: {prometheus: {{Namespace}}/main, prometheus_replica: $(POD_NAME)}
        rule_files: [/etc/prometheus/rules/prometheus-main-rulefiles-0/*.yaml]
        alerting:
          alert_relabel_configs: [{action: labeldrop, regex: prometheus_replica}]
          alertmanagers:
          - kubernetes_sd_configs: [{role: endpointslice, namespaces: {names: [{{Namespace}}]} }]
            relabel_configs: [{action: keep, source_labels: [__meta_kubernetes_service_name], regex: {{Name}}-alertmanager}]
        scrape_configs:
        - {job_name: serviceMonitor/{{Namespace}}/{{Name}}-prometheus/0, static_configs: [{targets: ["localhost:9090"]}]}
        - {job_name: serviceMonitor/{{Namespace}}/{{Name}}-operator/0, static_configs: []}
        """;

    private static readonly string[] Definitions =
    [
        MonitoringCrds.Of("Prometheus", "prometheuses").GetRawText(),
        MonitoringCrds.Of("Alertmanager").GetRawText(),
        MonitoringCrds.Of("ServiceMonitor").GetRawText(),
        MonitoringCrds.Of("PodMonitor").GetRawText(),
        MonitoringCrds.Of("PrometheusRule").GetRawText(),
    ];

    public static string Chart => Checkout.File("tests", "EndToEnd", "RealCluster", "stack-chart");

    /// <summary>Returns a configuration that repeats each notification every few seconds, so that any interruption is visible.</summary>
    public static string AlertmanagerConfiguration(string receiver) =>
        $$"""
            route: {receiver: {{receiver}}, group_by: [alertname], group_wait: 1s, group_interval: 5s, repeat_interval: 5s}
            receivers: [{name: {{receiver}}, webhook_configs: [{url: "http://{{GatewayPod.Host}}:{{GatewayPod.AlertPort}}"}]}]
            """;

    public static async Task InstallAsync(int replicas)
    {
        await KubectlAsync("apply", "-f", Checkout.File("examples", "prometheus", "access.yaml"));
        foreach (var definition in Definitions)
        {
            await ApplyAsync(definition);
        }

        await KubectlAsync(["wait", "--for=condition=Established", .. ListDefinitions(), WaitLimit]);
        var (prometheus, alertmanager) = (Binaries.Prometheus(Binaries.Newer), Binaries.Alertmanager(Binaries.Newest));
        var configuration = AlertmanagerConfiguration("gateway");
        await HelmAsync([
            .. (string[])["install", Name, Chart, "-n", Namespace, "--set", $"replicas={replicas}"],
            .. (string[])
                ["--set", $"prometheus.prometheusSpec.version=v{prometheus},alertmanager.alertmanagerSpec.version=v{alertmanager}"],
            .. (string[])["--set-literal", $"alertmanager.configuration={configuration}"],
        ]);

        var uid = await ReadUidAsync("prometheus");
        await ApplyAsync(UpstreamPrometheus.Files(uid, PrometheusConfiguration, Rules, PortName), "-n", Namespace);
        await ApplyAsync(UpstreamPrometheus.StatefulSet(uid, prometheus, replicas, PortName, hasVolume: false), "-n", Namespace);
        uid = await ReadUidAsync("alertmanager");
        await ApplyAsync(UpstreamAlertmanager.Objects(uid, alertmanager, configuration, replicas, PortName, Namespace), "-n", Namespace);
        await KubectlAsync("-n", Namespace, "rollout", "status", "statefulset", WaitLimit);
    }

    /// <summary>Deletes the objects of the release that are outside its namespace.</summary>
    public static Task ClearAsync() =>
        KubectlAsync(["-n", "kube-system", "delete", "--ignore-not-found", $"service/{Name}-kubelet", .. ListDefinitions(), WaitLimit]);

    private static IEnumerable<string> ListDefinitions() =>
        Definitions.Select(text => $"crd/{JsonElement.Parse(text).GetProperty("metadata").GetProperty("name")}");

    private static Task<string> ReadUidAsync(string kind) =>
        KubectlAsync("-n", Namespace, "get", kind, "main", "-o", "jsonpath={.metadata.uid}");
}
