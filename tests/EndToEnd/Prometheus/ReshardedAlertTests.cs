using GitOpsOperator.EndToEnd.Tests.Alertmanager;
using GitOpsOperator.Operator.Outputs.StatusBranch;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Watches a webhook receiver while the number of shards changes.</summary>
[Tier(Tier.Long)]
public sealed class ReshardedAlertTests
{
    private const int TargetCount = 4;
    private const int AlertCount = TargetCount + 2;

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
            - {alert: SchedulerDown, expr: 'absent(up{job="scheduler"} == 1)', labels: {namespace: default}}
            - {alert: Down, expr: "count_over_time(up[6s]) > 0", labels: {namespace: default}}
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

    [Theory, InlineData(1, 2), InlineData(2, 1)]
    public async Task Targets_move_after_their_alerts_have_resolved(int shardsBefore, int shardsAfter)
    {
        await using var run = await PrometheusRun.StartAsync(Token);
        await run.ApplyAsync(AlertDeliveryCheck.Receiver, Token);
        await run.CommitAsync("alertmanager.yaml", AlertmanagerRunHelpers.WriteAlertmanager("  alertmanagerConfigSelector: {}", 1), Token);
        await run.CommitAsync("alerts.yaml", Manifests, Token);
        await run.CommitAsync("main.yaml", WithShards(shardsBefore), Token);
        await run.ConvergedAsync(shardsBefore, Token);
        await new AlertDeliveryCheck(run.ExecuteAsync).NotifiedAsync(AlertCount, Token);

        await run.CommitAsync("main.yaml", WithShards(shardsAfter), Token);
        await run.UntilStatusAsync("the hold", status => StatusFiles.ParseReport(status)?.Blocker?.Rule == "alerts-would-flap", Token);
        Assert.Equal(Enumerable.Repeat("firing", AlertCount), await ListNotificationsAsync(run));

        await run.CommitAsync("alerts.yaml", Manifests.Replace("> 0", "> 100", StringComparison.Ordinal), Token);
        await run.ConvergedAsync(shardsAfter, Token);

        // An alert that no shard resends expires after four resend periods.
        await run.UntilAsync("ten resend periods", async _ => await HasKeptConfigurationAsync(run, TimeSpan.FromSeconds(30)), Token);
        await run.UntilAsync("the resolutions", async _ => (await ListNotificationsAsync(run)).Count >= AlertCount + TargetCount, Token);
        Assert.Equal(Enumerable.Repeat("resolved", TargetCount), (await ListNotificationsAsync(run)).Skip(AlertCount));
    }

    private static async Task<bool> HasKeptConfigurationAsync(PrometheusRun run, TimeSpan duration)
    {
        var runtime = await run.QueryAsync("prometheus-main-0", "/api/v1/status/runtimeinfo", Token);
        return TimeProvider.System.GetUtcNow() - runtime.GetProperty("lastConfigTime").GetDateTimeOffset() > duration;
    }

    private static async Task<List<string>> ListNotificationsAsync(PrometheusRun run)
    {
        var lines = (await run.KubectlAsync(["logs", "receiver"], Token)).Split('\n');
        return [.. lines.Where(line => line.Contains(" by ", StringComparison.Ordinal)).Select(line => line.Split(' ')[0])];
    }

    private static string WithShards(int shards) =>
        PrometheusManifests.WritePrometheus(
            Binaries.Prometheus(Binaries.Newest),
            replicas: 1,
            $$"""
              shards: {{shards}}
              scrapeInterval: 2s
              rules: {alert: {resendDelay: 3s} }
              alerting: {alertmanagers: [{name: alertmanager-operated, port: web}]}
            """
        );
}
