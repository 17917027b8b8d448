using GitOpsOperator.EndToEnd.Tests.Prometheus;

namespace GitOpsOperator.EndToEnd.Tests.Alertmanager;

/// <summary>
/// Follows alerts from a rule in Git through real Prometheus and Alertmanager processes to a receiver that counts notifications.
/// </summary>
public sealed class AlertDeliveryTests
{
    private const string StatusPath = "status/default/alertmanager-main.yaml";

    /// <summary>
    /// The time to wait for a duplicate notification. It is the sum of the resend delay (10 s), the group wait (1 s), and the time that the
    /// last replica waits for its peers (30 s).
    /// </summary>
    private static readonly TimeSpan Repeats = TimeSpan.FromSeconds(41);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_alert_is_delivered_exactly_once_during_an_Alertmanager_rollout()
    {
        await using var run = await PrometheusRun.StartAsync(Token);
        await run.ApplyAsync(AlertDeliveryCheck.Receiver, Token);
        await run.CommitAsync("orders.yaml", PrometheusManifests.EtcdManifest, Token);
        await run.CommitAsync("monitor.yaml", PrometheusManifests.EtcdMonitor, Token);
        await run.CommitAsync("main.yaml", Prometheus, Token);
        await run.CommitAsync("alertmanager.yaml", Alertmanager(), Token);
        await run.CommitAsync("route.yaml", AlertDeliveryCheck.Route, Token);
        await run.ConvergedAsync(1, Token);
        await AlertmanagersConvergedAsync(run);

        var check = new AlertDeliveryCheck(run.ExecuteAsync);
        await run.CommitAsync("alerts.yaml", AlertDeliveryCheck.Rule, Token);
        await check.NotifiedAsync(4, Token);

        // Restart one replica manually, and then restart all replicas with a commit.
        var before = await UidsAsync(run);
        await run.KubectlAsync(["delete", "pod", "alertmanager-main-0", "--wait=false"], Token);
        await run.UntilAsync("the replica another", async _ => await ChangedAsync() == 1, Token);
        await AlertmanagersConvergedAsync(run);
        await run.CommitAsync("alertmanager.yaml", Alertmanager("  logLevel: debug"), Token);
        await run.UntilAsync("every replica another", async _ => await ChangedAsync() == 3, Token);
        await AlertmanagersConvergedAsync(run);

        var delivery = await check.SettledAsync(Repeats, Token);
        TestContext.Current.TestOutputHelper?.WriteLine($"{delivery}");
        Assert.Empty(delivery.Lost);
        Assert.Empty(delivery.Repeated);

        async Task<int> ChangedAsync() => (await UidsAsync(run)).Except(before).Count();
    }

    private static string Prometheus =>
        PrometheusManifests.WritePrometheus(
            Binaries.Prometheus(Binaries.Newest),
            more: """
              rules: {alert: {resendDelay: 10s}}
              alerting:
                alertmanagers:
                - {name: alertmanager-operated, port: web}
            """
        );

    private static string Alertmanager(string more = "") =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Alertmanager
            metadata:
              name: main
            spec:
              version: v{{Binaries.Alertmanager(Binaries.Newest)}}
              replicas: 3
              alertmanagerConfigSelector: {}
            {{more}}
            """;

    private static Task<string> AlertmanagersConvergedAsync(PrometheusRun run) =>
        run.UntilFileAsync(
            StatusPath,
            "three Alertmanagers converged",
            status =>
                status.Contains("phase: Converged", StringComparison.Ordinal)
                && status.Contains("summary: 3/3 ready", StringComparison.Ordinal),
            Token
        );

    private static async Task<IReadOnlyList<string>> UidsAsync(PrometheusRun run) =>
        (
            await run.KubectlAsync(
                ["get", "pods", "-l", "app.kubernetes.io/name=alertmanager", "-o", "jsonpath={.items[*].metadata.uid}"],
                Token
            )
        ).Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
