using GitOpsOperator.EndToEnd.Tests.Alertmanager;
using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Stories;

/// <summary>Follows a rule from Git through a running Prometheus and Alertmanager to a webhook receiver.</summary>
[Tier(Tier.Test)]
public sealed class MonitoringStoryTests
{
    private const string Pod = "prometheus-main-0";

    private const string Alerting = """
          rules: {alert: {resendDelay: 2s}}
          alerting:
            alertmanagers:
            - {name: alertmanager-operated, port: web}
        """;

    /// <summary>The alert depends on the recording rule, which depends on a scrape of etcd.</summary>
    private const string Rules = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata:
          name: leader
        spec:
          groups:
          - name: leader
            rules:
            - record: test:leader
              expr: max(etcd_server_has_leader)
            - alert: OrdersHasLeader
              expr: test:leader == 1
              labels: {namespace: default}
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Committed_rule_is_reloaded_without_a_restart_and_its_alert_reaches_the_receiver()
    {
        await using var run = await PrometheusRun.StartAsync(Token);
        await DeployAsync(run);
        var uid = await ReadUidAsync(run);
        Assert.DoesNotContain("leader", await ReadRuleGroupsAsync(run));

        await run.CommitAsync("rule.yaml", Rules, Token);
        await run.CommitAsync("itself.yaml", OwnMonitor, Token);

        await run.UntilAsync("the rule group", async _ => (await ReadRuleGroupsAsync(run)).Contains("leader"), Token);
        await UntilScrapedAsync(run, "serviceMonitor/default/itself/0");
        await run.UntilAsync("a notification", async _ => (await AlertmanagerRunHelpers.SentAsync(run)).Count > 0, Token);
        await run.ConvergedAsync(1, Token);

        Assert.Equal(["firing OrdersHasLeader by default/orders/web"], await AlertmanagerRunHelpers.SentAsync(run));
        Assert.Equal(1, (await run.QueryAsync(Pod, "/api/v1/query?query=test:leader", Token)).GetProperty("result").GetArrayLength());
        Assert.Equal(uid, await ReadUidAsync(run));
        await run.AgreesWithTheModelAsync(Token);
    }

    private static async Task DeployAsync(PrometheusRun run)
    {
        await run.ApplyAsync(AlertDeliveryCheck.Receiver, Token);
        await run.CommitAsync("orders.yaml", EtcdManifest, Token);
        await run.CommitAsync("monitor.yaml", EtcdMonitor, Token);
        await run.CommitAsync("route.yaml", AlertDeliveryCheck.Route, Token);
        await run.CommitAsync(
            "alertmanager.yaml",
            AlertmanagerRunHelpers.WriteAlertmanager("  alertmanagerConfigSelector: {}", replicas: 1),
            Token
        );
        await run.CommitAsync("main.yaml", WritePrometheus(Binaries.FindLatest("prometheus"), more: Alerting), Token);
        await run.ConvergedAsync(1, Token);
        await AlertmanagerRunHelpers.ConvergedAsync(run, 1);
        await UntilScrapedAsync(run, "podMonitor/default/orders/0");
    }

    private static Task UntilScrapedAsync(PrometheusRun run, string job) =>
        run.UntilAsync($"a scrape of {job}", async token => (await run.UpAsync(Pod, job, token)).Count == 1, Token);

    private static Task<string> ReadUidAsync(PrometheusRun run) =>
        run.KubectlAsync(["get", "pod", Pod, "-o", "jsonpath={.metadata.uid}"], Token);

    private static async Task<string?[]> ReadRuleGroupsAsync(PrometheusRun run) =>
        [
            .. (await run.QueryAsync(Pod, "/api/v1/rules", Token))
                .GetProperty("groups")
                .EnumerateArray()
                .Select(group => group.GetProperty("name").GetString()),
        ];
}
