using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using GitOpsOperator.Demo.Environments;

namespace GitOpsOperator.Demo.Steps;

/// <summary>Deploys a Prometheus from Git that monitors the etcd cluster, using prometheus-operator's monitor and rule kinds.</summary>
internal static partial class PrometheusSteps
{
    public const string Pod = "prometheus-main-0";
    private const string StatusPath = "status/default/prometheus-main.yaml";
    public const string Folder = "clusters/monitoring";
    private const string Api = "http://prometheus-operated.default.svc:9090/api/v1";

    private static string Documents(string version) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata:
              name: main
            spec:
              version: v{{version}}
              serviceAccountName: prometheus
              podMonitorSelector: {}
              ruleSelector: {}
              evaluationInterval: 2s
              # A restarted Alertmanager receives all firing alerts again within this delay.
              rules:
                alert: {resendDelay: 10s}
              securityContext: {fsGroup: 65534}
              storage:
                volumeClaimTemplate:
                  spec:
                    resources:
                      requests:
                        storage: 1Gi
            ---
            apiVersion: monitoring.coreos.com/v1
            kind: PodMonitor
            metadata:
              name: orders
            spec:
              selector:
                matchLabels:
                  gitops-operator.dev/cluster: orders
              podMetricsEndpoints:
              - port: metrics
                interval: 2s

            """;

    private const string Rule = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata:
          name: orders
        spec:
          groups:
          - name: orders
            rules:
            - alert: OrdersMemberHasNoLeader
              expr: etcd_server_has_leader == 0
              for: 1m

        """;

    /// <summary>Writes the manifests for the demo's first commit, so that Prometheus starts while the etcd cluster is forming.</summary>
    public static async Task PrepareAsync(DemoContext context, CancellationToken cancellationToken)
    {
        await PrometheusAccess.GrantAsync(context.Environment, cancellationToken);
        var folder = Directory.CreateDirectory(Path.Combine(context.Clone.Folder, Folder)).FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, "main.yaml"), Documents(context.Environment.NewestPrometheus), cancellationToken);
    }

    /// <summary>Commits an alerting rule, and checks with Prometheus's API that the rule is evaluated on the members' metrics.</summary>
    public static async Task AddRuleAsync(DemoContext context, CancellationToken cancellationToken)
    {
        await WriteAsync(context, "rule.yaml", Rule, cancellationToken);
        await context.ShowPlanAsync(Folder, cancellationToken);
        await context.Clone.PushAsync("Alert if a member has no leader", cancellationToken);
        context.Terminal.Print($"$ curl {Api}/rules");
        var rule = await PollAsync(context, "rules", FindEvaluatedRule, cancellationToken);
        context.Terminal.Quote($"name: {rule["name"]}, query: {rule["query"]}, health: {rule["health"]}, state: {rule["state"]}");
        var members = await PollAsync(
            context,
            "query?query=count(etcd_server_has_leader)",
            data => data["result"]!.AsArray().FirstOrDefault()?["value"]?[1],
            cancellationToken
        );
        context.Terminal.Good($"Prometheus has loaded the rule and evaluates it for {members} etcd members");
        await SilencedAlertStep.RunAsync(context, cancellationToken);
        if (!context.IsBrief)
        {
            await ConfirmReloadAsync(context, cancellationToken);
        }
    }

    /// <summary>The operator watches a reloaded server for 15 seconds, so the default demo runs its etcd steps before this check.</summary>
    public static async Task ConfirmReloadAsync(DemoContext context, CancellationToken cancellationToken)
    {
        await context.FileUntilAsync(
            StatusPath,
            "the operator to confirm the reload",
            text => text.Contains("reason: Reload", StringComparison.Ordinal) && StatusFile.Parse(text).Phase == "Converged",
            cancellationToken
        );
        await context.AsPlannedAsync(cancellationToken, onlyCluster: "prometheus/default/main");
    }

    /// <summary>Adds the Alertmanager to the manifest. Until that Alertmanager exists, this setting would degrade Prometheus.</summary>
    public static Task EnableAlertingAsync(DemoContext context, CancellationToken cancellationToken) =>
        context.Clone.ReplaceAsync(
            $"{Folder}/main.yaml",
            "  ruleSelector: {}",
            "  ruleSelector: {}\n  alerting:\n    alertmanagers:\n    - {name: alertmanager-operated, port: web}",
            cancellationToken
        );

    /// <summary>Commits an invalid rule and checks that the operator excludes only that rule.</summary>
    public static async Task BadRuleAsync(DemoContext context, CancellationToken cancellationToken)
    {
        var bad = Rule.Replace("name: orders", "name: careless", StringComparison.Ordinal).Replace("== 0", "==", StringComparison.Ordinal);
        await WriteAsync(context, "careless.yaml", bad, cancellationToken);
        await context.ShowPlanAsync(Folder, cancellationToken);
        await context.Clone.PushAsync("Add a rule with a syntax error", cancellationToken);
        var status = await context.FileUntilAsync(
            StatusPath,
            "the operator to skip the invalid rule",
            text => SkippedRule().IsMatch(text) && text.Contains("phase: Converged", StringComparison.Ordinal),
            cancellationToken
        );
        context.Terminal.Quote(status.Split('\n').First(line => SkippedRule().IsMatch(line)).Trim());
        await context.AsPlannedAsync(cancellationToken);
        context.Terminal.Good("all other rules and all targets are still active");
        File.Delete(Path.Combine(context.Clone.Folder, Folder, "careless.yaml"));
        await context.Clone.PushAsync("Remove the invalid rule", cancellationToken);
    }

    private static async Task WriteAsync(DemoContext context, string file, string text, CancellationToken cancellationToken)
    {
        await File.WriteAllTextAsync(Path.Combine(context.Clone.Folder, Folder, file), text, cancellationToken);
        context.Terminal.Diff(await context.Clone.DiffAsync(cancellationToken));
    }

    /// <summary>
    /// The health of a loaded rule is <c>unknown</c> until Prometheus has evaluated the rule. Recording rules are ignored, because the
    /// operator marks its rule files with one.
    /// </summary>
    private static JsonNode? FindEvaluatedRule(JsonNode data) =>
        data["groups"]!
            .AsArray()
            .SelectMany(group => group!["rules"]!.AsArray())
            .FirstOrDefault(rule => $"{rule!["type"]}" == "alerting" && $"{rule["health"]}" == "ok");

    /// <summary>Repeats an API request until <paramref name="find"/> returns a value from the response's data.</summary>
    private static async Task<JsonNode> PollAsync(
        DemoContext context,
        string path,
        Func<JsonNode, JsonNode?> find,
        CancellationToken cancellationToken
    )
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(DemoContext.StepDeadline);
        try
        {
            while (true)
            {
                var response = await context.Environment.ExecuteAsync(
                    ["curl", "-sS", "--fail", "--max-time", "10", $"{Api}/{path}"],
                    deadline.Token
                );
                if (find(JsonNode.Parse(response)!["data"]!) is { } value)
                {
                    return value;
                }

                await Task.Delay(500, deadline.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new DemoFailedException(
                $"Timed out after {DemoContext.StepDeadline.TotalSeconds} s waiting for a result from {Api}/{path}"
            );
        }
    }

    /// <summary>Matches the location and name that start the finding for the invalid rule.</summary>
    [GeneratedRegex(@"careless\.yaml:[0-9]+: PrometheusRule default/careless ")]
    private static partial Regex SkippedRule();
}
