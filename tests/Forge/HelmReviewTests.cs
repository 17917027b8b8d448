using GitOpsOperator.TestKit.Charts;

namespace GitOpsOperator.Forge.Tests;

/// <summary>The status and the comment of a pull request whose Helm release cannot be rendered.</summary>
[Tier(Tier.Test)]
public sealed class HelmReviewTests
{
    private const string Follower = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, namespace: monitoring, annotations: {gitops-operator.dev/spec-from: Cluster}}
        """;

    [GitHubFact]
    public async Task Release_of_a_followed_server_is_pending_and_its_merge_is_not_reported_as_done()
    {
        await using var repository = await StartAsync("https://charts.invalid");
        repository.Propose(7, files: ("stack.yaml", Release("kube-prometheus-stack", "2.0.0")));

        await repository.PassAsync();

        Assert.Equal("pending", Assert.Single(repository.Forge.Statuses).State);
        Assert.Contains("Unknown", repository.Headline(7));
        Assert.Contains("helm.locations", repository.Comment(7));

        await repository.MergeAsync(7);
        await repository.PassAsync();

        Assert.Contains("Incomplete: 1 cluster left to follow its Helm release", repository.Headline(7));
    }

    [GitHubFact]
    public async Task Direct_push_of_an_upgrade_and_its_approval_is_not_a_successful_rollout()
    {
        await using var repository = await StartAsync("https://charts.invalid");
        repository.ReportsRollouts = true;
        repository.Forget();
        await repository.PassAsync();
        var approvedFollower = Follower.Replace("Cluster}", "Cluster, gitops-operator.dev/approve: 0123456789abcdef}");
        var commit = repository.Git.Commit(
            "Upgrade",
            ("main.yaml", approvedFollower),
            ("stack.yaml", Release("kube-prometheus-stack", "2.0.0"))
        );
        await repository.FollowAsync();
        repository.Clusters.AppliedRevision = commit;
        var server = new ClusterKey("prometheus", "monitoring", "main");
        repository.Clusters.Reports[server] = ClusterReport.CreateUnobserved(server, commit) with { Phase = ClusterPhase.Converged };

        await repository.PassAsync();

        Assert.Contains("left to follow its Helm release", repository.Forge.Statuses.Last().Description);
    }

    [GitHubFact]
    public async Task Unrelated_release_passes_without_a_comment_even_if_only_safe_verdicts_may_pass()
    {
        await using var repository = await StartAsync("https://charts.invalid");
        repository.VerdictRules.Add(new(Authors: [], Verdicts: ["safe"]));
        repository.Forget();
        repository.Propose(7, files: ("app.yaml", Release("shop", "2.0.0")));

        await repository.PassAsync();

        Assert.Equal("success", Assert.Single(repository.Forge.Statuses).State);
        Assert.Empty(repository.StandIn.OwnComments(7));
    }

    [GitHubFact]
    public async Task Failed_search_for_releases_is_unknown()
    {
        await using var repository = await StartAsync("https://charts.invalid");
        repository.ChartSettings.Limits = new() { MaxFiles = 1 };
        repository.Forget();
        repository.Propose(7, files: ("stack.yaml", Release("kube-prometheus-stack", "2.0.0")));

        await repository.PassAsync();

        Assert.Contains("Unknown", repository.Headline(7));
        Assert.Contains("cannot tell whether its Helm release changes", repository.Comment(7));
    }

    [GitHubFact]
    public async Task Chart_is_downloaded_only_for_a_trusted_author()
    {
        await using var server = await ChartRepositoryServer.StartAsync();
        await using var repository = await StartAsync(server.Url);
        repository.ChartSettings.Helm = new() { Locations = [new() { Url = server.Url }] };
        repository.Forget();
        repository.Propose(7, "mallory", fork: true, ("stack.yaml", Release("kube-prometheus-stack", "2.0.0")));

        await repository.PassAsync();

        Assert.Empty(server.Requests);
        Assert.Equal("pending", Assert.Single(repository.Forge.Statuses).State);

        repository.Propose(8, files: ("stack.yaml", Release("kube-prometheus-stack", "2.0.0")));
        await repository.PassAsync();

        Assert.NotEmpty(server.Requests);
        Assert.Contains("Unknown", repository.Headline(8));
    }

    internal static async Task<ReviewedRepository> StartAsync(string chartUrl)
    {
        var repository = await ReviewedRepository.StartAsync();
        var source =
            $"apiVersion: source.toolkit.fluxcd.io/v1\nkind: HelmRepository\nmetadata: {{name: charts}}\nspec: {{url: '{chartUrl}'}}";
        repository.Git.Commit(
            "Follow a chart",
            ("main.yaml", Follower),
            ("source.yaml", source),
            ("stack.yaml", Release("kube-prometheus-stack", "1.0.0"))
        );
        await repository.FollowAsync();
        return repository;
    }

    internal static string Release(string chart, string version) =>
        $$"""
            apiVersion: helm.toolkit.fluxcd.io/v2
            kind: HelmRelease
            metadata: {name: {{chart}}, namespace: monitoring}
            spec:
              chart:
                spec: {chart: {{chart}}, version: {{version}}, sourceRef: {kind: HelmRepository, name: charts} }
            """;
}
