using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Forge.Tests;

/// <summary>If the Git provider rejects a comment on one pull request, the operator must still review the other pull requests.</summary>
[Tier(Tier.Long)]
public sealed class PullRequestIsolationTests
{
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UnixEpoch.AddYears(56));

    [GitHubFact]
    public async Task Locked_pull_request_gets_a_status_and_a_comment_after_unlocking()
    {
        await using var repository = await TwoAsync();
        repository.Forge.Pulls[7]["locked"] = true;
        repository.Forge.Before = request => Refuse(request, 403, "Unable to create comment because issue is locked.");

        await PassesAsync(repository, 20);

        Assert.Equal(1, Attempts(repository));
        Assert.Single(repository.Forge.CommentsBy(FakeGitHub.Login, 8));
        Assert.Equal(2, repository.Forge.Statuses.Count);
        Assert.Contains("locked pull request 7", repository.Log, StringComparison.Ordinal);

        repository.Forge.Pulls[7]["locked"] = false;
        repository.Forge.Before = _ => null;
        await repository.PassAsync();
        Assert.Contains("Safe", repository.Comment(7), StringComparison.Ordinal);
    }

    [GitHubTheory]
    [InlineData(403, "Resource not accessible by personal access token", "write permission")]
    [InlineData(422, "Validation failed", "Validation failed")]
    [InlineData(500, "oops", "server error (HTTP 500)")]
    public async Task Rejected_comment_is_retried_with_backoff_while_other_reviews_continue(int status, string message, string expected)
    {
        await using var repository = await TwoAsync();
        repository.Forge.Before = request => Refuse(request, status, message);

        await PassesAsync(repository, 120);

        // Within an hour, the operator retries after 30 seconds and then after 1, 2, 4, 8 and 16 minutes.
        Assert.InRange(Attempts(repository), 5, 8);
        Assert.Single(repository.Forge.CommentsBy(FakeGitHub.Login, 8));
        Assert.Contains(expected, repository.Log, StringComparison.Ordinal);

        // A new push is reviewed without waiting for the backoff.
        repository.Forge.Before = _ => null;
        repository.Propose(7, files: (ReviewedRepository.File, ReviewedRepository.Document(7)));
        await repository.PassAsync();
        Assert.Contains("3 → 7", repository.Comment(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Rejected_comment_update_after_a_merge_is_logged_and_retried()
    {
        await using var repository = await TwoAsync();
        await repository.PassAsync();
        await repository.MergeAsync(8);
        repository.Forge.Before = request => request.Method == "PATCH" ? new(422, """{"message":"Validation failed"}""", []) : null;

        await PassesAsync(repository, 3);
        Assert.Contains("cannot review pull request 8", repository.Log, StringComparison.Ordinal);

        repository.Forge.Before = _ => null;
        await PassesAsync(repository, 5);
        Assert.DoesNotContain("Safe", repository.Comment(8).Split('\n')[0], StringComparison.Ordinal);
    }

    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task Failed_review_withdraws_the_earlier_status_until_a_retry_succeeds()
    {
        await using var repository = await TwoAsync();
        await repository.PassAsync();
        repository.Clusters.RecordsFailure = new("connection refused");
        await PassesAsync(repository, 3);
        repository.Clusters.RecordsFailure = null;
        await PassesAsync(repository, 5);

        Assert.Equal(
            ["success", "success", "pending", "pending", "success", "success"],
            repository.Forge.Statuses.Select(status => status.State)
        );
    }

    [GitHubFact]
    public async Task Rate_limit_without_a_reset_time_pauses_requests_for_a_minute()
    {
        await using var repository = await TwoAsync();
        repository.Forge.Before = request => Refuse(request, 403, "You have exceeded a secondary rate limit.");
        await repository.PassAsync();
        var requestCount = repository.Forge.Requests.Count;

        _time.Advance(TimeSpan.FromSeconds(59));
        await repository.PassAsync();

        Assert.Equal(requestCount, repository.Forge.Requests.Count);
        Assert.Contains("exceeded the API rate limit", repository.Log, StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Edited_comment_is_restored_without_a_restart()
    {
        await using var repository = await TwoAsync();
        await repository.PassAsync();
        var right = repository.Comment(7);
        foreach (var comment in repository.Forge.Comments)
        {
            comment["body"] = comment["body"]!.GetValue<string>().Replace("Safe", "Approved", StringComparison.Ordinal);
        }

        await PassesAsync(repository, 25);

        Assert.Equal(WithoutTime(right), WithoutTime(repository.Comment(7)));
        Assert.DoesNotContain("Approved", repository.Comment(8), StringComparison.Ordinal);

        // The restored comment has a newer observation time, so ignore that time.
        static string WithoutTime(string text) => Regex.Replace(text, @"as of \d{4}-\d\d-\d\d \d\d:\d\d UTC", "");
    }

    [GitHubFact]
    public async Task Issue_references_in_a_manifest_are_escaped_in_the_comment()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        var document = ReviewedRepository
            .Document(5)
            .Replace("  name: orders", "  name: orders\n  annotations:\n    note: \"GH-12 gh-13 #14 !15 &16\"", StringComparison.Ordinal);
        repository.Propose(7, files: (ReviewedRepository.File, document));

        await repository.PassAsync();

        Assert.Contains("GH-\u200b12 gh-\u200b13 \\#\u200b14 !\u200b15 &amp;\u200b16", repository.Comment(7), StringComparison.Ordinal);
    }

    private async Task<ReviewedRepository> TwoAsync()
    {
        var repository = await ReviewedRepository.StartAsync(_time);
        repository.Propose(7, files: (ReviewedRepository.File, ReviewedRepository.Document(5)));
        repository.Propose(8, files: (ReviewedRepository.File, ReviewedRepository.Document(5)));
        return repository;
    }

    private async Task PassesAsync(ReviewedRepository repository, int count)
    {
        for (var pass = 0; pass < count; pass++)
        {
            await repository.PassAsync();
            _time.Advance(TimeSpan.FromSeconds(30));
        }
    }

    private static FakeGitHubResponse? Refuse(HttpRequest request, int status, string message) =>
        request.Method == "POST" && request.Path.Value!.EndsWith("/issues/7/comments", StringComparison.Ordinal)
            ? new(status, $$"""{"message":"{{message}}"}""", [])
            : null;

    private static int Attempts(ReviewedRepository repository) =>
        repository.Forge.Requests.Count(request => request.StartsWith("POST /repos/acme/clusters/issues/7/", StringComparison.Ordinal));
}
