using GitOpsOperator.EndToEnd.Tests.Alertmanager;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Watches a webhook receiver while the operator restarts the Prometheus replicas that fire its alerts.</summary>
public sealed class FiringAlertRolloutTests
{
    /// <summary>The pending period is longer than a restart and the 12 seconds for which Alertmanager keeps an alert.</summary>
    private const string Rules = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: checkout}
        spec:
          groups:
          - name: checkout
            rules:
            - {alert: Watchdog, expr: vector(1), labels: {namespace: default}}
            - {alert: CheckoutErrors, expr: vector(1), for: 50s, labels: {namespace: default}}
        """;

    private const string Route = """
        apiVersion: monitoring.coreos.com/v1alpha1
        kind: AlertmanagerConfig
        metadata: {name: pager}
        spec:
          route: {receiver: pager, groupBy: [alertname], groupWait: 1s, groupInterval: 2s}
          receivers:
          - name: pager
            webhookConfigs: [{url: "http://receiver.default.svc:8080", sendResolved: true}]
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Memory_change_neither_resolves_nor_repeats_a_firing_alert()
    {
        await using var run = await PrometheusRun.StartAsync(Token);
        await run.ApplyAsync(AlertDeliveryCheck.Receiver, Token);
        await run.CommitAsync("alertmanager.yaml", AlertmanagerRunHelpers.WriteAlertmanager("  alertmanagerConfigSelector: {}", 1), Token);
        await run.CommitAsync("route.yaml", Route, Token);
        await run.CommitAsync("rules.yaml", Rules, Token);
        await run.CommitAsync("main.yaml", Prometheus("200Mi"), Token);
        await run.ConvergedAsync(2, Token);
        await new AlertDeliveryCheck(run.ExecuteAsync).NotifiedAsync(2, Token);
        var oldUids = await ListUidsAsync(run);

        await run.CommitAsync("main.yaml", Prometheus("300Mi"), Token);
        await run.UntilAsync("one new pod", async _ => (await ListUidsAsync(run)).Except(oldUids).Any(), Token);
        await run.KillOperatorAsync();
        run.StartOperator();
        await run.UntilAsync("two new pods", async _ => (await ListUidsAsync(run)).Except(oldUids).Count() == 2, Token);
        await run.ConvergedAsync(2, Token);
        await run.UntilAsync("both alerts on the last replica", async _ => await CountFiringAlertsAsync(run) == 2, Token);

        var notifications = (await run.KubectlAsync(["logs", "receiver"], Token)).Split('\n').Where(line => line.Contains(" by "));
        Assert.Equal(["firing Watchdog", "firing CheckoutErrors"], notifications.Select(line => line.Split(" by ")[0]));
    }

    private static string Prometheus(string memory) =>
        PrometheusManifests.WritePrometheus(
            Binaries.Prometheus(Binaries.Newest),
            replicas: 2,
            $$"""
              resources: {requests: {memory: {{memory}} } }
              rules: {alert: {resendDelay: 3s} }
              alerting: {alertmanagers: [{name: alertmanager-operated, port: web}]}
            """
        );

    private static async Task<int> CountFiringAlertsAsync(PrometheusRun run) =>
        (await run.QueryAsync("prometheus-main-0", "/api/v1/alerts", Token))
            .GetProperty("alerts")
            .EnumerateArray()
            .Count(alert => alert.GetProperty("state").GetString() == "firing");

    private static async Task<string[]> ListUidsAsync(PrometheusRun run) =>
        (
            await run.KubectlAsync(
                ["get", "pods", "-l", "app.kubernetes.io/name=prometheus", "-o", "jsonpath={.items[*].metadata.uid}"],
                Token
            )
        ).Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
