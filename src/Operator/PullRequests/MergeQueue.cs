using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Reviews;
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
    private readonly PullRequestTracker _known = new(settings.Repository, time, logger);
    private readonly OptionalRequest _listing = new(settings.Repository, "the merge queue", time, logger);

    public async Task ReviewQueuedMergesAsync(string target, CancellationToken cancellationToken)
    {
        IReadOnlyList<QueuedMerge>? queued = null;
        await _listing.RunAsync(async () => queued = await forge.QueuedAsync(settings.Branch, cancellationToken));
        if (queued is null)
        {
            return;
        }

        foreach (var merge in queued)
        {
            await _known.RunWithBackoffAsync(
                merge.Last.Number,
                merge.Last.Head,
                known => JudgeAsync(merge, known, target, cancellationToken)
            );
        }

        foreach (var number in _known.Except(queued.Select(merge => merge.Last.Number)))
        {
            _known.Forget(number);
            await mirror.RemoveProposalAsync(NameOf(number), cancellationToken);
        }
    }

    private static string NameOf(int number) => $"queued-{number}";

    private async Task JudgeAsync(QueuedMerge merge, PullRequestMemory known, string target, CancellationToken cancellationToken)
    {
        var head = merge.Last.Head;
        if (known.Status is { } said && said.Commit == head && said.Status.State != CommitState.Pending)
        {
            return;
        }

        if (await heads.ReadAsync(merge.Ref, NameOf(merge.Last.Number), head, known, target, cancellationToken) is not { } proposal)
        {
            // The entry was removed from the queue in the meantime.
            return;
        }

        // Only a user with write access can queue a pull request, so the entry is trusted regardless of its author.
        var review = await reviewer.ReviewAsync(proposal, withoutLiveState: null, cancellationToken);
        var plans = PullOutcome.Promised(merge.Last.Number, proposal, review, reviewedPlans.Find);
        reviewedPlans.Set(merge.Last.Number, plans, isQueued: true);

        // If the entry exceeds the memory budget, set its commit status to pending. A failed status would remove the entry from the queue,
        // although enough memory may become available later.
        var state = proposal.IsOverBudget ? CommitState.Pending : StateOf(review);
        var status = new CommitStatus(settings.StatusContext, state, ReviewMessages.Verdict(review), null)
        {
            Findings = forge.ShowsFindings ? review.Findings : [],
        };
        if (known.Status != (head, status))
        {
            await forge.SetStatusAsync(merge.Last, status, cancellationToken);
            known.Status = (head, status);
        }

        if (proposal.IsOverBudget)
        {
            // Throwing triggers the backoff, so that the operator does not read the merge queue entry again on every poll.
            throw new IOException(proposal.Blocker!.By.Reason);
        }
    }

    /// <summary>
    /// Returns the commit status for an entry in the merge queue. A user who queues a pull request accepts its risks, so the status fails
    /// only if a change is invalid or refused.
    /// </summary>
    private static CommitState StateOf(Review review) =>
        review.Verdict switch
        {
            ReviewVerdict.Invalid or ReviewVerdict.Refused => CommitState.Failure,
            ReviewVerdict.Unknown => CommitState.Pending,
            _ => CommitState.Success,
        };
}
