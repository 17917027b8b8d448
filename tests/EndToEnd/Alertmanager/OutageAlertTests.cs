using GitOpsOperator.EndToEnd.Tests.Operations.EverydayTasks;
using GitOpsOperator.EndToEnd.Tests.Prometheus;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.EndToEnd.Tests.Alertmanager;

/// <summary>Follows an outage from the operator's metrics through the shipped rules, a real Prometheus and a real Alertmanager.</summary>
public sealed partial class OutageAlertTests
{
    private const string Alert = "GitOpsOperatorClientsNotServed";

    private static CancellationToken Token => KindRun.Token;

    [Fact]
    public async Task Outage_reaches_the_routes_in_the_namespace_of_the_cluster()
    {
        await using var run = await KindRun.StartAsync("valkey", address: "0.0.0.0");
        await run.CreateAsync();
        await DeployMonitoringAsync(run);

        run.Sandbox.MayHaveDrift = true;
        await run.Sandbox.Environment.InjectFaultAsync("stop", $"shop/{Assert.Single(await run.ListAsync("pods"))}", Token);

        Task<string> ReadNotificationsAsync() => run.Sandbox.KubectlAsync(["logs", "receiver"], Token);
        await run.WaitUntilAsync("a notification", async () => (await ReadNotificationsAsync()).Contains(Alert, StringComparison.Ordinal));
        Assert.Contains($"firing {Alert} by shop/orders/web", await ReadNotificationsAsync());

        var alert = Assert.Single(await ReadAlertsAsync(run), alert => alert["labels"]["alertname"].Text == Alert);
        Assert.Equal(["shop/orders/web", "shop/slack/slack"], alert["receivers"].Items.Select(receiver => receiver["name"].Text).Order());
        Assert.Equal(("main", "east"), (alert["labels"]["cluster"].Text, alert["labels"]["kubernetes_cluster"].Text));
    }

    /// <summary>The Alertmanager is in the namespace <c>default</c>. The route in that namespace must not get the alert.</summary>
    private static async Task DeployMonitoringAsync(KindRun run)
    {
        var receiver = Path.Combine(run.Sandbox.Folder, "receiver.yaml");
        await File.WriteAllTextAsync(receiver, AlertDeliveryCheck.Receiver, Token);
        await run.Sandbox.KubectlAsync(["apply", "-f", receiver], Token);
        await run.KubectlAsync("create", "secret", "generic", "slack", "--from-literal=url=http://receiver.default.svc:9/slack");
        await PrometheusAccess.GrantAsync(run.Sandbox.Environment, Token);
        await run.KubectlAsync(
            "create",
            "clusterrolebinding",
            "targets",
            "--clusterrole=prometheus",
            "--serviceaccount=default:prometheus"
        );

        var operatorAddress = $"{Assert.Single(await run.ListAsync("pods", "status.hostIP"))}:{KindRun.OperatorPort}";
        await run.WriteAsync(WritePrometheus(operatorAddress), "prometheus.yaml");
        await run.WriteAsync(
            await File.ReadAllTextAsync(Checkout.File("deploy", "monitoring", "operator-rules.yaml"), Token),
            "rules.yaml"
        );
        await run.WriteAsync(
            AlertmanagerRunHelpers.WriteAlertmanager(
                "  alertmanagerConfigSelector: {}\n  alertmanagerConfigNamespaceSelector: {}",
                replicas: 1
            ),
            "alertmanager.yaml"
        );
        await run.WriteAsync(AlertDeliveryCheck.Route, "default-route.yaml");
        await run.WriteAsync(AlertDeliveryCheck.Route.Replace("name: orders", "name: orders\n  namespace: shop"), "shop-route.yaml");
        var manual = await File.ReadAllTextAsync(Checkout.File("docs", "alerts.md"), Token);
        await run.WriteAsync(SlackExampleRegex().Match(manual).Groups[1].Value, "slack.yaml");
        await run.Sandbox.Clone.PushAsync("Add monitoring", Token);
        foreach (var file in (string[])[PrometheusRun.StatusPath, AlertmanagerRunHelpers.StatusPath])
        {
            await run.Sandbox.UntilFileAsync(file, "convergence", text => text?.Contains("phase: Converged") == true, Token);
        }
    }

    private static string WritePrometheus(string operatorAddress) =>
        PrometheusManifests.WritePrometheus(
            Binaries.FindLatest("prometheus"),
            more: $$"""
              externalLabels: {cluster: east}
              alerting:
                alertmanagers:
                - {name: alertmanager-operated, port: web}
            ---
            apiVersion: monitoring.coreos.com/v1alpha1
            kind: ScrapeConfig
            metadata: {name: operator}
            spec:
              scrapeInterval: 2s
              staticConfigs: [{targets: ["{{operatorAddress}}"]}]
            """
        );

    private static async Task<IEnumerable<SpecNode>> ReadAlertsAsync(KindRun run)
    {
        var address = await run.Sandbox.KubectlAsync(["get", "pod", "alertmanager-main-0", "-o", "jsonpath={.status.podIP}"], Token);
        var response = await run.Sandbox.Environment.ExecuteAsync(["curl", "-sS", $"http://{address.Trim()}:9093/api/v2/alerts"], Token);
        return SpecNode.Parse(response).Items;
    }

    [GeneratedRegex("```yaml\n([^`]*slackConfigs[^`]*)```")]
    private static partial Regex SlackExampleRegex();
}
