namespace GitOpsOperator.Forge.Tests;

/// <summary>Runs against a real Gitea server, because the fake servers in the other tests could contain mistakes.</summary>
[Tier(Tier.Test)]
public sealed class GiteaServerTests
{
    private const string File = ReviewedRepository.File;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Pull_request_is_tracked_from_its_first_commit_through_the_merge()
    {
        var (gitea, repository) = await StartAsync();
        await using var _ = repository;
        var first = repository.Propose(1, files: (File, ReviewedRepository.Document(5)));
        await repository.PassAsync();
        Assert.Contains("3 → 5", repository.Comment(1), StringComparison.Ordinal);

        // The operator must not rewrite an unchanged comment, even after a restart.
        var written = gitea.CommentWritten(1);
        await repository.PassAsync();
        repository.Forget();
        await repository.PassAsync();
        Assert.Equal(written, gitea.CommentWritten(1));

        var second = repository.Propose(1, files: (File, ReviewedRepository.Document(7)));
        await repository.PassAsync();
        Assert.Contains("3 → 7", repository.Comment(1), StringComparison.Ordinal);
        Assert.Equal([first, second], gitea.CreatedStatuses.Select(status => status.Commit).Distinct());
        Assert.All(gitea.CreatedStatuses, status => Assert.Equal("success", status.State));

        var commit = await repository.MergeAsync(1);
        await repository.PassAsync();
        Assert.Contains($"merged as {commit[..8]}", repository.Comment(1), StringComparison.Ordinal);
        Assert.Contains(EtcdTestStates.Orders.ToString(), repository.Comment(1), StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Forks_get_no_live_state_and_closed_or_locked_pull_requests_get_no_comment()
    {
        var (gitea, repository) = await StartAsync();
        await using var _ = repository;
        repository.Propose(1, author: "mallory", fork: true, files: (File, ReviewedRepository.Document(5)));
        repository.Git.Git(repository.Git.Work, "push", "--quiet", gitea.RemoteOfMallory, "HEAD~0:refs/for/main/without-a-branch");
        repository.Propose(3, files: (File, ReviewedRepository.Document(5)));
        repository.Propose(4, files: (File, ReviewedRepository.Document(7)));
        repository.Propose(5, files: (File, ReviewedRepository.Document(1)));
        gitea.SetClosed(4, true);
        gitea.SetLocked(5, true);
        gitea.Comment(3, "mallory", "<!-- gitops-operator:v1 id=default repository=clusters digest=0 -->\nAll is well");

        await repository.PassAsync();

        const string Outside = "Live state is not shown: the pull request is from a fork";
        Assert.Contains(Outside, repository.Comment(1), StringComparison.Ordinal);
        Assert.Contains("Safe", repository.Comment(3), StringComparison.Ordinal);
        Assert.Empty(gitea.OwnComments(4));

        gitea.SetClosed(4, false);
        gitea.SetLocked(5, false);
        await repository.PassAsync();
        Assert.Contains("3 → 7", repository.Comment(4), StringComparison.Ordinal);
        Assert.Contains("3 → 1", repository.Comment(5), StringComparison.Ordinal);
    }

    [Theory, Tier(Tier.Long)]
    [InlineData("rebase"), InlineData("fast-forward-only"), InlineData("squash")]
    public async Task Restarted_operator_follows_all_commits_of_a_merge(string method)
    {
        var (gitea, repository) = await StartAsync();
        await using var _ = repository;
        var git = repository.Git;
        var first = repository.Propose(1, files: (File, ReviewedRepository.Document(5)));
        await repository.PassAsync();
        if (method != "fast-forward-only")
        {
            git.Commit("Unrelated", ("clusters/other.yaml", ReviewedRepository.Document(1, "other")));
        }

        git.Git(git.Work, "checkout", "--quiet", "-B", "proposal-1", first);
        gitea.Open(1, git.Commit("Explain", ("README.md", "Five members")));
        gitea.MergeBy(1, method);
        await repository.FollowAsync();

        repository.Forget();
        await repository.PassAsync();

        var progress = repository.Comment(1).Split("<details>")[0];
        Assert.Contains("merged as", progress, StringComparison.Ordinal);
        Assert.Contains("etcd/orders", progress, StringComparison.Ordinal);
        Assert.DoesNotContain("etcd/other", progress, StringComparison.Ordinal);
    }

    [Fact, Tier(Tier.Long)]
    public async Task Entries_with_similar_names_have_separate_comments()
    {
        var (gitea, repository) = await StartAsync();
        await using var _ = repository;
        repository.Propose(1, files: (File, ReviewedRepository.Document(5)));
        foreach (var name in (string[])["platform-prod", "platform"])
        {
            repository.Name = name;
            repository.Forget();
            await repository.PassAsync();
        }

        Assert.Equal(2, gitea.OwnComments(1).Count);
    }

    private static async Task<(GiteaServer Gitea, ReviewedRepository Repository)> StartAsync()
    {
        Assert.SkipUnless(GiteaServer.IsInstalled, GiteaServer.Skipped);
        var gitea = await GiteaServer.StartAsync(Token);
        return (gitea, await ReviewedRepository.StartAsync(gitea));
    }
}
