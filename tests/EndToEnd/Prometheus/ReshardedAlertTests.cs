using GitOpsOperator.EndToEnd.Tests.Alertmanager;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Watches a webhook receiver while the targets of its alerts move between shards.</summary>
[Tier(Tier.Long)]
public sealed class ReshardedAlertTests
{
    private const int TargetCount = 4;
    private const int AlertCount = (2 * TargetCount) + 1;

    /// <summary>The pending period is longer than the discovery of targets and the 12 seconds that Alertmanager keeps an alert.</summary>
    private const string Manifests = """
        apiVersion: monitoring.coreos.com/v1alpha1
        kind: ScrapeConfig
        metadata: {name: loopback}
        spec:
          staticConfigs: [{targets: ["127.0.0.5:9090", "127.0.0.8:9090", "127.0.0.3:9090", "127.0.0.4:9090"]}]
          scrapeInterval: 2s
          scrapeTimeout: 2s
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: checkout}
        spec:
          groups:
          - name: checkout
            rules:
            - {alert: Watchdog, expr: vector(1), labels: {namespace: default}}
            - {alert: Immediate, expr: "count_over_time(up[6s])", labels: {namespace: default, note: "it's (ü) 100%"}}
            - {alert: Delayed, expr: "count_over_time(up[10s])", for: 35s, labels: {namespace: default}}
        ---
        apiVersion: monitoring.coreos.com/v1alpha1
        kind: AlertmanagerConfig
        metadata: {name: pager}
        spec:
          route: {receiver: pager, groupBy: ["..."], groupWait: 1s, groupInterval: 1s}
          receivers:
          - name: pager
            webhookConfigs: [{url: "http://receiver.default.svc:8080", sendResolved: true}]
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1, 2, 2)]
    [InlineData(2, 1, 1)]
    [InlineData(2, 3, 1)]
    [InlineData(3, 2, 2)]
    public async Task Moved_alerts_neither_resolve_nor_repeat(int shardsBefore, int shardsAfter, int replicas)
    {
        await using var run = await PrometheusRun.StartAsync(Token);
        await run.ApplyAsync(AlertDeliveryCheck.Receiver, Token);
        await run.CommitAsync("alertmanager.yaml", AlertmanagerRunHelpers.WriteAlertmanager("  alertmanagerConfigSelector: {}", 1), Token);
        await run.CommitAsync("alerts.yaml", Manifests, Token);
        await run.CommitAsync("main.yaml", WithShards(shardsBefore, replicas), Token);
        await run.ConvergedAsync(shardsBefore * replicas, Token);
        await new AlertDeliveryCheck(run.ExecuteAsync).NotifiedAsync(AlertCount, Token);

        await run.CommitAsync("main.yaml", WithShards(shardsAfter, replicas), Token);
        await run.ConvergedAsync(shardsAfter * replicas, Token);

        // This shard has lost a target, and has resolved its alerts for longer than Alertmanager keeps an alert.
        const string Delayed = "ALERTS{alertname='Delayed',alertstate='firing'}";
        var oldShard = shardsBefore == 1 ? "main-0" : "main-shard-1-0";
        await UntilResultAsync(run, oldShard, $"last_over_time({Delayed}[10m]) unless last_over_time({Delayed}[15s])");

        var notifications = (await run.KubectlAsync(["logs", "receiver"], Token)).Split('\n').Where(line => line.Contains(" by ")).ToList();
        Assert.True(notifications.Count == AlertCount, string.Join('\n', notifications));
        Assert.All(notifications, line => Assert.StartsWith("firing ", line, StringComparison.Ordinal));
    }

    private static async Task UntilResultAsync(PrometheusRun run, string pod, string query)
    {
        var path = $"/api/v1/query?query={Uri.EscapeDataString(query)}";
        await run.UntilAsync(
            $"a result of {query} on {pod}",
            async token => (await run.QueryAsync($"prometheus-{pod}", path, token)).GetProperty("result").GetArrayLength() > 0,
            Token
        );
    }

    private static string WithShards(int shards, int replicas) =>
        PrometheusManifests.WritePrometheus(
            Binaries.Prometheus(Binaries.Newest),
            replicas,
            $$"""
              shards: {{shards}}
              scrapeInterval: 2s
              rules: {alert: {resendDelay: 3s} }
              alerting: {alertmanagers: [{name: alertmanager-operated, port: web}]}
            """
        );
}
