using System.Text.Json.Nodes;

namespace GitOpsOperator.Demo.Steps;

/// <summary>Proposes to drop some metrics, and checks that the plan names the alert that needs one of them.</summary>
internal static class SilencedAlertStep
{
    private const string Branch = "fewer-series";
    private const string Interval = "    interval: 2s";

    private const string Relabeling = """
            metricRelabelings:
            - {action: drop, sourceLabels: [__name__], regex: etcd_(debugging|server)_.*}
        """;

    public static async Task RunAsync(DemoContext context, CancellationToken cancellationToken)
    {
        context.Terminal.Print("The next change drops some metrics to save memory:");
        await context.Clone.BranchAsync(Branch, cancellationToken);
        await context.Clone.ReplaceAsync($"{PrometheusSteps.Folder}/main.yaml", Interval, $"{Interval}\n{Relabeling}", cancellationToken);
        context.Terminal.Diff(await context.Clone.DiffAsync(cancellationToken));
        await context.Clone.PushAsync("Drop unused etcd metrics", cancellationToken);
        var verdict = $"{JsonNode.Parse(await context.ShowRejectedPlanAsync(Branch, cancellationToken))!["verdict"]}";
        if (!verdict.Contains("Outage: OrdersMemberHasNoLeader", StringComparison.Ordinal))
        {
            throw new DemoFailedException($"The plan does not name the silenced alert. Its verdict is: {verdict}");
        }

        context.Terminal.Good("the plan caught the silenced alert, so the branch is not merged");
        await context.Clone.SwitchAsync("main", cancellationToken);
    }
}
