using GitOpsOperator.EndToEnd.Tests.Alertmanager;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.TestKit.GitHub;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

public sealed class CombinedPullRequestTests
{
    private const string Rule = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: down}
        spec: {groups: [{name: down, rules: [{alert: ServerDown, expr: 'up{job="prometheus-operated"} == 0'}]}]}
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [GitHubFact]
    public async Task Pull_requests_that_each_remove_one_of_two_monitors_are_held_until_an_approval()
    {
        await using var forge = await FakeGitHub.StartAsync();
        await using var run = await PrometheusRun.StartWithReviewsAsync(forge, Token);
        var manifest = PrometheusManifests.WritePrometheus(Binaries.Prometheus(Binaries.Newest));
        int[] numbers = [1, 2];
        foreach (var number in numbers)
        {
            await run.CommitAsync(
                $"{number}.yaml",
                PrometheusManifests.OwnMonitor.Replace("itself", $"m{number}", StringComparison.Ordinal),
                Token
            );
        }

        await run.CommitAsync("rule.yaml", Rule, Token);
        await run.CommitAsync("main.yaml", manifest, Token);
        await run.ConvergedAsync(1, Token);
        await run.UntilAsync("both targets", async _ => await CountTargetsAsync(run) == 2, Token);
        foreach (var number in numbers)
        {
            await OpenSafePullAsync(run, forge, number, $"{number}.yaml", content: null);
        }

        // No review can follow the first merge.
        forge.Before = _ => new(503, """{"message":"away"}""", new() { ["Retry-After"] = "1" });
        forge.Merge(1, await run.Clone.MergeAsync("pull-1", Token));
        await run.UntilAsync("one target", async _ => await CountTargetsAsync(run) == 1, Token);
        forge.Merge(2, await run.Clone.MergeAsync("pull-2", Token));
        await run.UntilStatusAsync("the hold", IsHeld, Token);
        forge.Before = _ => null;
        await run.UntilAsync(
            "the failure",
            _ => Task.FromResult(forge.OwnComments(2).Any(text => text.Contains("**Failed") && text.Contains("ServerDown"))),
            Token
        );

        var firstApproval = ReadApproval(await run.UntilStatusAsync("the hold", IsHeld, Token));
        await run.KillOperatorAsync();
        run.StartOperator();
        await run.CommitAsync("other.yaml", PrometheusManifests.Rule("other", "vector(1)"), Token);
        var held = await run.UntilStatusAsync("a hold of the push", text => IsHeld(text) && ReadApproval(text) != firstApproval, Token);
        Assert.Contains("ServerDown can no longer fire", StatusFiles.ParseReport(held)!.Blocker!.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain("cannot check", StatusFiles.ParseReport(held)!.Blocker!.Reason, StringComparison.Ordinal);
        Assert.Equal(1, await CountTargetsAsync(run));

        var digest = ReadApproval(held);
        var annotated = $"metadata:\n  annotations: {{gitops-operator.dev/approve: '{digest}'}}";
        await run.CommitAsync("main.yaml", manifest.Replace("metadata:", annotated, StringComparison.Ordinal), Token);
        await run.UntilAsync("no target", async _ => await CountTargetsAsync(run) == 0, Token);
    }

    [GitHubFact]
    public async Task Route_that_drops_a_newly_labeled_alert_is_held_until_the_label_is_corrected()
    {
        const string AlertmanagerStatus = "status/default/alertmanager-main.yaml";
        static string WriteRule(string team) =>
            Rule.Replace("== 0'", $"== 0', labels: {{namespace: default, team: {team}}}", StringComparison.Ordinal);
        static string WriteRoute(string children) =>
            $$"""
                apiVersion: monitoring.coreos.com/v1alpha1
                kind: AlertmanagerConfig
                metadata: {name: pager}
                spec:
                  route: {receiver: pager, routes: [{{children}}]}
                  receivers: [{name: pager, webhookConfigs: [{url: "http://receiver.default.svc:8080"}]}, {name: nobody}]
                """;
        await using var forge = await FakeGitHub.StartAsync();
        await using var run = await PrometheusRun.StartWithReviewsAsync(forge, Token);
        var alerting = "  alerting: {alertmanagers: [{name: alertmanager-operated, port: web}]}";
        await run.CommitAsync("route.yaml", WriteRoute(""), Token);
        await run.CommitAsync("alertmanager.yaml", AlertmanagerRunHelpers.WriteAlertmanager("  alertmanagerConfigSelector: {}", 1), Token);
        await run.CommitAsync("monitor.yaml", PrometheusManifests.OwnMonitor, Token);
        await run.CommitAsync("rule.yaml", WriteRule("shop"), Token);
        await run.CommitAsync("main.yaml", PrometheusManifests.WritePrometheus(Binaries.Prometheus(Binaries.Newest), 1, alerting), Token);
        await run.ConvergedAsync(1, Token);
        await AlertmanagerRunHelpers.ConvergedAsync(run, 1);
        await OpenSafePullAsync(run, forge, 1, "rule.yaml", WriteRule("web"));
        await OpenSafePullAsync(run, forge, 2, "route.yaml", WriteRoute("{receiver: nobody, matchers: [{name: team, value: web}]}"));

        forge.Before = _ => new(503, """{"message":"away"}""", new() { ["Retry-After"] = "1" });
        forge.Merge(1, await run.Clone.MergeAsync("pull-1", Token));
        await run.UntilAsync(
            "the new label",
            async _ => $"{await run.QueryAsync("prometheus-main-0", "/api/v1/rules", Token)}".Contains("\"team\":\"web\""),
            Token
        );
        forge.Merge(2, await run.Clone.MergeAsync("pull-2", Token));
        var held = await run.UntilFileAsync(AlertmanagerStatus, "the hold", IsHeld, Token);
        Assert.Contains("ServerDown", StatusFiles.ParseReport(held)!.Blocker!.Reason, StringComparison.Ordinal);

        await run.CommitAsync("rule.yaml", WriteRule("shop"), Token);
        await run.UntilFileAsync(AlertmanagerStatus, "the release", text => StatusFiles.ParseReport(text) is { Blocker: null }, Token);
    }

    private static async Task OpenSafePullAsync(PrometheusRun run, FakeGitHub forge, int number, string file, string? content)
    {
        await run.Clone.BranchAsync($"pull-{number}", Token);
        var head = await run.CommitAsync(file, content, Token);
        await run.Clone.PushAsAsync(forge.HeadRef(number), Token);
        await run.Clone.SwitchAsync("main", Token);
        forge.Open(number, head);
        await run.UntilAsync("the review", _ => Task.FromResult(forge.Statuses.Any(status => status.Commit == head)), Token);
        Assert.StartsWith("Safe", forge.Statuses.Last(status => status.Commit == head).Description, StringComparison.Ordinal);
    }

    private static bool IsHeld(string status) => StatusFiles.ParseReport(status)?.Blocker?.Rule == "worse-than-reviewed";

    private static string ReadApproval(string status) =>
        PrometheusManifests.ApprovalRegex().Match(StatusFiles.ParseReport(status)!.Blocker!.Remediation).Groups[1].Value;

    private static async Task<int> CountTargetsAsync(PrometheusRun run) =>
        (await run.QueryAsync("prometheus-main-0", "/api/v1/targets?state=active", Token))
            .GetProperty("activeTargets")
            .EnumerateArray()
            .Count(target => target.GetProperty("health").GetString() == "up");
}
