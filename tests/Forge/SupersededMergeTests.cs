namespace GitOpsOperator.Forge.Tests;

/// <summary>A later commit ends the tracking of a merged pull request only if it replaces all of the merged changes.</summary>
[Tier(Tier.Long)]
public sealed class SupersededMergeTests
{
    private const string Prometheus = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main}
        spec: {ruleSelector: {}}
        """;

    private static readonly ClusterKey Main = new("prometheus", "default", "main");

    /// <param name="edited">The rules that a later commit adds or edits. The pull request adds the rules a and b, and a is skipped.</param>
    [GitHubTheory]
    [InlineData("other", "**Waiting: 1 cluster on hold")]
    [InlineData("b", "**Waiting: 1 cluster on hold")]
    [InlineData("a", "**Incomplete: 1 cluster updated, but changed again")]
    [InlineData("a b", "**Incomplete: 1 cluster superseded")]
    public async Task Merged_rule_is_tracked_until_a_later_commit_edits_that_rule(string edited, string heading)
    {
        await using var repository = await ReviewedRepository.StartAsync();
        var own = repository.Git.Commit("A Prometheus", ("main.yaml", Prometheus));
        await repository.FollowAsync();
        repository.Propose(7, fork: true, files: [Rule("a", "up == 0"), Rule("b", "up == 0")]);
        await repository.PassAsync();
        await repository.MergeAsync(7);
        repository.Clusters.AppliedRevision = repository.Git.Commit("Later", [.. edited.Split(' ').Select(name => Rule(name, "up == 1"))]);
        await repository.FollowAsync();
        repository.Clusters.Reports[Main] = ClusterReport.CreateUnobserved(Main, own) with
        {
            Phase = ClusterPhase.Converged,
            Skipped = [SkippedResource.Create("a.yaml:1", "PrometheusRule default/a", "refused")],
        };

        await repository.PassAsync();

        Assert.StartsWith(heading, repository.Headline(7), StringComparison.Ordinal);
    }

    [GitHubTheory]
    [InlineData(true, "**Incomplete: 1 cluster updated, but blocked")]
    [InlineData(false, "**Waiting")]
    public async Task Loaded_rule_does_not_fail_although_an_earlier_commit_blocks_the_server(bool isLoaded, string heading)
    {
        await using var repository = await ReviewedRepository.StartAsync();
        var earlier = repository.Git.Commit("A Prometheus", ("main.yaml", Prometheus));
        await repository.FollowAsync();
        repository.Propose(7, fork: true, files: Rule("a", "up == 0"));
        await repository.PassAsync();
        repository.Clusters.AppliedRevision = await repository.MergeAsync(7);
        repository.Clusters.Reports[Main] = ClusterReport.CreateUnobserved(Main, earlier) with
        {
            Blocker = new(new("replacement-cannot-start"), "Cause", "Fix"),
            SelectedResources = [new("PrometheusRule default/a", "a.yaml:1", isLoaded, "")],
        };

        await repository.PassAsync();

        Assert.StartsWith(heading, repository.Headline(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Later_change_to_another_field_of_the_cluster_does_not_end_tracking()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: (ReviewedRepository.File, ReviewedRepository.Document(5)));
        await repository.PassAsync();
        await repository.MergeAsync(7);
        var upgraded = ReviewedRepository.Document(5).Replace("3.5.16", "3.5.30", StringComparison.Ordinal);
        repository.Clusters.AppliedRevision = repository.Git.Commit("Later", (ReviewedRepository.File, upgraded));
        await repository.FollowAsync();

        await repository.PassAsync();

        Assert.StartsWith("**In progress: 1 cluster", repository.Headline(7), StringComparison.Ordinal);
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
}
