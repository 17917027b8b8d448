using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Runs a Prometheus whose spec comes from the object that a chart renders.</summary>
public sealed class FollowChartTests
{
    private const string Target = "prometheus/main";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Server_follows_valid_changes_of_its_object_and_Git_holds_the_approvals()
    {
        await using var run = await PrometheusRun.StartAsync(Token, before: [MonitoringCrds.Of("Prometheus", "prometheuses")]);
        await CommitAsync(run, approval: "");
        await run.UntilStatusAsync("the missing object", status => status.Contains("does not exist", StringComparison.Ordinal), Token);

        await ChangeRetentionAsync(run, "10d", "Converged");
        await run.UntilConditionAsync(Target, "AllPodsReady", Token);
        await ChangeRetentionAsync(run, "soon", "DocumentUnusable");

        // The last accepted spec survives a restart, so rules from Git still arrive.
        await run.KillOperatorAsync();
        await run.CommitAsync("rule.yaml", PrometheusManifests.Rule("added", "vector(1)"), Token);
        run.StartOperator();
        await run.UntilAsync(
            "the rule",
            async _ => (await QueryAsync(run, "rules")).Contains("test:added", StringComparison.Ordinal),
            Token
        );

        await ChangeRetentionAsync(run, "2d", "NeedsApproval");
        Assert.Contains("\"10d\"", await QueryAsync(run, "status/runtimeinfo"));
        var blocked = await run.UntilStatusAsync("an approval request", PrometheusManifests.ApprovalRegex().IsMatch, Token);
        await CommitAsync(run, PrometheusManifests.ApprovalRegex().Match(blocked).Groups[1].Value);

        await run.UntilConditionAsync(Target, "Converged", Token);
        Assert.Contains("\"2d\"", await QueryAsync(run, "status/runtimeinfo"));
    }

    private static async Task<string> QueryAsync(PrometheusRun run, string path) =>
        $"{await run.QueryAsync("prometheus-main-0", $"/api/v1/{path}", Token)}";

    private static async Task ChangeRetentionAsync(PrometheusRun run, string retention, string expectedReason)
    {
        var fields = $"  paused: true\n  retention: {retention}";
        await run.ApplyAsync(PrometheusManifests.WritePrometheus(Binaries.Prometheus(Binaries.Newest), more: fields), Token);
        await run.UntilConditionAsync(Target, expectedReason, Token);
    }

    private static Task<string> CommitAsync(PrometheusRun run, string approval) =>
        run.CommitAsync(
            "main.yaml",
            $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main, annotations: {gitops-operator.dev/spec-from: Cluster, gitops-operator.dev/approve: "{{approval}}"} }
            """,
            Token
        );
}
