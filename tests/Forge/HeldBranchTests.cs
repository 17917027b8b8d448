namespace GitOpsOperator.Forge.Tests;

/// <summary>
/// Tests reviews while the target branch changes more clusters than the limit allows. All clusters then remain at an earlier revision.
/// </summary>
[Tier(Tier.Test)]
public sealed partial class HeldBranchTests
{
    [GitHubFact]
    [Tier(Tier.Long)]
    public async Task Pull_request_is_counted_and_planned_together_with_held_commits()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Limit = 1;
        repository.Clusters.HeldAt = repository.Git.Commit("Three clusters", Cluster("a", 3), Cluster("b", 3), Cluster("c", 3));
        repository.Git.Commit("Two of them grow", Cluster("a", 5), Cluster("b", 5));
        await repository.FollowAsync();

        Assert.StartsWith(
            "Needs approval: 3 clusters would change",
            await ReviewAsync(repository, 1, Cluster("c", 5)),
            StringComparison.Ordinal
        );
        Assert.Equal("No clusters are affected", await ReviewAsync(repository, 2, Cluster("a", 3), Cluster("b", 3)));
        Assert.StartsWith(
            "Needs approval: 2 clusters",
            await ReviewAsync(repository, 3, ("README.md", "Read me")),
            StringComparison.Ordinal
        );

        var (path, document) = Cluster("a", 5);
        var approval = $"annotations: {{gitops-operator.dev/approve: \"{Digest().Match(repository.Comment(3)).Value}\"}}\n  name: a";
        var approving = await ReviewAsync(repository, 4, (path, document!.Replace("name: a", approval, StringComparison.Ordinal)));
        Assert.Matches("^Safe: .+ for 2 of 4 clusters$", approving);

        repository.Clusters.AppliedRevision = await repository.MergeAsync(4);
        repository.Clusters.HeldAt = null;
        await repository.PassAsync();
        var progress = repository.Comment(4).Split("<details")[0];
        Assert.Contains("etcd/a", progress, StringComparison.Ordinal);
        Assert.Contains("etcd/b", progress, StringComparison.Ordinal);
    }

    private static (string Path, string? Content) Cluster(string name, int size) =>
        ($"clusters/{name}.yaml", ReviewedRepository.Document(size, name));

    /// <returns>The description of the commit status.</returns>
    private static async Task<string> ReviewAsync(ReviewedRepository repository, int number, params (string Path, string? Content)[] files)
    {
        var head = repository.Propose(number, files: files);
        await repository.PassAsync();
        return repository.Forge.Statuses.Last(status => status.Commit == head).Description;
    }

    [GeneratedRegex(@"\b[0-9a-f]{16}\b")]
    private static partial Regex Digest();
}
