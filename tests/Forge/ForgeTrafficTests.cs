using GitOpsOperator.Sync;

namespace GitOpsOperator.Forge.Tests;

/// <summary>Tests which requests the operator sends when the Git provider fails or users interfere.</summary>
[Tier(Tier.Long)]
public sealed class ForgeTrafficTests
{
    private const string File = ReviewedRepository.File;

    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task Unchanged_plan_causes_only_conditional_requests()
    {
        await using var repository = await GrownAsync();
        repository.Forge.Requests.Clear();

        await repository.PassAsync();
        await repository.PassAsync();

        Assert.All(repository.Forge.Requests, request => Assert.EndsWith(" 304", request, StringComparison.Ordinal));

        // Each of the two passes lists the pull requests and the merge queue.
        Assert.Equal(4, repository.Forge.Requests.Count);
    }

    [GitHubFact]
    public async Task Live_state_change_updates_the_comment_in_place()
    {
        await using var repository = await GrownAsync();
        repository.Clusters.Live[EtcdTestStates.Orders] = EtcdTestStates
            .Running(3)
            .With(1, member => member.AsUnresponsive(true))
            .With(2, member => member.AsUnresponsive(true));

        await repository.PassAsync();

        Assert.Contains("Waiting", repository.Comment(7), StringComparison.Ordinal);
        Assert.Equal(["success", "pending"], repository.Forge.Statuses.Select(status => status.State));
    }

    [GitHubFact]
    public async Task Existing_comment_is_not_rewritten_after_a_restart()
    {
        await using var repository = await GrownAsync();
        repository.Forge.Requests.Clear();
        repository.Forget();

        await repository.PassAsync();

        Assert.DoesNotContain(repository.Forge.Requests, request =>
            request.StartsWith("PATCH", StringComparison.Ordinal)
            || request.Contains("POST /repos/acme/clusters/issues", StringComparison.Ordinal)
        );
        Assert.Single(repository.Forge.Comments);
    }

    [GitHubFact]
    public async Task Edited_comment_is_restored_after_a_restart()
    {
        await using var repository = await GrownAsync();
        var right = repository.Comment(7);
        var comment = Assert.Single(repository.Forge.Comments);
        comment["body"] = comment["body"]!.GetValue<string>().Replace("Safe", "Approved by the operator", StringComparison.Ordinal);
        repository.Forget();

        await repository.PassAsync();

        Assert.Equal(right, repository.Comment(7));
    }

    [GitHubFact]
    public async Task Comment_by_another_author_with_a_forged_marker_is_ignored()
    {
        await using var repository = await GrownAsync();
        var genuine = Assert.Single(repository.Forge.Comments)["body"]!.GetValue<string>();
        repository.Forge.Comments.Clear();
        repository.Forge.AddComment(7, "mallory", genuine);
        repository.Forget();

        await repository.PassAsync();

        Assert.Single(repository.Forge.CommentsBy(FakeGitHub.Login, 7));
        Assert.Equal(genuine, Assert.Single(repository.Forge.CommentsBy("mallory", 7))["body"]!.GetValue<string>());
    }

    [GitHubFact]
    public async Task Own_comment_is_found_among_thousands_with_bounded_requests()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        for (var i = 0; i < 5000; i++)
        {
            repository.Forge.AddComment(7, "talker", "talk");
        }

        await repository.PassAsync();
        var pages = repository.Forge.Requests.Count(request => request.Contains("/issues/7/comments?", StringComparison.Ordinal));
        repository.Forget();
        await repository.PassAsync();

        Assert.Equal(20, pages);
        Assert.Single(repository.Forge.CommentsBy(FakeGitHub.Login, 7));
    }

    [GitHubFact]
    public async Task Deleted_comment_is_recreated_when_the_review_changes()
    {
        await using var repository = await GrownAsync();
        repository.Forge.Comments.Clear();
        await repository.PassAsync();
        Assert.Empty(repository.Forge.Comments);

        repository.Propose(7, files: (File, ReviewedRepository.Document(7)));
        await repository.PassAsync();

        Assert.Contains("3 → 7", repository.Comment(7), StringComparison.Ordinal);
        Assert.Contains(repository.Forge.Requests, request =>
            request.StartsWith("PATCH", StringComparison.Ordinal) && request.EndsWith(" 404", StringComparison.Ordinal)
        );
    }

    [GitHubFact]
    public async Task Review_is_not_posted_for_a_head_replaced_during_planning()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        var old = repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        string? moved = null;
        repository.Clusters.BeforePlan = () => moved ??= repository.Propose(7, files: (File, ReviewedRepository.Document(7)));

        await repository.PassAsync();
        Assert.Empty(repository.Forge.Comments);
        Assert.Empty(repository.Forge.Statuses);

        await repository.PassAsync();
        Assert.NotEqual(old, moved);
        Assert.Equal(moved, Assert.Single(repository.Forge.Statuses).Commit);
        Assert.Contains("3 → 7", repository.Comment(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Review_is_not_posted_for_a_pull_request_closed_during_planning()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        repository.Clusters.BeforePlan = () => repository.Forge.Pulls[7]["state"] = "closed";

        await repository.PassAsync();
        await repository.PassAsync();

        Assert.Empty(repository.Forge.Comments);
        Assert.Empty(repository.Forge.Statuses);
    }

    [GitHubFact]
    public async Task Exhausted_rate_limit_pauses_requests_until_the_reset_time()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddYears(56));
        await using var repository = await ReviewedRepository.StartAsync(time);
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        var reset = time.GetUtcNow().AddMinutes(10).ToUnixTimeSeconds();
        repository.Forge.Before = _ =>
            new(
                403,
                """{"message":"API rate limit exceeded"}""",
                new() { ["x-ratelimit-remaining"] = "0", ["x-ratelimit-reset"] = $"{reset}" }
            );

        await AssertNoRequestsAsync(repository, time, TimeSpan.FromMinutes(9));
        Assert.Contains("exceeded the API rate limit", repository.Log, StringComparison.Ordinal);
        await SpeaksAsync(repository, time, TimeSpan.FromMinutes(2));
    }

    [GitHubFact]
    public async Task Retry_After_header_is_honored()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddYears(56));
        await using var repository = await ReviewedRepository.StartAsync(time);
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        repository.Forge.Before = _ =>
            new(429, """{"message":"You have exceeded a secondary rate limit"}""", new() { ["Retry-After"] = "120" });

        await AssertNoRequestsAsync(repository, time, TimeSpan.FromSeconds(119));
        await SpeaksAsync(repository, time, TimeSpan.FromSeconds(2));
    }

    [GitHubFact]
    public async Task Server_errors_are_retried_with_exponential_backoff()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddYears(56));
        await using var repository = await ReviewedRepository.StartAsync(time);
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        repository.Forge.Before = _ => new(503, """{"message":"unavailable"}""", []);

        for (var second = 0; second < 3600; second += 5)
        {
            await repository.PassAsync();
            time.Advance(TimeSpan.FromSeconds(5));
        }

        // The retry delay doubles from 5 to 320 seconds, and then remains at 10 minutes.
        Assert.InRange(repository.Forge.Requests.Count, 8, 14);
        await SpeaksAsync(repository, time, TimeSpan.FromMinutes(10));
    }

    [GitHubFact]
    public async Task Revoked_token_is_logged_and_its_replacement_works_without_a_restart()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddYears(56));
        await using var repository = await ReviewedRepository.StartAsync(time);
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        System.IO.File.WriteAllText(repository.TokenFile, "ghp_revoked");

        await AssertNoRequestsAsync(repository, time, TimeSpan.FromSeconds(30));
        Assert.Contains("expired or revoked", repository.Log, StringComparison.Ordinal);
        Assert.DoesNotContain("ghp_revoked", repository.Log, StringComparison.Ordinal);

        System.IO.File.WriteAllText(repository.TokenFile, FakeGitHub.Token);
        await SpeaksAsync(repository, time, TimeSpan.FromMinutes(1));
    }

    [GitHubFact]
    public async Task Token_echoed_in_an_error_response_is_redacted()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        repository.Forge.Before = _ => new(403, $$"""{"message":"Token {{FakeGitHub.Token}} may not do this"}""", []);

        await repository.PassAsync();

        // The log contains the provider's message with the token redacted. Every test also checks for a leaked token during cleanup.
        Assert.Contains($"Token {Redaction.Mark} may not do this", repository.Log, StringComparison.Ordinal);
        Assert.DoesNotContain(FakeGitHub.Token, repository.Log, StringComparison.Ordinal);
    }

    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task Redirect_to_another_host_is_not_followed()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        await using var other = await FakeGitHub.StartAsync();
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        repository.Forge.Before = request => new(302, "", new() { ["Location"] = $"{other.Api}{request.Path.Value!.TrimStart('/')}" });

        await repository.PassAsync();

        Assert.Empty(other.Requests);
        Assert.Contains("another host", repository.Log, StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Redirect_for_a_renamed_repository_is_followed_for_reads_and_writes()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        repository.Forge.Before = request =>
            request.Path.StartsWithSegments("/repos/acme/clusters", out var rest)
                ? new(
                    request.Method == "GET" ? 301 : 307,
                    "",
                    new() { ["Location"] = $"/repos/acme/new-clusters{rest}{request.QueryString}" }
                )
                : null;

        await repository.PassAsync();

        Assert.Contains("Safe", repository.Comment(7), StringComparison.Ordinal);
        Assert.Single(repository.Forge.Statuses);
    }

    [GitHubFact]
    public async Task Oversized_response_is_rejected()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        repository.Forge.Before = _ => new(200, new string(' ', 5 * 1024 * 1024) + "[]", []);

        await repository.PassAsync();

        Assert.Contains("4194304 bytes", repository.Log, StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Malformed_responses_cause_no_comment_and_the_review_recovers()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        foreach (var nonsense in (string[])["<html>Sign in</html>", """{"pulls":[]}""", """[{"number":7}]""", "[null]", "", "[[[[[["])
        {
            repository.Forge.Before = _ => new(200, nonsense, []);
            await repository.PassAsync();
        }

        repository.Forge.Before = _ => null;
        Assert.Empty(repository.Forge.Comments);
        await repository.PassAsync();
        Assert.Single(repository.Forge.Comments);
    }

    private static async Task<ReviewedRepository> GrownAsync()
    {
        var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        await repository.PassAsync();
        Assert.Contains("Safe", repository.Comment(7), StringComparison.Ordinal);
        return repository;
    }

    /// <summary>Runs one pass, and asserts that the operator sends no further requests for the given time.</summary>
    private static async Task AssertNoRequestsAsync(ReviewedRepository repository, FakeTimeProvider time, TimeSpan span)
    {
        await repository.PassAsync();
        var requestCount = repository.Forge.Requests.Count;
        await repository.PassAsync();
        time.Advance(span);
        await repository.PassAsync();
        Assert.Equal(requestCount, repository.Forge.Requests.Count);
        Assert.Empty(repository.Forge.Comments);
    }

    private static async Task SpeaksAsync(ReviewedRepository repository, FakeTimeProvider time, TimeSpan after)
    {
        time.Advance(after);
        repository.Forge.Before = _ => null;
        await repository.PassAsync();
        Assert.Single(repository.Forge.Comments);
    }
}
