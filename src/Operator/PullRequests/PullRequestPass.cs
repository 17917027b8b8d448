using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Operator.PullRequests.Merges;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>
/// Updates the comment and commit status of every open pull request in a repository. Also reports rollout progress on merged pull requests.
/// If a pull request has not changed after its last review, the operator sends no write request for it.
/// </summary>
/// <param name="findConflict">
/// Returns an error if an operator in another Kubernetes cluster uses the same operator ID. Returns null if there is no conflict.
/// </param>
internal sealed partial class PullRequestPass(
    PullRequestSettings settings,
    IForge forge,
    GitMirror mirror,
    Proposals proposals,
    ILiveClusters clusters,
    Reviewer reviewer,
    PullReports pullReports,
    ReviewedPlans reviewedPlans,
    Func<SyncError?> findConflict,
    TimeProvider time,
    ILogger<PullRequestPass> logger
)
{
    private readonly PullRequestTracker _tracker = new(settings.Repository, time, logger);
    private readonly PlanCommentWriter _comments = new(forge, PlanComment.GetMarkerPrefix(settings.OperatorId, settings.Repository), time);
    private readonly MergeQueue _queue = new(settings, forge, mirror, new(forge, mirror, proposals), reviewer, reviewedPlans, time, logger);
    private readonly OptionalRequest _mergedSearch = new(settings.Repository, "read the merged pull requests", time, logger);

    private bool _hasUnreadableRows;
    private string? _error;
    private bool _isListTruncated;

    /// <summary>The repository's name in the configuration.</summary>
    public string Repository => settings.Repository;

    /// <summary>Null if applied commits get no status.</summary>
    public RolloutStatuses? Rollouts { get; init; }

    private ReviewPublisher Publisher => field ??= new(settings, forge, reviewedPlans, _tracker, _comments, time, logger);

    private PullRequestReviewer PullReviewer => field ??= new(settings, forge, mirror, proposals, reviewer, Publisher, _tracker, time);

    private ReviewScheduler Scheduler => field ??= new(settings.Repository, forge, mirror, PullReviewer, _tracker, time, logger);

    private MergedPulls MergedPullUpdater =>
        field ??= new(settings, forge, mirror, proposals, clusters, reviewedPlans, pullReports, _tracker, _comments, reviewer.Charts, time)
        {
            Histories = Rollouts?.Histories ?? new(time),
        };

    /// <summary>Processes every pull request once. Calls to this method never overlap.</summary>
    public async Task RunPassAsync(CancellationToken cancellationToken)
    {
        try
        {
            await PollPullRequestsAsync(cancellationToken);
            LogIfErrorChanged(error: null);
        }
        catch (Exception error) when (error is ForgeException or IOException)
        {
            // A later poll publishes the remaining updates. No request is sent until the Git provider's retry delay has elapsed.
            LogIfErrorChanged(error.Message);
        }

        proposals.SetCachedBytes(_tracker.Bytes + (Rollouts?.Bytes ?? 0));
        pullReports.SetError(Repository, _error ?? Publisher.CommentError ?? _tracker.Error ?? _queue.Error ?? Rollouts?.Error);
    }

    private async Task PollPullRequestsAsync(CancellationToken cancellationToken)
    {
        // After a restart, the operator knows the last accepted revision, but the local Git mirror may not contain that commit yet.
        var targetRevision = mirror.Revision;
        if (targetRevision is null || !mirror.HasCommit(targetRevision))
        {
            return;
        }

        // Wait for the repository's first sync, which decides whether the folder is rendered with Kustomize.
        var isRenderModeUndecided = mirror is { Renderer: not null, Mode: RenderMode.Auto or RenderMode.Kustomize };
        if (isRenderModeUndecided)
        {
            return;
        }

        // Two operators with the same ID in different Kubernetes clusters would keep overwriting each other's comments.
        if (findConflict() is { } conflictError)
        {
            throw new IOException(conflictError.Message);
        }

        await _queue.ReviewQueuedMergesAsync(_tracker, targetRevision, cancellationToken);
        await _mergedSearch.RunWithBackoffAsync(() => MergedPullUpdater.ResumeTrackingAsync(targetRevision, cancellationToken));
        var pulls = await ListOpenPullsAsync(cancellationToken);
        await Publisher.CheckOldestCommentForEditsAsync(pulls, cancellationToken);
        try
        {
            await Scheduler.ReviewAllAsync(pulls, targetRevision, cancellationToken);
        }
        finally
        {
            pullReports.SetOpen(settings.Repository, [.. ListReviewedPulls(pulls)]);
        }

        await UpdateClosedPullsAsync(pulls, cancellationToken);
        pullReports.SetLoading(Repository, isLoading: false);
        if (Rollouts is not null)
        {
            await Rollouts.UpdateAsync(targetRevision, cancellationToken);
        }
    }

    private async Task UpdateClosedPullsAsync(IReadOnlyList<PullRequest> openPulls, CancellationToken cancellationToken)
    {
        foreach (var number in _tracker.ListNumbersExcept(openPulls.Select(pull => pull.Number)))
        {
            Publisher.Forget(number);
            await _tracker.RunWithBackoffAsync(number, head: null, cache =>
                MergedPullUpdater.UpdateClosedPullAsync(number, cache, cancellationToken)
            );
        }
    }

    private IEnumerable<PullReport> ListReviewedPulls(IReadOnlyList<PullRequest> pulls)
    {
        foreach (var pull in pulls)
        {
            if (_tracker.Find(pull.Number) is { Review: { } review, ReviewText: { } text } cache)
            {
                yield return PullReport.FromReview(settings.Repository, pull, review, text, hasFailed: cache.Error is not null);
            }
        }
    }

    private async Task<IReadOnlyList<PullRequest>> ListOpenPullsAsync(CancellationToken cancellationToken)
    {
        var listing = await forge.ListOpenPullsAsync(settings.Branch, cancellationToken);
        if (listing.IsTruncated && !_isListTruncated)
        {
            LogTooManyPulls(settings.Repository, OpenPulls.MaxRows);
        }

        if (listing.HasUnreadableRows && !_hasUnreadableRows)
        {
            LogProviderError(
                settings.Repository,
                "skipped a pull request that the Git provider returned incompletely. The others are reviewed"
            );
        }

        _hasUnreadableRows = listing.HasUnreadableRows;
        _isListTruncated = listing.IsTruncated;
        return listing.ListByTarget(settings.Branch);
    }

    private void LogIfErrorChanged(string? error)
    {
        if (error != _error)
        {
            _error = error;
            LogProviderError(settings.Repository, error ?? "resumed polling for pull requests");
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "repository {Repository}: {Error}")]
    private partial void LogProviderError(string repository, string error);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "repository {Repository}: too many open pull requests. Only the oldest {Count} are reviewed. Close any you do not need"
    )]
    private partial void LogTooManyPulls(string repository, int count);
}
