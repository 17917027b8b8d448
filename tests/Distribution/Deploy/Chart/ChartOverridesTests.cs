namespace GitOpsOperator.Distribution.Tests.Deploy.Chart;

/// <summary>Checks that users can add to the chart's objects without losing the defaults.</summary>
[Tier(Tier.Test)]
public sealed class ChartOverridesTests
{
    [Fact]
    public async Task Security_context_fields_override_only_the_defaults_of_the_same_name()
    {
        var pod = await RenderPodAsync(
            """podSecurityContext={"runAsUser":1000650000}""",
            """securityContext={"readOnlyRootFilesystem":false}""",
            "config.prometheus.enabled=true",
            "config.alertmanager.enabled=true"
        );

        var context = pod["spec"]!["securityContext"]!;
        Assert.Equal(("1000650000", "1654", "true"), ($"{context["runAsUser"]}", $"{context["fsGroup"]}", $"{context["runAsNonRoot"]}"));
        var containers = pod["spec"]!["initContainers"]!.AsArray().Concat(pod["spec"]!["containers"]!.AsArray()).ToList();
        Assert.Equal(4, containers.Count);
        Assert.All(containers.Select(container => container!["securityContext"]!), own =>
            Assert.Equal(("false", "ALL"), ($"{own["readOnlyRootFilesystem"]}", $"{own["capabilities"]!["drop"]![0]}"))
        );
    }

    [Fact]
    public async Task Additions_to_the_pod_keep_its_own_entries()
    {
        var pod = await RenderPodAsync(
            """podLabels={"team":"platform"}""",
            """podAnnotations={"team":"platform"}""",
            """env=[{"name":"NO_PROXY","value":".svc"}]""",
            """extraVolumes=[{"name":"ca","configMap":{"name":"ca"}}]""",
            """extraVolumeMounts=[{"name":"ca","mountPath":"/ca"}]"""
        );

        var container = pod["spec"]!["containers"]![0]!;
        AssertKeys(pod["metadata"]!["labels"]!, "team", "app.kubernetes.io/name");
        AssertKeys(
            pod["metadata"]!["annotations"]!,
            "team",
            "checksum/config",
            "cluster-autoscaler.kubernetes.io/safe-to-evict",
            "kubectl.kubernetes.io/default-container"
        );
        AssertNames(container["env"]!, "NO_PROXY", "GITOPS_OPERATOR_ADDRESS");
        AssertNames(container["volumeMounts"]!, "ca", "state");
        AssertNames(pod["spec"]!["volumes"]!, "ca", "state");
    }

    [Fact]
    public async Task Every_rule_and_monitor_gets_the_monitoring_labels()
    {
        var objects = await RenderAsync("""monitoring={"enabled":true,"labels":{"release":"stack"}}""");

        var selected = objects.Values.Where(item => $"{item["apiVersion"]}" == "monitoring.coreos.com/v1").ToList();
        Assert.Equal(["PodMonitor", "PrometheusRule"], selected.Select(item => $"{item["kind"]}").Distinct());
        Assert.All(selected, item => Assert.Equal("stack", $"{item["metadata"]!["labels"]!["release"]}"));
    }

    [Fact]
    public async Task Pod_label_that_would_break_the_selector_is_rejected()
    {
        var (code, text) = await Helm.TryAsync(
            TestContext.Current.CancellationToken,
            Arguments(["""podLabels={"app.kubernetes.io/name":"x"}"""])
        );

        Assert.NotEqual(0, code);
        Assert.Contains("app.kubernetes.io/name", text, StringComparison.Ordinal);
    }

    private static void AssertKeys(JsonNode map, params string[] keys) =>
        Assert.Empty(keys.Except(map.AsObject().Select(entry => entry.Key)));

    private static void AssertNames(JsonNode list, params string[] names) =>
        Assert.Empty(names.Except(list.AsArray().Select(item => $"{item!["name"]}")));

    private static async Task<JsonNode> RenderPodAsync(params string[] settings) =>
        (await RenderAsync(settings))["Deployment system/gitops-operator"]["spec"]!["template"]!;

    private static async Task<SortedDictionary<string, JsonObject>> RenderAsync(params string[] settings) =>
        Manifests.Read(await Helm.RunAsync(TestContext.Current.CancellationToken, Arguments(settings)));

    private static string[] Arguments(string[] settings) =>
        ["template", "it", Checkout.File("deploy", "chart"), "--namespace=system", .. settings.Select(setting => $"--set-json={setting}")];
}
