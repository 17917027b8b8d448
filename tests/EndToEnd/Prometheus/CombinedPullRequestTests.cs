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
            await run.Clone.BranchAsync($"pull-{number}", Token);
            var head = await run.CommitAsync($"{number}.yaml", null, Token);
            await run.Clone.PushAsAsync(forge.HeadRef(number), Token);
            await run.Clone.SwitchAsync("main", Token);
            forge.Open(number, head);
            await run.UntilAsync("the review", _ => Task.FromResult(forge.Statuses.Any(status => status.Commit == head)), Token);
            Assert.StartsWith("Safe", forge.Statuses.Last(status => status.Commit == head).Description, StringComparison.Ordinal);
        }

        // No review can follow the first merge.
        forge.Before = _ => new(503, """{"message":"away"}""", new() { ["Retry-After"] = "1" });
        forge.Merge(1, await run.Clone.MergeAsync("pull-1", Token));
        await run.UntilAsync("one target", async _ => await CountTargetsAsync(run) == 1, Token);
        forge.Merge(2, await run.Clone.MergeAsync("pull-2", Token));
        var held = await run.UntilStatusAsync(
            "the hold",
            text => StatusFiles.ParseReport(text)?.Blocker?.Rule == "worse-than-reviewed",
            Token
        );
        forge.Before = _ => null;
        await run.UntilAsync(
            "the failure",
            _ => Task.FromResult(forge.OwnComments(2).Any(text => text.Contains("**Failed") && text.Contains("ServerDown"))),
            Token
        );

        await run.KillOperatorAsync();
        run.StartOperator();
        var later = await run.CommitAsync("README.md", "Text", Token);
        var laterLines = () => run.Heard.SkipWhile(line => !line.Contains($"loaded revision {later}"));
        await run.UntilAsync(
            "a pass after the restart",
            _ => Task.FromResult(laterLines().Any(line => line.Contains("converged at"))),
            Token
        );
        await run.UntilStatusAsync("the same hold", text => text.Contains("ServerDown can no longer fire"), Token);
        Assert.Equal(1, await CountTargetsAsync(run));

        var digest = PrometheusManifests.ApprovalRegex().Match(StatusFiles.ParseReport(held)!.Blocker!.Remediation).Groups[1].Value;
        var annotated = $"metadata:\n  annotations: {{gitops-operator.dev/approve: '{digest}'}}";
        await run.CommitAsync("main.yaml", manifest.Replace("metadata:", annotated, StringComparison.Ordinal), Token);
        await run.UntilAsync("no target", async _ => await CountTargetsAsync(run) == 0, Token);
    }

    private static async Task<int> CountTargetsAsync(PrometheusRun run) =>
        (await run.QueryAsync("prometheus-main-0", "/api/v1/targets?state=active", Token))
            .GetProperty("activeTargets")
            .EnumerateArray()
            .Count(target => target.GetProperty("health").GetString() == "up");
}
