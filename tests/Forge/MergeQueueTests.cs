using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Forge.Tests;

/// <summary>GitHub merges a queued pull request only after every required status is set on the merge queue's own commit.</summary>
[Tier(Tier.Long)]
public sealed class MergeQueueTests
{
    private const string File = ReviewedRepository.File;

    private readonly FakeTimeProvider _time = new(DateTimeOffset.UnixEpoch.AddYears(56));

    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task Queued_merge_gets_one_status_in_the_context_of_its_pull_request()
    {
        await using var repository = await ReviewedRepository.StartAsync(_time);
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        await repository.PassAsync();
        var context = Assert.Single(repository.Forge.Statuses).Context;
        var queued = Queue(repository, 7, (File, ReviewedRepository.Document(5)));

        await repository.PassAsync();
        await repository.PassAsync();

        var status = Assert.Single(repository.Forge.Statuses, status => status.Commit == queued);
        Assert.Equal(("success", context), (status.State, status.Context));
    }

    [GitHubFact]
    public async Task Queued_merge_that_conflicts_with_an_earlier_entry_fails()
    {
        await using var repository = await ReviewedRepository.StartAsync(_time);
        var first = Queue(repository, 7, ("clusters/a.yaml", ReviewedRepository.Document(3, "new")));
        var second = Queue(
            repository,
            8,
            ("clusters/a.yaml", ReviewedRepository.Document(3, "new")),
            ("clusters/b.yaml", ReviewedRepository.Document(3, "new"))
        );

        await repository.PassAsync();

        Assert.Equal([(first, "success"), (second, "failure")], repository.Forge.CreatedStatuses);
    }

    [GitHubFact]
    public async Task Plan_of_a_queue_entry_is_stored_next_to_the_plan_of_its_pull_request()
    {
        await using var repository = await ReviewedRepository.StartAsync(_time);
        var proposed = ReviewedRepository.Document(5);
        var combined = proposed.Replace("512Mi", "640Mi", StringComparison.Ordinal);
        repository.Propose(7, files: (File, proposed));
        Queue(repository, 7, (File, combined));

        await repository.PassAsync();
        await repository.PassAsync();

        Assert.All([proposed, combined], manifest => Assert.NotNull(repository.ReviewedPlans.Find(AfterTheMergeTests.Read(manifest))));
    }

    [GitHubFact]
    public async Task Entry_removed_from_the_queue_during_review_is_not_an_error()
    {
        await using var repository = await ReviewedRepository.StartAsync(_time);
        Queue(repository, 7, (File, ReviewedRepository.Document(5)));
        repository.Git.Git(repository.Git.Work, "push", "--quiet", "origin", $":{Assert.Single(repository.Forge.Queue).Key}");

        await repository.PassAsync();

        Assert.Empty(repository.Forge.Statuses);
        Assert.DoesNotContain("cannot review", repository.Log, StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Pull_requests_are_reviewed_when_the_token_cannot_read_the_queue()
    {
        await using var repository = await ReviewedRepository.StartAsync(_time);
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        repository.Forge.Before = request =>
            request.Path.Value!.Contains("/matching-refs/", StringComparison.Ordinal)
                ? new(403, """{"message":"Resource not accessible by personal access token"}""", [])
                : null;

        await repository.PassAsync();
        await repository.PassAsync();

        Assert.Contains("Safe", repository.Comment(7), StringComparison.Ordinal);
        Assert.Single(repository.Forge.Requests, request => request.Contains("/matching-refs/", StringComparison.Ordinal));
        Assert.Contains("cannot read the merge queue", repository.Log, StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Entry_over_the_memory_budget_stays_pending_and_is_reviewed_later()
    {
        await using var repository = await ReviewedRepository.StartAsync(_time);
        var account = new SharedBudget("memory", "limits.memoryBytes", 64 * 1024 * 1024, 0.25, ["clusters"])["clusters"];
        repository.Memory = new(account, TimeSpan.FromHours(1));
        repository.Forget();
        Queue(repository, 7, (File, ReviewedRepository.Document(5)));
        await repository.PassAsync();
        var queued = Queue(repository, 8, (File, ReviewedRepository.Document(7)));

        using (var others = account.CreateClaim())
        {
            others.GrowUpTo(long.MaxValue);
            await repository.PassAsync();
        }

        _time.Advance(TimeSpan.FromMinutes(1));
        await repository.PassAsync();

        Assert.Equal(
            ["pending", "success"],
            repository.Forge.Statuses.Where(status => status.Commit == queued).Select(status => status.State)
        );
    }

    [GitHubFact]
    public async Task Entry_is_reviewed_together_with_held_commits()
    {
        static (string, string?) Define(string name, int size) => ($"clusters/{name}.yaml", ReviewedRepository.Document(size, name));
        await using var repository = await ReviewedRepository.StartAsync(_time);
        repository.Limit = 1;
        repository.Clusters.HeldAt = repository.Git.Commit("Three clusters", Define("a", 3), Define("b", 3), Define("c", 3));
        repository.Git.Commit("Two of them grow", Define("a", 5), Define("b", 5));
        await repository.FollowAsync();
        Queue(repository, 7, Define("c", 5));

        await repository.PassAsync();

        Assert.StartsWith("Needs approval: 3 clusters", Assert.Single(repository.Forge.Statuses).Description, StringComparison.Ordinal);
    }

    /// <summary>Simulates GitHub's merge queue by creating a branch that contains the result of the merge.</summary>
    internal static string Queue(ReviewedRepository repository, int number, params (string Path, string? Content)[] files)
    {
        var git = repository.Git;
        var name = $"refs/heads/gh-readonly-queue/main/pr-{number}-{git.Git(git.Work, "rev-parse", "main")}";
        git.Git(git.Work, "checkout", "--quiet", "-B", $"queued-{number}", "main");
        var head = git.Commit($"Merge pull request #{number}", files);
        git.Git(git.Work, "push", "--quiet", "--force", "origin", $"HEAD:{name}");
        git.Git(git.Work, "checkout", "--quiet", "main");
        repository.Forge.Queue[name] = head;
        return head;
    }
}
