using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Reports on merged pull requests how far their changes have come.</summary>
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
    /// <summary>Merges that are looked up after a start; older ones keep the comment they have.</summary>
    private const int MaxResumed = 10;

    /// <summary>Whether each merge of before the start was taken up, or has nothing left to tell.</summary>
    private bool _resumed;

    /// <summary>The revision at which merges of before the start were last looked up.</summary>
    private string? _resumedAt;

    /// <summary>After a start, takes up the merges whose comment does not tell their end yet.</summary>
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
            if (mirror.ParentOf(pull.MergeCommit!) is not { } before)
            {
                // Merged a moment ago: the copy gets the commit with the next poll.
                isAnyMissing = true;
                continue;
            }

            if (
                await comments.FindAsync(pull.Number, cancellationToken) is { } comment
                && !ProgressMarkdown.IsDone(PlanComment.TextOf(comment.Body))
            )
            {
                var digest = comments.DigestOf(comment);
                var made = CompareMerge(before, pull.MergeCommit!);
                pulls.Set(
                    pull.Number,
                    new()
                    {
                        Searched = true,
                        Comment = comment,
                        Digest = digest,

                        // Edited by somebody, it is no longer what was reviewed.
                        Reviewed = digest is null ? null : ProgressMarkdown.ReviewedIn(PlanComment.TextOf(comment.Body)),
                        Merged = pull,
                        Proposal = made,
                        IsAsMerged = !made.IsOverBudget,
                    }
                );
            }
        }

        _resumed = !isAnyMissing;
        _resumedAt = target;
    }

    /// <summary>Updates the comment of a pull request that is no longer open, and forgets it when nothing is left to report.</summary>
    public async Task FollowUpAsync(int number, PullRequestMemory known, CancellationToken cancellationToken)
    {
        if (known.Merged is null && known.Proposal is not null)
        {
            var now = await forge.FindAsync(number, cancellationToken);
            if (now is { State: PullRequestState.Open } && now.Target == settings.Branch)
            {
                // Opened again, being merged, or missed by a list that changed while it was read.
                return;
            }

            known.Merged = now is { State: PullRequestState.Merged } ? now : null;
        }

        if (known is not { Merged: { MergeCommit: { } commit } merged, Proposal: { } proposal, Comment: not null })
        {
            await ForgetAsync(number, cancellationToken);
            return;
        }

        var isReviewed = proposal.Head == merged.Head && proposal.Blocker is null;
        if (!known.IsAsMerged && mirror.ParentOf(commit) is { } before)
        {
            proposal = isReviewed ? proposals.AsMerged(known.WithHeld ?? proposal, commit) : CompareMerge(before, commit);
            if (proposal.IsOverBudget)
            {
                // It lists no changes, which would read as done. It is compared again after a pause.
                throw new IOException(proposal.Blocker!.By.Reason);
            }

            known.Proposal = proposal;
            known.WithHeld = null;
            known.IsAsMerged = true;
        }

        if (!known.IsAsMerged && !isReviewed)
        {
            // Something else was merged than was reviewed. What it changes is known once the commit is fetched.
            return;
        }

        var progress = new Progress(mirror, proposals, clusters, known.Review).Evaluate(commit, known.WithHeld ?? proposal);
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

    private Proposal CompareMerge(string before, string commit) => proposals.Admit(proposals.Compare(before, commit), isTrusted: true);

    private async Task ForgetAsync(int number, CancellationToken cancellationToken)
    {
        pulls.Forget(number);
        reviewedPlans.Forget(number);
        await mirror.RemoveProposalAsync($"{number}", cancellationToken);
    }
}
