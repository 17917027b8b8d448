using GitOpsOperator.Operator.Outputs.StatusBranch;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Follows monitoring problems from real Prometheus processes to the status branch, the CLI and the rollout.</summary>
public sealed class PrometheusHealthTests
{
    private const string Cluster = "prometheus/main";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Problems_are_reported_and_only_a_new_problem_stops_a_restart()
    {
        await using var run = await PrometheusRun.StartAsync(Token);
        var typo = PrometheusManifests
            .OwnMonitor.Replace("name: itself", "name: typo", StringComparison.Ordinal)
            .Replace("port: web", "port: metrics", StringComparison.Ordinal);
        var working = PrometheusManifests.WritePrometheus(
            Binaries.Prometheus(Binaries.Newest),
            replicas: 2,
            more: "  alerting: {alertmanagers: [{name: missing, port: web}]}"
        );
        await run.CommitAsync("monitors.yaml", $"{PrometheusManifests.OwnMonitor}\n---\n{typo}", Token);
        await run.CommitAsync("main.yaml", working, Token);

        await run.UntilStatusAsync("both problems", HasBothProblems, Token);
        await run.UntilFileAsync(
            StatusOverview.SummaryPath,
            "a degraded row",
            text => text.Contains("| Degraded |", StringComparison.Ordinal),
            Token
        );
        await run.UntilAsync(
            "the cause in explain",
            async token => (await run.ExplainAsync(Cluster, token)).Contains("have no port \"metrics\"", StringComparison.Ordinal),
            Token
        );

        // The default ServiceAccount may not discover targets.
        var before = await GetUidAsync(run);
        await run.CommitAsync(
            "main.yaml",
            working.Replace("AccountName: prometheus", "AccountName: default", StringComparison.Ordinal),
            Token
        );
        var blocked = await run.UntilStatusAsync(
            "a worse canary",
            text => StatusFiles.ParseReport(text)?.Blocker?.Rule == "canary-worse",
            Token
        );
        Assert.Contains("default/itself", StatusFiles.ParseReport(blocked)!.Blocker!.Reason, StringComparison.Ordinal);

        await run.CommitAsync("main.yaml", working, Token);
        await run.ConvergedAsync(2, Token);
        Assert.Equal(before, await GetUidAsync(run));
    }

    private static bool HasBothProblems(string text) =>
        StatusFiles.ParseReport(text) is { Degradation.Reason: "NoAlertmanager" } report
        && report.History.Any(entry => entry is { Reason: "MonitorsWithoutTargets", IsWarning: true });

    private static Task<string> GetUidAsync(PrometheusRun run) =>
        run.KubectlAsync(["get", "pod", "prometheus-main-0", "-o", "jsonpath={.metadata.uid}"], Token);
}
