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

        string[] revision = ["--revision", $"refs/heads/{Branch}"];
        context.Terminal.Print($"Pushed branch {Branch}. On a pull request, the operator would post this plan as a comment:");
        context.Terminal.Print($"$ gitops-operator plan {string.Join(' ', revision)} --output markdown");
        context.Terminal.Quote(await context.PlanAsync(revision, "markdown", cancellationToken));
        Verify(context.Terminal, await context.PlanAsync(revision, "json", cancellationToken));

        context.Terminal.Print("The reviewer asks for corrections, so the branch is not merged.");
        await context.Clone.SwitchAsync("main", cancellationToken);
    }

    private static void Verify(Terminal terminal, string json)
    {
        var rules = JsonSerializer.Deserialize<Plan>(json, JsonSerializerOptions.Web)?.AlertPreview?.Rules ?? [];
        if (Find("OrdersHasMembers") is not { Series: > 1, FormerSeries: 1, Route.Receivers: var receivers } changed)
        {
            throw Failure("the series counts of the changed rule");
        }

        terminal.Good($"Prometheus returns {changed.Series} series for the changed rule, and {changed.FormerSeries} for the old rule");
        var receiver = Array.Find(receivers, candidate => candidate.HasIntegrations) ?? throw Failure("the receiver of the changed rule");
        terminal.Good($"amtool routes the changed rule to the receiver {receiver.Name}");
        if (Find("MemberHasNoLeader") is not { MissingMetrics: [Misspelt] } || Find("OrdersHasNoQuorum") is not { Route.Undelivered: true })
        {
            throw Failure("a warning about each mistake");
        }

        terminal.Good($"the preview found the misspelt metric {Misspelt}, and an alert that would notify no one");

        Rule? Find(string alert) => Array.Find(rules, rule => rule.Alert == alert);

        DemoFailedException Failure(string missing) => new($"The alert preview lacks {missing}:\n{json}");
    }

    private sealed record Plan(Preview? AlertPreview);

    private sealed record Preview(Rule[] Rules);

    private sealed record Rule(string Alert, long? Series, long? FormerSeries, string[] MissingMetrics, Route Route);

    private sealed record Route(Receiver[] Receivers, bool Undelivered);

    private sealed record Receiver(string Name, bool HasIntegrations);
}
