using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Forge.Tests;

/// <summary>
/// Tests pull requests that would leave clusters unmanaged or would not be applied. The verdict must not describe them as safe or as having
/// no effect.
/// </summary>
[Tier(Tier.Long)]
public sealed class ClusterRemovalAndLimitTests
{
    private const string File = ReviewedRepository.File;

    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task Removed_manifest_gets_a_stops_managing_verdict()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: [(File, null), ("clusters/other.yaml", ReviewedRepository.Document(3, "other"))]);

        await repository.PassAsync();

        var status = Assert.Single(repository.Forge.Statuses);
        Assert.Equal("success", status.State);
        Assert.Matches(@"^Stops managing 1 of 2 clusters.* keep running.* \d+ step", status.Description);
    }

    [GitHubFact]
    public async Task Renamed_cluster_is_reported_as_new_and_empty()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: (File, ReviewedRepository.Document(3, "renamed")));

        await repository.PassAsync();

        Assert.Contains(
            "etcd/renamed will be a new, empty cluster. etcd/orders keeps running with its data",
            repository.Comment(7),
            StringComparison.Ordinal
        );
    }

    [GitHubFact]
    public async Task Changing_or_removing_more_clusters_than_the_limit_needs_approval()
    {
        const string Excess = "at the same time, which exceeds the limit of 2 (limits.clustersChangedAtOnce)";
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Limit = 2;
        string[] names = ["a", "b", "c"];
        repository.Git.Commit("More", [.. names.Select(name => ($"clusters/{name}.yaml", (string?)ReviewedRepository.Document(3, name)))]);
        await repository.FollowAsync();
        repository.Propose(7, files: [.. names.Select(name => ($"clusters/{name}.yaml", (string?)ReviewedRepository.Document(5, name)))]);
        repository.Propose(8, files: [.. names.Select(name => ($"clusters/{name}.yaml", (string?)null))]);

        await repository.PassAsync();

        Assert.Equal(
            [
                ("pending", $"Needs approval: 3 clusters would change {Excess}"),
                ("pending", $"Needs approval: 3 clusters were removed from Git {Excess}"),
            ],
            repository.Forge.Statuses.Select(status => (status.State, status.Description))
        );
        Assert.Contains("annotation gitops-operator.dev/approve", repository.Comment(8), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Removing_or_correcting_invalid_manifests_of_new_clusters_needs_no_approval()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Limit = 2;
        string[] names = ["a", "b", "c"];
        repository.Clusters.NeverCreated.UnionWith(names.Select(name => new ClusterKey("etcd", "default", name)));
        repository.Git.Commit("More", [.. names.Select(name => ($"clusters/{name}.yaml", (string?)ReviewedRepository.Document(0, name)))]);
        await repository.FollowAsync();
        repository.Propose(7, files: [.. names.Select(name => ($"clusters/{name}.yaml", (string?)ReviewedRepository.Document(3, name)))]);
        repository.Propose(8, files: [.. names.Select(name => ($"clusters/{name}.yaml", (string?)null))]);

        await repository.PassAsync();

        Assert.Equal(["success", "success"], repository.Forge.Statuses.Select(status => status.State));
    }

    [GitHubFact]
    public async Task Waves_lift_the_change_limit_and_the_comment_lists_their_order()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Limit = 2;
        repository.Waves = new([new("canary", null, ["etcd/b"], TimeSpan.FromMinutes(10), 0)], 1);
        string[] names = ["a", "b", "c"];
        repository.Git.Commit("More", [.. names.Select(name => ($"clusters/{name}.yaml", (string?)ReviewedRepository.Document(3, name)))]);
        await repository.FollowAsync();
        repository.Propose(7, files: [.. names.Select(name => ($"clusters/{name}.yaml", (string?)ReviewedRepository.Document(5, name)))]);

        await repository.PassAsync();

        var comment = repository.Comment(7);
        Assert.StartsWith("✅ **default/clusters** · **Safe", comment, StringComparison.Ordinal);
        Assert.Contains(
            "- wave 1 of 2 (canary): etcd/b. The next wave starts when every cluster in this wave has been healthy for 10m\n"
                + "- wave 2 of 2 (rest): etcd/a, etcd/c\n",
            comment,
            StringComparison.Ordinal
        );
    }

    [GitHubFact]
    public async Task Reviews_pause_while_another_Kubernetes_cluster_uses_the_same_operator_ID()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Conflict = new(SyncErrorKind.OtherCluster, "an operator in another Kubernetes cluster writes there");
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));

        await repository.PassAsync();
        Assert.Empty(repository.Forge.Statuses);
        Assert.Contains("another Kubernetes cluster", repository.Log, StringComparison.Ordinal);

        repository.Conflict = null;
        await repository.PassAsync();
        Assert.Single(repository.Forge.Statuses);
    }

    [GitHubFact]
    public async Task Cluster_owned_by_another_repository_is_rejected_without_planning()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Clusters.Others[EtcdTestStates.Orders] = "etcd/orders belongs to the repository 'a'";
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));

        await repository.PassAsync();

        Assert.Equal("failure", Assert.Single(repository.Forge.Statuses).State);
        Assert.Equal(0, repository.Clusters.Plans);
        Assert.Contains("belongs to the repository", repository.Comment(7), StringComparison.Ordinal);
    }
}
