using System.Text.Json;

namespace GitOpsOperator.Demo.Steps;

/// <summary>Proposes alerting rules with two mistakes, and checks that the preview of the pull request finds both.</summary>
internal static class AlertPreviewStep
{
    private const string Branch = "more-alerts";
    private const string File = $"{PrometheusSteps.Folder}/alerts.yaml";
    private const string Misspelt = "etcd_server_has_leeder";

    /// <summary>The second rule lacks the label <c>namespace</c>, which the route of an AlertmanagerConfig requires.</summary>
    private const string NewRules = $$"""
            rules:
            - alert: MemberHasNoLeader
              expr: {{Misspelt}} == 0
              labels: {namespace: default}
            - alert: OrdersHasNoQuorum
              expr: sum(etcd_server_has_leader) < 2
        """;

    public static async Task RunAsync(DemoContext context, CancellationToken cancellationToken)
    {
        await context.Clone.BranchAsync(Branch, cancellationToken);
        await context.Clone.ReplaceAsync(File, "sum(etcd_server_has_leader) > 0", "etcd_server_has_leader > 0", cancellationToken);
        await context.Clone.ReplaceAsync(File, "    rules:", NewRules, cancellationToken);
        context.Terminal.Diff(await context.Clone.DiffAsync(cancellationToken));
        await context.Clone.PushAsync("Alert on each member of orders", cancellationToken);
        Verify(context.Terminal, await context.ShowBranchPlanAsync(Branch, cancellationToken));
    }

    /// <summary>Previews the same branch as a CI job would, with only the checkout and two URLs.</summary>
    public static async Task BacktestAsync(DemoContext context, CancellationToken cancellationToken)
    {
        string[] flags =
        [
            "--base=main",
            "--history=10m",
            $"--prometheus-url={await FindUrlAsync(PrometheusSteps.Pod, 9090)}",
            $"--alertmanager-url={await FindUrlAsync("alertmanager-main-0", 9093)}",
        ];
        context.Terminal.Print($"$ gitops-operator preview {PrometheusSteps.Folder} {string.Join(' ', flags)}");
        context.Terminal.Quote(await PreviewAsync("text"));
        Verify(context.Terminal, await PreviewAsync("json"));
        context.Terminal.Print("The reviewer asks for corrections, so the branch is not merged.");
        await context.Clone.SwitchAsync("main", cancellationToken);

        async Task<string> FindUrlAsync(string pod, int port)
        {
            var address = await context.Environment.KubectlAsync(["get", "pod", pod, "-o", "jsonpath={.status.podIP}"], cancellationToken);
            return $"http://{address}:{port}";
        }

        async Task<string> PreviewAsync(string format)
        {
            var result = await context.Environment.PreviewAsync(
                [Path.Combine(context.Clone.Folder, PrometheusSteps.Folder), .. flags, "--output", format],
                cancellationToken
            );
            return result.ExitCode == 1 ? result.Output : throw new DemoFailedException($"`preview` failed: {result.Error}{result.Output}");
        }
    }

    private static void Verify(Terminal terminal, string json)
    {
        var output = JsonSerializer.Deserialize<Preview>(json, JsonSerializerOptions.Web);
        var rules = (output?.AlertPreview ?? output)?.Rules ?? [];
        if (Find("OrdersHasMembers") is not { Firings: > 1, FormerSeries: 1, Route.Receivers: var receivers } changed)
        {
            throw Failure("the firings of the changed rule");
        }

        terminal.Good($"the changed rule would have fired {changed.Firings} times");
        var receiver = Array.Find(receivers, candidate => candidate.HasIntegrations) ?? throw Failure("the receiver of the changed rule");
        terminal.Good($"the changed rule reaches the receiver {receiver.Name}");
        if (Find("MemberHasNoLeader") is not { MissingMetrics: [Misspelt] } || Find("OrdersHasNoQuorum") is not { Route.Undelivered: true })
        {
            throw Failure("a warning about each mistake");
        }

        terminal.Good($"the preview found the misspelt metric {Misspelt}, and an alert that would notify no one");

        Rule? Find(string alert) => Array.Find(rules, rule => rule.Alert == alert);

        DemoFailedException Failure(string missing) => new($"The alert preview lacks {missing}:\n{json}");
    }

    /// <summary><c>plan</c> nests the same fields that <c>preview</c> prints.</summary>
    private sealed record Preview(Rule[]? Rules, Preview? AlertPreview);

    private sealed record Rule(string Alert, long? Firings, long? FormerSeries, string[] MissingMetrics, Route Route);

    private sealed record Route(Receiver[] Receivers, bool Undelivered);

    private sealed record Receiver(string Name, bool HasIntegrations);
}
