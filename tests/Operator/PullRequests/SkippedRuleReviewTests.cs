using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.OperatorKit.Tools;
using GitOpsOperator.TestKit.GitHub;

namespace GitOpsOperator.Operator.Tests.PullRequests;

/// <summary>Runs a complete operator with a real promtool to review rules that are valid YAML but that Prometheus rejects.</summary>
[Tier(Tier.Long)]
public sealed class SkippedRuleReviewTests : IDisposable
{
    private const string Prometheus = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main}
        spec: {replicas: 1, ruleSelector: {}}
        """;

    private readonly TestRepository _git = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _git.Dispose();

    [GitHubFact]
    public async Task Pull_request_fails_only_if_a_rule_that_it_adds_or_edits_would_be_skipped()
    {
        await using var forge = await FakeGitHub.StartAsync();
        await using var world = await OperatorWorld.StartAsync();
        _git.Commit("Monitoring", ("main.yaml", Prometheus), Rule("sound", "up == 0"), Rule("faulty", "up = 0"));
        var added = Propose(forge, 1, Rule("added", "rate(up)"));
        var broken = Propose(forge, 2, Rule("sound", "up = 1"));
        var stillFaulty = Propose(forge, 3, Rule("faulty", "up = 2"));
        var harmless = Propose(forge, 4, Rule("sound", "up == 1"));

        await StartOperatorAsync(world, forge);

        foreach (var (number, head, rule) in new[] { (1, added, "added"), (2, broken, "sound"), (3, stillFaulty, "faulty") })
        {
            Assert.Equal(("failure", "Refused: 1 manifest would be skipped because of errors"), await StatusAsync(forge, head));
            Assert.Contains($"PrometheusRule default/{rule} is skipped", forge.OwnComments(number).Single(), StringComparison.Ordinal);
        }

        // A rule that was already invalid does not fail an unrelated pull request.
        Assert.Equal("success", (await StatusAsync(forge, harmless)).State);
    }

    [GitHubFact]
    public async Task Rule_change_for_a_paused_Prometheus_passes_unless_the_rule_would_be_skipped()
    {
        await using var forge = await FakeGitHub.StartAsync();
        await using var world = await OperatorWorld.StartAsync();
        _git.Commit("Monitoring", ("main.yaml", Prometheus.Replace("replicas: 1", "replicas: 1, paused: true", StringComparison.Ordinal)));
        var sound = Propose(forge, 1, Rule("added", "up == 0"));
        var faulty = Propose(forge, 2, Rule("added", "rate(up)"));

        await StartOperatorAsync(world, forge);

        Assert.Equal(("success", "Suspended: 1 of 1 changed cluster will not be updated until resumed"), await StatusAsync(forge, sound));
        Assert.Equal("failure", (await StatusAsync(forge, faulty)).State);
    }

    [GitHubFact]
    public async Task Alert_preview_is_advisory_and_only_for_trusted_authors()
    {
        await using var forge = await FakeGitHub.StartAsync();
        await using var world = await OperatorWorld.StartAsync();
        _git.Commit("Monitoring", ("main.yaml", Prometheus));
        var trusted = Propose(forge, 1, Rule("added", "up == 0"));
        forge.Open(2, Propose(forge, 2, Rule("added", "up == 1")), fork: true);

        await StartOperatorAsync(world, forge);

        Assert.Equal("success", (await StatusAsync(forge, trusted)).State);
        await Eventually.TrueAsync(() => forge.OwnComments(2).Count > 0, "a comment on the fork", Token);
        Assert.Contains("no notification will be sent", forge.OwnComments(1).Single(), StringComparison.Ordinal);
        Assert.DoesNotContain("Alert preview", forge.OwnComments(2).Single(), StringComparison.Ordinal);
    }

    private static (string Path, string? Content) Rule(string name, string expression) =>
        (
            $"{name}.yaml",
            $$$"""
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata: {name: {{{name}}}}
            spec: {groups: [{name: a, rules: [{alert: Down, expr: "{{{expression}}}"}]}]}
            """
        );

    /// <summary>Waits for the first final commit status. The status is pending until the operator has observed the cluster.</summary>
    private static async Task<(string State, string? Description)> StatusAsync(FakeGitHub forge, string head)
    {
        await Eventually.TrueAsync(
            () => forge.Statuses.Any(status => status.Commit == head && status.State != "pending"),
            "a verdict",
            Token
        );
        var verdict = forge.Statuses.First(status => status.Commit == head && status.State != "pending");
        return (verdict.State, verdict.Description);
    }

    private string Propose(FakeGitHub forge, int number, (string Path, string? Content) file)
    {
        _git.Git(_git.Work, "checkout", "--quiet", "-b", $"proposal-{number}", "main");
        var head = _git.Commit($"Proposal {number}", file);
        _git.Git(_git.Work, "push", "--quiet", "origin", $"HEAD:{forge.HeadRef(number)}");
        _git.Git(_git.Work, "checkout", "--quiet", "main");
        forge.Open(number, head);
        return head;
    }

    private async Task StartOperatorAsync(OperatorWorld world, FakeGitHub forge) =>
        await world.StartOperatorAsync("operator", configure: configuration =>
        {
            var prometheus = configuration.Modules.Select(module => module.Options?.Values).OfType<PrometheusOptions>().Single();
            prometheus.Enabled = true;
            prometheus.Promtool = Promtool.Versions;
            var repository = configuration.Repositories.Single();
            repository.Url = _git.FileUrl;
            repository.PullRequests = new()
            {
                Api = $"{forge.Api}",
                Repository = forge.Repository,
                TokenFile = world.Write("token", forge.AcceptedToken),
                Interval = TimeSpan.FromSeconds(1),
            };
        });
}
