using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

[Tier(Tier.Long)]
public sealed class DeniedDiscoveryTests
{
    private const string OptionalMonitor = """
        apiVersion: monitoring.coreos.com/v1
        kind: PodMonitor
        metadata:
          name: caches
          labels: {health.gitops-operator.dev/targets: optional}
        spec:
          namespaceSelector: {any: true}
          selector: {matchLabels: {app: cache}}
          podMetricsEndpoints: [{port: metrics}]
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Optional_monitor_is_reported_only_while_Prometheus_may_not_list_pods()
    {
        await using var run = await PrometheusRun.StartAsync(Token);
        await run.KubectlAsync(["delete", "clusterrolebinding", "prometheus"], Token);
        await run.CommitAsync("monitor.yaml", OptionalMonitor, Token);
        await run.CommitAsync("main.yaml", WritePrometheus(Binaries.FindLatest("prometheus")), Token);

        var deniedStatus = await run.UntilStatusAsync("the monitor's problem", HasProblem, Token);
        Assert.Matches("PodMonitor default/caches.* has no targets", deniedStatus);

        await run.ApplyAsync(PrometheusAccess.Yaml, Token);
        var status = await run.UntilStatusAsync("the recovery", text => text.Contains("TargetsRecovered", StringComparison.Ordinal), Token);
        Assert.Contains("Every monitor has targets", status, StringComparison.Ordinal);
    }

    private static bool HasProblem(string status) => status.Contains("has no targets", StringComparison.Ordinal);
}
