using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Reviews.Text;
using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Publishes the review of an open pull request as a comment and a commit status.</summary>
internal sealed partial class ReviewPublisher(
    PullRequestSettings settings,
    IForge forge,
    ReviewedPlans reviewedPlans,
    PullRequestTracker tracker,
    PlanCommentWriter comments,
    TimeProvider time,
    ILogger logger
)
{
    /// <summary>Comments have their own backoff, so that the commit status stays current while they fail.</summary>
    private readonly PullRequestTracker _commentAttempts = new(settings.Repository, time, logger);

    public string? CommentError => _commentAttempts.Error;

    public void Forget(int number) => _commentAttempts.Remove(number);

    public async Task CheckOldestCommentForEditsAsync(IReadOnlyList<PullRequest> pulls, CancellationToken cancellationToken)
    {
        var mostOverduePull = pulls.Where(IsCommentCheckDue).MinBy(pull => tracker.Find(pull.Number)!.CommentCheckedAt);
        if (mostOverduePull is null)
        {
            return;
        }

        var cache = tracker.Find(mostOverduePull.Number)!;
        await _commentAttempts.RunWithBackoffAsync(mostOverduePull.Number, mostOverduePull.Head, _ =>
            comments.InvalidateDigestIfEditedAsync(mostOverduePull.Number, cache, cancellationToken)
        );
    }

    private bool IsCommentCheckDue(PullRequest pull) =>
        tracker.Find(pull.Number) is { } cache && comments.IsEditCheckDue(cache) && !_commentAttempts.IsPaused(pull);

    public async Task PublishAsync(
        PullRequest pull,
        PullRequestCache cache,
        Proposal proposal,
        Review review,
        CancellationToken cancellationToken
    )
    {
        var links = new ReviewLinks(location => settings.Links?.GetLineUrl(pull.Head, location.Path, location.Line), settings.PageUrl);
        var comment = comments.Render(maxLength => ReviewMarkdown.Render(review, maxLength, links));
        var status = CreateStatus(review, cache);
        var canSkipComment = comment.Digest == cache.CommentDigest || _commentAttempts.IsPaused(pull);
        if (canSkipComment && IsStatusPublished(pull, cache, status))
        {
            // A commit to the target branch can change the merged manifests without changing the comment.
            StoreReviewedPlans(pull, proposal, review);
            return;
        }

        // The pull request may have changed during planning. In that case, discard the review. The next poll reviews the new head commit.
        var latestPull = await forge.FindPullAsync(pull.Number, cancellationToken);
        if (latestPull is not { State: PullRequestState.Open } || latestPull.Head != pull.Head)
        {
            LogHeadChanged(settings.Repository, pull.Number);
            return;
        }

        cache.Review = review;
        cache.ReviewText = comment.Text;
        var hasCommentFailed = _commentAttempts.Find(pull.Number)?.Backoff is not null;
        if (hasCommentFailed)
        {
            // Another server error for the comment would end this poll before the status is set.
            StoreReviewedPlans(pull, proposal, review);
            await SetStatusAsync(pull, cache, status, cancellationToken);
        }

        await PublishCommentAsync(pull, cache, review, comment, cancellationToken);
        StoreReviewedPlans(pull, proposal, review);
        var statusWithCommentUrl = CreateStatus(review, cache);
        await SetStatusAsync(pull, cache, statusWithCommentUrl, cancellationToken);
    }

    private async Task PublishCommentAsync(
        PullRequest pull,
        PullRequestCache cache,
        Review review,
        PlanComment comment,
        CancellationToken cancellationToken
    )
    {
        var needsComment =
            !review.Clusters.IsEmpty
            || !review.Findings.IsEmpty
            || !review.SkippedChecks.IsEmpty
            || review.Blocker is not null
            || review.Releases.Any(release => release.NeedsComment);
        var wasAlreadyRejected = cache.IsCommentRejected;
        await _commentAttempts.RunWithBackoffAsync(pull.Number, pull.Head, _ =>
            comments.UpsertIfChangedAsync(pull.Number, cache, comment, createIfMissing: needsComment, cancellationToken)
        );
        if (cache.IsCommentRejected && !wasAlreadyRejected)
        {
            LogLocked(settings.Repository, pull.Number);
        }
    }

    private void StoreReviewedPlans(PullRequest pull, Proposal proposal, Review review)
    {
        var plans = PullOutcome.ListReviewedPlans(pull.Number, proposal, review, reviewedPlans.Find);
        reviewedPlans.SetPlans(pull.Number, plans, proposal.ServerDigests);
        reviewedPlans.SetReview(pull.Number, review);
    }

    private CommitStatus CreateStatus(Review review, PullRequestCache cache)
    {
        var status = PullOutcome.CreateStatus(settings.StatusContext, review, cache.Comment?.Url);
        return status with { Findings = forge.ShowsFindings ? review.Findings : [] };
    }

    /// <summary>Replaces the status of an earlier review, which may describe another target revision or live state.</summary>
    public Task PublishFailureAsync(PullRequest pull, PullRequestCache cache, CancellationToken cancellationToken) =>
        SetStatusAsync(
            pull,
            cache,
            new(settings.StatusContext, CommitState.Pending, "Unknown: the review failed. See the operator's log", null),
            cancellationToken
        );

    private async Task SetStatusAsync(PullRequest pull, PullRequestCache cache, CommitStatus status, CancellationToken cancellationToken)
    {
        if (IsStatusPublished(pull, cache, status))
        {
            return;
        }

        var isSet = await forge.SetStatusAsync(pull, status, cancellationToken);
        if (!isSet && cache.Status is null)
        {
            LogNoStatus(settings.Repository, pull.Number);
        }

        cache.Status = (pull.Head, status);
    }

    private static bool IsStatusPublished(PullRequest pull, PullRequestCache cache, CommitStatus status) =>
        cache.Status == (pull.Head, status);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "repository {Repository}: cannot comment on locked pull request {Number}. Only the commit status is updated"
    )]
    private partial void LogLocked(string repository, int number);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "repository {Repository}: cannot set the commit status on pull request {Number}: no write access to the source branch"
    )]
    private partial void LogNoStatus(string repository, int number);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "repository {Repository}: pull request {Number} changed during the review. The operator retries automatically"
    )]
    public partial void LogHeadChanged(string repository, int number);
}
