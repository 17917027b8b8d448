using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>
/// Updates the comment and commit status of every open pull request in a repository. Also reports rollout progress on merged pull requests.
/// If a pull request has not changed after its last review, the operator sends no write request for it.
/// </summary>
/// <param name="conflict">
/// Returns an error if an operator in another Kubernetes cluster uses the same operator ID. Returns null if there is no conflict.
/// </param>
internal sealed partial class PullRequestPass(
    PullRequestSettings settings,
    IForge forge,
    GitMirror mirror,
    Proposals proposals,
    ILiveClusters clusters,
    Reviewer reviewer,
    OpenPullRequests openPullRequests,
    ReviewedPlans reviewedPlans,
    Func<SyncError?> conflict,
    TimeProvider time,
    ILogger<PullRequestPass> logger
)
{
    /// <summary>Pipelines in forks show no activity in the target project, so each poll also checks a few idle pull requests.</summary>
    private const int IdleChecksPerPoll = 2;

    private static readonly TimeSpan OverBudgetPause = TimeSpan.FromMinutes(10);

    private readonly PullRequestTracker _known = new(settings.Repository, time, logger);
    private readonly PlanCommentWriter _comments = new(forge, PlanComment.StartFor(settings.OperatorId, settings.Repository), time);
    private readonly ProposedHeads _heads = new(forge, mirror, proposals);
    private readonly MergeQueue _queue = new(settings, forge, mirror, new(forge, mirror, proposals), reviewer, reviewedPlans, time, logger);
    private readonly OptionalRequest _mergedSearch = new(settings.Repository, "the merged pull requests", time, logger);
    private readonly OptionalRequest _activitySearch = new(settings.Repository, "the pipelines", time, logger);

    /// <summary>Comments have their own backoff, so that the commit status stays current while they fail.</summary>
    private readonly PullRequestTracker _commentAttempts = new(settings.Repository, time, logger);

    private bool _hasUnreadableRows;
    private string? _error;
    private bool _isListCut;

    /// <summary>The repository's name in the configuration.</summary>
    public string Repository => settings.Repository;

    /// <summary>Adds an alert preview to the reviews of trusted pull requests. Null if reviews have no preview.</summary>
    public ProposalPreviewer? Previewer { get; init; }

    private MergedPulls Merged => field ??= new(settings, forge, mirror, proposals, clusters, reviewedPlans, _known, _comments);

    /// <summary>Processes every pull request once. Calls to this method never overlap.</summary>
    public async Task PassAsync(CancellationToken cancellationToken)
    {
        try
        {
            await PollPullRequestsAsync(cancellationToken);
            ReportErrorChange(null);
        }
        catch (Exception error) when (error is ForgeException or IOException)
        {
            // A later poll publishes the remaining updates. No request is sent until the Git provider's retry delay has elapsed.
            ReportErrorChange(error.Message);
        }

        proposals.CountKept(_known.Bytes);
    }

    private async Task PollPullRequestsAsync(CancellationToken cancellationToken)
    {
        // After a restart, the operator knows the last accepted revision, but the local Git mirror may not contain that commit yet.
        if (mirror.Revision is not { } target || !mirror.Has(target))
        {
            return;
        }

        // Wait for the repository's first sync, which decides whether the folder is rendered with Kustomize.
        if (mirror is { Renderer: not null, Mode: RenderMode.Auto or RenderMode.Kustomize })
        {
            return;
        }

        // Two operators with the same ID in different Kubernetes clusters would keep overwriting each other's comments.
        if (conflict() is { } other)
        {
            throw new IOException(other.Message);
        }

        await _queue.ReviewQueuedMergesAsync(target, cancellationToken);
        await _mergedSearch.RunAsync(() => Merged.ResumeAsync(target, cancellationToken));
        var open = await ListOpenAsync(cancellationToken);
        await CheckOldestCommentAsync(open, cancellationToken);
        await ReviewAllAsync(open, target, cancellationToken);
        openPullRequests.Set(
            settings.Repository,
            [
                .. open.Select(pull => (pull, _known.Find(pull.Number)?.Review))
                    .Where(pull => pull.Review is not null)
                    .Select(pull => new OpenPull(settings.Repository, pull.pull.Number, pull.pull.Title, pull.pull.Author, pull.Review!)),
            ]
        );
        foreach (var number in _known.Except(open.Select(pull => pull.Number)))
        {
            _commentAttempts.Forget(number);
            await _known.RunWithBackoffAsync(number, null, known => Merged.FollowUpAsync(number, known, cancellationToken));
        }
    }

    private async Task CheckOldestCommentAsync(IReadOnlyList<PullRequest> open, CancellationToken cancellationToken)
    {
        var due = open.Where(pull =>
            _known.Find(pull.Number) is { } known && _comments.IsToBeChecked(known) && !_commentAttempts.IsPaused(pull)
        );
        if (due.MinBy(pull => _known.Find(pull.Number)!.CommentSeen) is { } oldest)
        {
            await _commentAttempts.RunWithBackoffAsync(
                oldest.Number,
                oldest.Head,
                _ => _comments.CheckAsync(oldest.Number, _known.Find(oldest.Number)!, cancellationToken)
            );
        }
    }

    private async Task ReviewAllAsync(IReadOnlyList<PullRequest> open, string target, CancellationToken cancellationToken)
    {
        Dictionary<int, string> activities = [];
        await _activitySearch.RunAsync(async () => activities = await forge.ReadStatusActivityAsync(open, cancellationToken));
        var idleChecks = open.Where(pull => !_known.IsPaused(pull))
            .OrderBy(pull => _known.Find(pull.Number)?.StatusTargetSeen)
            .Take(IdleChecksPerPoll)
            .ToHashSet();

        // New commits come first, because a rate limit ends the poll.
        foreach (var pull in open.OrderBy(pull => _known.Find(pull.Number)?.Status?.Commit == pull.Head))
        {
            await _known.RunWithBackoffAsync(
                pull.Number,
                pull.Head,
                async known =>
                {
                    var activity = activities.GetValueOrDefault(pull.Number) ?? known.StatusActivity;
                    if (activity != known.StatusActivity || idleChecks.Contains(pull))
                    {
                        known.RecordStatusTarget(
                            await forge.FindStatusTargetAsync(pull.Number, cancellationToken),
                            activity,
                            time.GetUtcNow()
                        );
                    }

                    if (!AwaitsMergeNotice(pull, known.Proposal, target))
                    {
                        await ReviewAsync(pull, known, target, cancellationToken);
                    }
                }
            );
        }
    }

    /// <summary>The merge can be fetched before the provider closes the pull request. Another review would find no changes.</summary>
    private bool AwaitsMergeNotice(PullRequest pull, Proposal? reviewed, string target) =>
        reviewed is { Changes.IsEmpty: false }
        && reviewed.Head == pull.Head
        && reviewed.Target != target
        && mirror.Contains(target, pull.Head);

    private async Task<IReadOnlyList<PullRequest>> ListOpenAsync(CancellationToken cancellationToken)
    {
        var listed = await forge.ListOpenAsync(settings.Branch, cancellationToken);
        if (listed.IsCut && !_isListCut)
        {
            LogTooMany(settings.Repository, OpenPulls.MaxRows);
        }

        if (listed.HasUnreadableRows && !_hasUnreadableRows)
        {
            LogForge(settings.Repository, "skipped a pull request that the Git provider returned incompletely. The others are reviewed");
        }

        _hasUnreadableRows = listed.HasUnreadableRows;
        _isListCut = listed.IsCut;
        return listed.Into(settings.Branch);
    }

    private async Task ReviewAsync(PullRequest pull, PullRequestMemory known, string target, CancellationToken cancellationToken)
    {
        if (
            known.Proposal is not { } proposal
            || proposal.Target != target
            || proposal.Head != pull.Head
            || known.ReadAgainAt <= time.GetUtcNow()
        )
        {
            proposals.CountKept(_known.Bytes - (known.Proposal?.Bytes ?? 0));
            if (await _heads.ReadAsync(pull, known, target, cancellationToken) is not { } read)
            {
                LogMoved(settings.Repository, pull.Number);
                return;
            }

            known.Proposal = proposal = proposals.Admit(read, isTrusted: settings.Distrust(pull) is null);
            known.WithHeld = null;
            known.Preview = null;
            known.ReadAgainAt = proposal.IsOverBudget ? time.GetUtcNow() + OverBudgetPause : null;
        }

        known.RecordLockState(pull.IsLocked);
        known.WithHeld = proposal = await IncludeHeldAsync(proposal, cancellationToken);
        var review = await reviewer.ReviewAsync(proposal, settings.Distrust(pull), cancellationToken) with
        {
            AsOf = settings.Distrust(pull) is null ? time.GetUtcNow() : null,
        };
        if (Previewer is not null && review.WithoutLiveState is null)
        {
            review = review with { Alerts = await Previewer.PreviewAsync(proposal, known, time.GetUtcNow(), cancellationToken) };
        }

        var links = new ReviewLinks(place => settings.Links?.Line(pull.Head, place.Path, place.Line), settings.PageUrl);
        var comment = _comments.Render(room => ReviewMarkdown.Write(review, room, links));
        var status = Status();
        if ((comment.Digest == known.Digest || _commentAttempts.IsPaused(pull)) && known.Status == (pull.Head, status))
        {
            // A commit to the target branch can change the merged manifests without changing the comment.
            StorePlans();
            return;
        }

        // The pull request may have changed during planning. In that case, discard the review. The next poll reviews the new head commit.
        if (await forge.FindAsync(pull.Number, cancellationToken) is not { State: PullRequestState.Open } now || now.Head != pull.Head)
        {
            LogMoved(settings.Repository, pull.Number);
            return;
        }

        known.Review = review;
        known.Reviewed = comment.Text;
        var worthAComment = !review.Clusters.IsEmpty || !review.Findings.IsEmpty || review.Blocker is not null;
        var wasMuted = known.IsMuted;
        if (_commentAttempts.Find(pull.Number)?.Pause is not null)
        {
            // Another server error for the comment would end this poll before the status is set.
            StorePlans();
            await SetStatusAsync(pull, known, status, cancellationToken);
        }

        await _commentAttempts.RunWithBackoffAsync(
            pull.Number,
            pull.Head,
            _ => _comments.WriteCommentAsync(pull.Number, known, comment, worthAComment, cancellationToken)
        );

        if (known.IsMuted && !wasMuted)
        {
            LogLocked(settings.Repository, pull.Number);
        }

        StorePlans();
        await SetStatusAsync(pull, known, Status(), cancellationToken);

        void StorePlans() => reviewedPlans.Set(pull.Number, PullOutcome.Promised(pull.Number, proposal, review, reviewedPlans.Find));

        CommitStatus Status() =>
            PullOutcome.Status(settings.StatusContext, review, known.Comment?.Url) with
            {
                Findings = forge.ShowsFindings ? review.Findings : [],
            };
    }

    /// <summary>
    /// Extends the pull request's changes with any changes on the target branch that are still blocked by the bulk change limit. After the
    /// merge, both sets of changes are either applied together or blocked together.
    /// </summary>
    private async Task<Proposal> IncludeHeldAsync(Proposal proposal, CancellationToken cancellationToken) =>
        proposal.Blocker is null && await clusters.FindHeldAtAsync(cancellationToken) is { } inForce && mirror.Has(inForce)
            ? proposals.Since(inForce, proposal)
            : proposal;

    private async Task SetStatusAsync(PullRequest pull, PullRequestMemory known, CommitStatus status, CancellationToken cancellationToken)
    {
        if (known.Status == (pull.Head, status))
        {
            return;
        }

        if (!await forge.SetStatusAsync(pull, status, cancellationToken) && known.Status is null)
        {
            LogNoStatus(settings.Repository, pull.Number);
        }

        known.Status = (pull.Head, status);
    }

    private void ReportErrorChange(string? error)
    {
        if (error != _error)
        {
            _error = error;
            LogForge(settings.Repository, error ?? "resumed polling for pull requests");
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "repository {Repository}: {Error}")]
    private partial void LogForge(string repository, string error);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "repository {Repository}: too many open pull requests. Only the oldest {Count} are reviewed. Close any you do not need"
    )]
    private partial void LogTooMany(string repository, int count);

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
    private partial void LogMoved(string repository, int number);
}
