using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.TestKit.Manifests;
using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Tests rule files that become invalid, also while the operator is down.</summary>
public sealed class PrometheusInvalidRuleTests
{
    [Fact]
    public async Task Invalid_rule_keeps_its_last_known_good_version_after_an_operator_restart()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        await run.CommitAsync("main.yaml", WritePrometheus(Binaries.Prometheus(Binaries.Newest)), cancellationToken);
        await run.CommitAsync("rule.yaml", Rule("pay", "vector(1)"), cancellationToken);
        await run.CommitAsync("large.yaml", Rule("large", "vector(3)"), cancellationToken);
        await run.ConvergedAsync(1, cancellationToken);

        await run.KillOperatorAsync();
        await run.CommitAsync("rule.yaml", Rule("pay", "vector(1"), cancellationToken);
        await run.CommitAsync("other.yaml", Rule("other", "vector(2)"), cancellationToken);
        await run.CommitAsync("large.yaml", "version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 12\n", cancellationToken);
        run.StartOperator();

        await run.UntilStatusAsync(
            "the slip with its place",
            status => status.Contains("clusters/rule.yaml:1: PrometheusRule default/pay keeps its last", StringComparison.Ordinal),
            cancellationToken
        );
        await run.UntilAsync(
            "all rules at work",
            async token =>
                (await run.QueryAsync("prometheus-main-0", "/api/v1/rules", token)).ToString() is var rules
                && rules.Contains("test:pay", StringComparison.Ordinal)
                && rules.Contains("test:other", StringComparison.Ordinal)
                && rules.Contains("test:large", StringComparison.Ordinal),
            cancellationToken
        );
        await run.UntilFileAsync(
            "status/default/prometheus-main-parts.md",
            "a row of each",
            parts =>
                parts.Contains("| PrometheusRule default/pay | using the last known good version: promtool", StringComparison.Ordinal)
                && parts.Contains("| PrometheusRule default/other | active since ", StringComparison.Ordinal),
            cancellationToken
        );
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Misspelled_resources_show_their_running_and_refused_commits_also_after_a_restart()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        await run.CommitAsync("main.yaml", WritePrometheus(Binaries.Prometheus(Binaries.Newest)), cancellationToken);
        var rule = await run.CommitAsync("rule.yaml", Rule("pay", "vector(1)"), cancellationToken);
        var monitor = await run.CommitAsync("monitor.yaml", OwnMonitor, cancellationToken);
        await UntilRowAsync("ServiceMonitor default/itself", monitor, refused: null);

        var badRule = await run.CommitAsync("rule.yaml", Rule("pay", "vector(1)").Replace("groups", "gruops"), cancellationToken);
        var badMonitor = await run.CommitAsync("monitor.yaml", OwnMonitor.Replace("ServiceMonitor", "ServiceMonitr"), cancellationToken);

        await UntilRowAsync("PrometheusRule default/pay", rule, badRule);
        await UntilRowAsync("ServiceMonitor default/itself", monitor, badMonitor);
        await run.UntilFileAsync("README.md", "a degraded server", text => text.Contains("| Degraded |"), cancellationToken);

        await run.KillOperatorAsync();
        var worseRule = await run.CommitAsync("rule.yaml", Rule("pay", "vector(1"), cancellationToken);
        run.StartOperator();

        await UntilRowAsync("PrometheusRule default/pay", rule, worseRule);
        await UntilRowAsync("ServiceMonitor default/itself", monitor, badMonitor);

        Task UntilRowAsync(string name, string running, string? refused) =>
            run.UntilFileAsync(
                "status/default/prometheus-main-parts.md",
                $"{name} runs {running} and refuses {refused}",
                parts =>
                    parts.Split('\n').Any(row => row.StartsWith($"| {name} ") && row.EndsWith($"| {running[..8]} | {refused?[..8]} |")),
                cancellationToken
            );
    }

    /// <summary>A recording rule must not have the field <c>for</c>.</summary>
    [Fact]
    public async Task Invalid_rule_in_the_cluster_stays_loaded_after_an_operator_restart()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken, before: [MonitoringCrds.Of("PrometheusRule")]);
        await run.CommitAsync("main.yaml", WritePrometheus(Binaries.Prometheus(Binaries.Newest)), cancellationToken);
        await ApplyRuleAsync("pay", "");
        await run.ConvergedAsync(1, cancellationToken);
        await UntilAcceptedAsync("True");

        await run.KillOperatorAsync();
        await ApplyRuleAsync("pay", ", for: 5m");
        await ApplyRuleAsync("other", "");
        run.StartOperator();

        // The new rule proves that Prometheus has loaded files that the restarted operator rendered.
        var rules = "";
        await run.UntilAsync(
            "the new rule",
            async token =>
            {
                rules = (await run.QueryAsync("prometheus-main-0", "/api/v1/rules", token)).ToString();
                return rules.Contains("test:other", StringComparison.Ordinal);
            },
            cancellationToken
        );
        Assert.Contains("test:pay", rules, StringComparison.Ordinal);
        await UntilAcceptedAsync("False");
        await run.UntilStatusAsync(
            "a degraded status",
            text =>
                StatusFiles.ParseReport(text)?.Conditions.Any(item => item is { Type: "Degraded", Reason: "ObjectsWithFaults" }) == true,
            cancellationToken
        );

        Task ApplyRuleAsync(string name, string more) =>
            run.ApplyAsync(
                $$"""
                apiVersion: monitoring.coreos.com/v1
                kind: PrometheusRule
                metadata: {name: {{name}}, namespace: default}
                spec: {groups: [{name: {{name}}, rules: [{record: "test:{{name}}", expr: up{{more}} }]}]}
                """,
                cancellationToken
            );

        Task UntilAcceptedAsync(string status) =>
            run.UntilAsync(
                $"Accepted: {status} on the rule",
                async token =>
                    await run.KubectlAsync(
                        ["get", "prometheusrule", "pay", "-o", "jsonpath={.status.bindings[*].conditions[*].status}"],
                        token
                    ) == status,
                cancellationToken
            );
    }
}
