using System.Text.Json;
using System.Text.RegularExpressions;
using GitOpsOperator.Demo.Environments;

namespace GitOpsOperator.Demo.Steps;

/// <summary>Deploys a Prometheus from Git that monitors the etcd cluster, using prometheus-operator's monitor and rule kinds.</summary>
internal static partial class PrometheusSteps
{
    public const string Pod = "prometheus-main-0";
    private const string StatusPath = "status/default/prometheus-main.yaml";
    public const string Folder = "clusters/monitoring";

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
              alerting:
                alertmanagers:
                - {name: alertmanager-operated, port: web}
              # A restarted Alertmanager receives all firing alerts again within this delay.
              rules:
                alert: {resendDelay: 10s}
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
            - record: orders:members_with_leader:sum
              expr: sum(etcd_server_has_leader)

        """;

    /// <summary>Checks that Prometheus discovers the etcd members, and then adds a rule, which requires no restart.</summary>
    public static async Task RunAsync(DemoContext context, CancellationToken cancellationToken)
    {
        await PrometheusAccess.GrantAsync(context.Environment, cancellationToken);
        Directory.CreateDirectory(Path.Combine(context.Clone.Folder, Folder));
        await WriteAsync(
            context,
            "main.yaml",
            Documents(context.Environment.NewestPrometheus),
            "Monitor orders with Prometheus",
            cancellationToken
        );
        await ConvergedAsync(context, "Prometheus has loaded the configuration", cancellationToken);
        await context.AsPlannedAsync(cancellationToken);
        var address = (
            await context.Environment.KubectlAsync(["get", "pod", Pod, "-o", "jsonpath={.status.podIP}"], cancellationToken)
        ).Trim();
        context.Terminal.Print($"The Prometheus web UI is available inside the sandbox at http://{address}:9090.");
        var up = await UntilAsync(context, address, "count(up{job=\"default/orders\"}==1)", cancellationToken);
        context.Terminal.Good($"Prometheus is scraping {up} of the etcd members");

        await WriteAsync(context, "rule.yaml", Rule, "Count members that have a leader", cancellationToken);
        var value = await UntilAsync(context, address, "orders:members_with_leader:sum", cancellationToken);
        await ConvergedAsync(context, "Prometheus has loaded the rule", cancellationToken);
        await context.AsPlannedAsync(cancellationToken);
        context.Terminal.Good($"the new rule is active without a restart: orders:members_with_leader:sum = {value}");
    }

    /// <summary>Commits an invalid rule and checks that the operator excludes only that rule.</summary>
    public static async Task BadRuleAsync(DemoContext context, CancellationToken cancellationToken)
    {
        var bad = Rule.Replace("name: orders", "name: careless", StringComparison.Ordinal)
            .Replace("sum(etcd_server_has_leader)", "sum(etcd_server_has_leader", StringComparison.Ordinal);
        await WriteAsync(context, "careless.yaml", bad, "Add a rule with a syntax error", cancellationToken);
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

    private static async Task WriteAsync(DemoContext context, string file, string text, string subject, CancellationToken cancellationToken)
    {
        await File.WriteAllTextAsync(Path.Combine(context.Clone.Folder, Folder, file), text, cancellationToken);
        context.Terminal.Diff(await context.Clone.DiffAsync(cancellationToken));
        await context.ShowPlanAsync(Folder, cancellationToken);
        await context.Clone.PushAsync(subject, cancellationToken);
    }

    private static async Task ConvergedAsync(DemoContext context, string outcome, CancellationToken cancellationToken)
    {
        await context.FileUntilAsync(
            StatusPath,
            $"confirmation that {outcome}",
            text => text.Contains("phase: Converged", StringComparison.Ordinal),
            cancellationToken
        );
        context.Terminal.Good($"status in Git: {outcome}");
    }

    /// <summary>Repeats a query until it has a result, and returns the value.</summary>
    private static async Task<string> UntilAsync(DemoContext context, string address, string query, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(TimeSpan.FromSeconds(120));
        try
        {
            while (true)
            {
                var response = await context.Environment.ExecuteAsync(
                    ["curl", "-sS", "--max-time", "10", $"http://{address}:9090/api/v1/query?query={Uri.EscapeDataString(query)}"],
                    deadline.Token
                );
                using var document = JsonDocument.Parse(response);
                var result = document.RootElement.GetProperty("data").GetProperty("result");
                if (result.GetArrayLength() > 0)
                {
                    return result[0].GetProperty("value")[1].GetString() ?? "";
                }

                await Task.Delay(500, deadline.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new DemoFailedException($"Prometheus returned no result for {query} within 120 s");
        }
    }

    /// <summary>Matches the location and name that start the finding for the invalid rule.</summary>
    [GeneratedRegex(@"careless\.yaml:[0-9]+: PrometheusRule default/careless ")]
    private static partial Regex SkippedRule();
}
