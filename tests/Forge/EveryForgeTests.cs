namespace GitOpsOperator.Forge.Tests;

/// <summary>Tests that pull request reviews behave identically on Gitea and GitLab. Other test classes cover GitHub.</summary>
[Tier(Tier.Long)]
public sealed class EveryForgeTests
{
    private const string File = ReviewedRepository.File;

    public static TheoryData<string> Forges => ["gitea", "gitlab"];

    [Theory]
    [Tier(Tier.Test)]
    [MemberData(nameof(Forges))]
    public async Task Single_comment_is_updated_on_push_and_not_rewritten_when_unchanged(string kind)
    {
        await using var repository = await StartAsync(kind);
        var first = repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        await repository.PassAsync();
        Assert.Contains("3 → 5", repository.Comment(7), StringComparison.Ordinal);

        var written = Writes(repository);
        await repository.PassAsync();
        repository.Forget();
        await repository.PassAsync();
        Assert.Equal(written.Where(write => !write.Contains("statuses", StringComparison.Ordinal)), CommentsAfter(repository));

        // Force-push a new commit.
        var second = repository.Propose(7, files: (File, ReviewedRepository.Document(7)));
        await repository.PassAsync();
        Assert.Contains("3 → 7", repository.Comment(7), StringComparison.Ordinal);
        Assert.Equal([first, second], repository.StandIn.CreatedStatuses.Select(status => status.Commit).Distinct());
        Assert.All(repository.StandIn.CreatedStatuses, status => Assert.Equal("success", status.State));
    }

    [Theory]
    [InlineData("gitea", "gitea-actions", "failure")]
    [InlineData("gitlab", "project_12_bot_4f2a", "failed")]
    [InlineData("gitlab", "abbot", "success")]
    public async Task Outage_fails_the_check_of_a_bot(string kind, string author, string state)
    {
        await using var repository = await StartAsync(kind);
        repository.Git.Commit("One member", (File, ReviewedRepository.Document(1)));
        await repository.FollowAsync();
        repository.Clusters.Live[EtcdTestStates.Orders] = EtcdTestStates.Running(1);
        repository.Propose(7, author, files: (File, ReviewedRepository.Document(1).Replace("3.5.16", "3.5.30", StringComparison.Ordinal)));

        await repository.PassAsync();

        Assert.Equal(state, repository.StandIn.CreatedStatuses[^1].State);
    }

    [Theory]
    [MemberData(nameof(Forges))]
    public async Task Closed_pull_request_is_skipped_and_reviewed_when_reopened(string kind)
    {
        await using var repository = await StartAsync(kind);
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        SetState(repository, closed: true);
        await repository.PassAsync();
        Assert.Empty(repository.StandIn.OwnComments(7));

        SetState(repository, closed: false);
        await repository.PassAsync();
        Assert.Contains("Safe", repository.Comment(7), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Forges))]
    public async Task Pull_request_from_a_fork_is_not_shown_live_state(string kind)
    {
        await using var repository = await StartAsync(kind);
        repository.Propose(7, author: "mallory", fork: true, files: (File, ReviewedRepository.Document(5)));

        await repository.PassAsync();

        Assert.Contains("Live state is not shown: the pull request is from a fork", repository.Comment(7), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Forges))]
    public async Task Comment_shows_rollout_progress_after_the_merge(string kind)
    {
        await using var repository = await StartAsync(kind);
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        await repository.PassAsync();
        var commit = await repository.MergeAsync(7);

        await repository.PassAsync();

        Assert.Contains(commit[..8], repository.Comment(7), StringComparison.Ordinal);
        Assert.Contains(EtcdTestStates.Orders.ToString(), repository.Comment(7), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Forges))]
    public async Task Locked_pull_request_gets_a_status_and_a_comment_after_unlocking(string kind)
    {
        await using var repository = await StartAsync(kind);
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        Lock(repository, true);

        await repository.PassAsync();
        await repository.PassAsync();
        Assert.Empty(repository.StandIn.OwnComments(7));
        Assert.Single(repository.StandIn.CreatedStatuses);
        Assert.Single(Writes(repository), write =>
            write.StartsWith("POST", StringComparison.Ordinal) && write.EndsWith("403", StringComparison.Ordinal)
        );

        Lock(repository, false);
        await repository.PassAsync();
        Assert.Contains("Safe", repository.Comment(7), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Forges))]
    public async Task Pull_request_list_is_read_completely_despite_a_small_page_size(string kind)
    {
        await using var repository = await StartAsync(kind);
        var head = repository.Propose(1, files: (File, ReviewedRepository.Document(5)));
        for (var number = 2; number <= 23; number++)
        {
            repository.StandIn.Open(number, head);
        }

        SetRows(repository, 7);
        var open = await repository.NewForge().ListOpenPullsAsync("main", TestContext.Current.CancellationToken);

        Assert.Equal(Enumerable.Range(1, 23), open.ListByTarget("main").Select(pull => pull.Number));
    }

    /// <summary>
    /// The earlier pages contain only pull requests that target another branch. Some pages have no usable entries, which happens when forks
    /// are deleted.
    /// </summary>
    [Theory]
    [MemberData(nameof(Forges))]
    public async Task Newest_of_more_than_a_thousand_pull_requests_is_reviewed(string kind)
    {
        await using var repository = await StartAsync(kind);
        var head = repository.Propose(1201, files: (File, ReviewedRepository.Document(5)));
        for (var number = 1; number <= 1200; number++)
        {
            repository.StandIn.Open(number, number <= 200 ? "" : head, target: "release");
        }

        await repository.PassAsync();

        Assert.Contains("3 → 5", repository.Comment(1201), StringComparison.Ordinal);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Merge_that_is_fetched_before_the_provider_reports_it_keeps_its_changes(bool restarts)
    {
        await using var repository = await StartAsync("gitlab");
        var head = repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        await repository.PassAsync();
        var commit = await repository.MergeAsync(7);
        repository.StandIn.Open(7, head);
        if (restarts)
        {
            repository.Forget();
        }

        await repository.PassAsync();
        repository.StandIn.Merge(7, commit);
        await repository.PassAsync();

        Assert.Contains("etcd/orders", repository.Comment(7).Split("<details>")[0], StringComparison.Ordinal);
    }

    private static async Task<ReviewedRepository> StartAsync(string kind) =>
        await ReviewedRepository.StartAsync(kind == "gitea" ? await FakeGitea.StartAsync() : await FakeGitLab.StartAsync());

    private static List<string> Writes(ReviewedRepository repository) =>
        [.. ((JsonServer)repository.StandIn).Requests.Where(request => !request.StartsWith("GET", StringComparison.Ordinal))];

    private static IEnumerable<string> CommentsAfter(ReviewedRepository repository) =>
        Writes(repository).Where(write => !write.Contains("statuses", StringComparison.Ordinal));

    private static void SetState(ReviewedRepository repository, bool closed)
    {
        if (repository.StandIn is FakeGitea gitea)
        {
            gitea.Pull(7)["state"] = closed ? "closed" : "open";
        }
        else
        {
            ((FakeGitLab)repository.StandIn).Request(7)["state"] = closed ? "closed" : "opened";
        }
    }

    private static void Lock(ReviewedRepository repository, bool locked)
    {
        if (repository.StandIn is FakeGitea gitea)
        {
            gitea.Pull(7)["is_locked"] = locked;
        }
        else
        {
            ((FakeGitLab)repository.StandIn).Request(7)["discussion_locked"] = locked;
        }
    }

    private static void SetRows(ReviewedRepository repository, int rows)
    {
        if (repository.StandIn is FakeGitea gitea)
        {
            gitea.MaxRows = rows;
        }
        else
        {
            ((FakeGitLab)repository.StandIn).MaxRows = rows;
        }
    }
}
