using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Reviews.Text;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>
/// Sets the commit status of entries in the Git provider's merge queue. If that status is a required check, the queue cannot merge an entry
/// until the operator sets the status. Each entry gets its own review, because two valid pull requests can be invalid in combination.
/// </summary>
internal sealed class MergeQueue(
    PullRequestSettings settings,
    IForge forge,
    GitMirror mirror,
    ProposedHeads heads,
    Reviewer reviewer,
    ReviewedPlans reviewedPlans,
    TimeProvider time,
    ILogger logger
)
{
    private readonly PullRequestTracker _tracker = new(settings.Repository, time, logger);
    private readonly OptionalRequest _listing = new(settings.Repository, "read the merge queue", time, logger);

    public string? Error => _tracker.Error;

    /// <param name="pulls">The open pull requests. An entry does not wait again for a check that its pull request has given up.</param>
    public async Task ReviewQueuedMergesAsync(PullRequestTracker pulls, string targetRevision, CancellationToken cancellationToken)
    {
        IReadOnlyList<QueuedMerge>? queuedMerges = null;
        await _listing.RunWithBackoffAsync(async () => queuedMerges = await forge.ListMergeQueueAsync(settings.Branch, cancellationToken));
        if (queuedMerges is null)
        {
            return;
        }

        foreach (var merge in queuedMerges)
        {
            await _tracker.RunWithBackoffAsync(merge.Pull.Number, merge.Pull.Head, cache =>
                ReviewEntryAsync(merge, cache, (pulls.Find(merge.Pull.Number) ?? cache).Retries, targetRevision, cancellationToken)
            );
        }

        foreach (var number in _tracker.ListNumbersExcept(queuedMerges.Select(merge => merge.Pull.Number)))
        {
            _tracker.Remove(number);
            await mirror.RemoveProposalAsync(GetProposalName(number), cancellationToken);
        }
    }

    private static string GetProposalName(int number) => $"queued-{number}";

    private async Task ReviewEntryAsync(
        QueuedMerge merge,
        PullRequestCache cache,
        RetryWindow retries,
        string targetRevision,
        CancellationToken cancellationToken
    )
    {
        var head = merge.Pull.Head;
        var hasFinalStatus = cache.Status is { } lastStatus && lastStatus.Commit == head && lastStatus.Status.State != CommitState.Pending;
        if (hasFinalStatus)
        {
            return;
        }

        var proposal = await heads.FetchProposalAsync(
            merge.Ref,
            GetProposalName(merge.Pull.Number),
            head,
            cache,
            targetRevision,
            cancellationToken
        );
        if (proposal is null)
        {
            // The entry was removed from the queue in the meantime.
            return;
        }

        // The entry does not name its author. Only a user with write access can queue a pull request, so every entry is trusted.
        var pull = await forge.FindPullAsync(merge.Pull.Number, cancellationToken);
        var options = settings.CreateReviewOptions(pull ?? merge.Pull, offlineReason: null, retries);
        var (fullProposal, review) = await reviewer.ReviewAsync(proposal, options, cancellationToken);
        var plans = PullOutcome.ListReviewedPlans(merge.Pull.Number, fullProposal, review, reviewedPlans.Find);
        reviewedPlans.SetPlans(merge.Pull.Number, plans, proposal.ServerDigests, isQueued: true);
        await SetStatusIfChangedAsync(merge.Pull, cache, CreateStatus(proposal, review), cancellationToken);
        if (proposal.IsOverBudget)
        {
            // Throwing triggers the backoff, so that the operator does not read the merge queue entry again on every poll.
            throw new IOException(proposal.Blocker!.Cause.Reason);
        }
    }

    private CommitStatus CreateStatus(Proposal proposal, Review review)
    {
        // If the entry exceeds the memory budget, set its commit status to pending. A failed status would remove the entry from the queue,
        // although enough memory may become available later.
        var commitState = proposal.IsOverBudget ? CommitState.Pending : GetCommitState(review);
        return new(settings.StatusContext, commitState, ReviewMessages.DescribeVerdict(review), null)
        {
            Findings = forge.ShowsFindings ? review.Findings : [],
        };
    }

    private async Task SetStatusIfChangedAsync(
        PullRequest pull,
        PullRequestCache cache,
        CommitStatus status,
        CancellationToken cancellationToken
    )
    {
        if (cache.Status != (pull.Head, status))
        {
            await forge.SetStatusAsync(pull, status, cancellationToken);
            cache.Status = (pull.Head, status);
        }
    }

    /// <summary>
    /// Returns the commit status for an entry in the merge queue. A user who queues a pull request accepts its risks, so the status fails
    /// only if a change is invalid, refused or not allowed.
    /// </summary>
    private static CommitState GetCommitState(Review review) =>
        review.Verdict switch
        {
            _ when review.Advice == MergeAdvice.DoNotMerge => CommitState.Failure,
            ReviewVerdict.Unknown => CommitState.Pending,
            _ => CommitState.Success,
        };
}
