using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Reports the rollout progress of merged pull requests in their comments.</summary>
internal sealed class MergedPulls(
    PullRequestSettings settings,
    IForge forge,
    GitMirror mirror,
    Proposals proposals,
    ILiveClusters clusters,
    ReviewedPlans reviewedPlans,
    PullRequestTracker pulls,
    PlanCommentWriter comments
)
{
    /// <summary>
    /// The maximum number of merged pull requests whose comments the operator continues to update after a restart. The most recent pull
    /// requests are chosen.
    /// </summary>
    private const int MaxResumed = 10;

    /// <summary>
    /// True if <c>ResumeAsync</c> has finished its search. The search finds pull requests that were merged before the operator started and
    /// still need comment updates.
    /// </summary>
    private bool _resumed;

    /// <summary>The target branch's revision at the time of the last search by <c>ResumeAsync</c>.</summary>
    private string? _resumedAt;

    /// <summary>
    /// After a restart, finds the merged pull requests whose comments do not show a final result yet, and starts tracking them again.
    /// </summary>
    public async Task ResumeAsync(string target, CancellationToken cancellationToken)
    {
        if (_resumed || _resumedAt == target)
        {
            return;
        }

        var isAnyMissing = false;

        var merged = (await forge.RecentlyClosedAsync(cancellationToken))
            .Where(pull => pull is { State: PullRequestState.Merged, MergeCommit: not null } && pull.Target == settings.Branch)
            .Take(MaxResumed);
        foreach (var pull in merged.Where(pull => pulls.Find(pull.Number) is null))
        {
            if (!mirror.Has(pull.MergeCommit!))
            {
                // The local Git mirror does not have the merge commit yet. The next poll fetches the commit.
                isAnyMissing = true;
                continue;
            }

            if (
                await comments.FindAsync(pull.Number, cancellationToken) is { } comment
                && !ProgressMarkdown.IsDone(PlanComment.TextOf(comment.Body))
            )
            {
                var digest = comments.DigestOf(comment);

                pulls.Set(
                    pull.Number,
                    new()
                    {
                        Searched = true,
                        Comment = comment,
                        Digest = digest,

                        // If a user edited the comment, its text no longer represents the review.
                        Reviewed = digest is null ? null : ProgressMarkdown.ReviewedIn(PlanComment.TextOf(comment.Body)),
                        Merged = pull,
                    }
                );
            }
        }

        _resumed = !isAnyMissing;
        _resumedAt = target;
    }

    /// <summary>Updates the comment of a closed or merged pull request. Stops tracking the pull request after the final update.</summary>
    public async Task FollowUpAsync(int number, PullRequestMemory known, CancellationToken cancellationToken)
    {
        if (known.Merged is null && known.Proposal is not null)
        {
            var now = await forge.FindAsync(number, cancellationToken);
            if (now is { State: PullRequestState.Open } && now.Target == settings.Branch)
            {
                // The pull request is still open although it was missing from the list of open pull requests. Possible causes are a
                // reopened pull request, a merge in progress, or a list that changed during pagination.
                return;
            }

            known.Merged = now is { State: PullRequestState.Merged } ? now : null;
        }

        if (known is not { Merged: { MergeCommit: { } commit } merged, Comment: not null })
        {
            await ForgetAsync(number, cancellationToken);
            return;
        }

        var isReviewed = known.Proposal is { Blocker: null, Changes.IsEmpty: false } reviewed && reviewed.Head == merged.Head;
        if (!known.IsAsMerged && mirror.ParentOf(commit) is { } before)
        {
            var proposal = isReviewed
                ? proposals.AsMerged(known.WithHeld ?? known.Proposal!, commit)
                : proposals.Admit(await CompareMergeAsync(merged, before, cancellationToken), isTrusted: true);
            if (proposal.IsOverBudget)
            {
                // If the changes exceed the memory budget, the list of changes is empty and the rollout would appear complete. Throw to
                // retry after a backoff.
                throw new IOException(proposal.Blocker!.By.Reason);
            }

            known.Proposal = proposal;
            known.WithHeld = null;
            known.IsAsMerged = true;
        }

        if (!known.IsAsMerged && !isReviewed)
        {
            // The commit that was merged is not the commit that the operator reviewed. The merged changes are unknown until the merge
            // commit is fetched.
            return;
        }

        var progress = new Progress(mirror, proposals, clusters, known.Review).Evaluate(commit, known.WithHeld ?? known.Proposal!);
        await comments.WriteCommentAsync(
            number,
            known,
            comments.Render(room => ProgressMarkdown.Write(progress, known.Reviewed, room)),
            orMakeOne: true,
            cancellationToken
        );
        if (progress.Done)
        {
            await ForgetAsync(number, cancellationToken);
        }
    }

    /// <summary>After a rebase or fast-forward, the merge commit is only the last of the pull request's commits.</summary>
    private async Task<Proposal> CompareMergeAsync(PullRequest pull, string parent, CancellationToken cancellationToken)
    {
        var commit = pull.MergeCommit!;
        if (commit != pull.Head && mirror.Contains(commit, pull.Head))
        {
            return proposals.Compare(parent, commit);
        }

        if (
            !mirror.Has(pull.Head)
            && await mirror.FetchProposalAsync(forge.HeadRef(pull.Number), $"{pull.Number}", cancellationToken) is (_, { } error)
        )
        {
            throw new IOException(error.Message);
        }

        // Git does not record where a fast-forward began. GitLab reports that commit only for a single merge request.
        var targetBefore = commit == pull.Head ? pull.Base ?? (await forge.FindAsync(pull.Number, cancellationToken))?.Base : parent;
        return mirror.FindMergeBase(targetBefore ?? "", pull.Head) is { } start && start != pull.Head
            ? proposals.AsMerged(proposals.Compare(start, pull.Head), commit)
            : proposals.Compare(parent, commit);
    }

    private async Task ForgetAsync(int number, CancellationToken cancellationToken)
    {
        pulls.Forget(number);
        reviewedPlans.Forget(number);
        await mirror.RemoveProposalAsync($"{number}", cancellationToken);
    }
}
