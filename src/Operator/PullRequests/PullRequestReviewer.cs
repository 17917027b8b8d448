using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Fetches the changes of one open pull request, reviews them and publishes the result.</summary>
/// <param name="previewer">Adds an alert preview to the reviews of trusted pull requests. Null if reviews have no preview.</param>
internal sealed class PullRequestReviewer(
    PullRequestSettings settings,
    IForge forge,
    GitMirror mirror,
    Proposals proposals,
    ILiveClusters clusters,
    Reviewer reviewer,
    ProposalPreviewer? previewer,
    ReviewPublisher publisher,
    PullRequestTracker tracker,
    TimeProvider time
)
{
    private static readonly TimeSpan OverBudgetPause = TimeSpan.FromMinutes(10);

    private readonly ProposedHeads _heads = new(forge, mirror, proposals);

    public async Task ReviewOrReportFailureAsync(
        PullRequest pull,
        PullRequestCache cache,
        string targetRevision,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await ReviewAsync(pull, cache, targetRevision, cancellationToken);
        }
        catch (Exception error) when (error is not (ForgeException or OperationCanceledException))
        {
            await publisher.PublishFailureAsync(pull, cache, cancellationToken);
            throw;
        }
    }

    private async Task ReviewAsync(PullRequest pull, PullRequestCache cache, string targetRevision, CancellationToken cancellationToken)
    {
        var proposal = await RefreshProposalAsync(pull, cache, targetRevision, cancellationToken);
        if (proposal is null)
        {
            publisher.LogHeadChanged(settings.Repository, pull.Number);
            return;
        }

        cache.RecordLockState(pull.IsLocked);
        var fullProposal = await IncludeHeldChangesAsync(proposal, cancellationToken);
        cache.FullProposal = fullProposal;
        var review = await CreateReviewAsync(pull, cache, fullProposal, cancellationToken);
        await publisher.PublishAsync(pull, cache, fullProposal, review, cancellationToken);
    }

    private async Task<Review> CreateReviewAsync(
        PullRequest pull,
        PullRequestCache cache,
        Proposal proposal,
        CancellationToken cancellationToken
    )
    {
        var untrustedReason = settings.FindUntrustedReason(pull);
        var undatedReview = await reviewer.ReviewAsync(proposal, untrustedReason, cancellationToken);
        var review = undatedReview with { Environment = settings.Environment, AsOf = untrustedReason is null ? time.GetUtcNow() : null };
        if (previewer is not null && review.MissingLiveStateReason is null)
        {
            review = review with { Alerts = await previewer.PreviewAsync(proposal, review, cache, time.GetUtcNow(), cancellationToken) };
        }

        return settings.ApplyVerdictRules(review, pull.Author);
    }

    /// <returns>Null if the head commit has changed in the meantime.</returns>
    private async Task<Proposal?> RefreshProposalAsync(
        PullRequest pull,
        PullRequestCache cache,
        string targetRevision,
        CancellationToken cancellationToken
    )
    {
        var hasSameCommits =
            cache.Proposal is { } cachedProposal && cachedProposal.Target == targetRevision && cachedProposal.Head == pull.Head;
        var needsFetch = !hasSameCommits || cache.ReadAgainAt <= time.GetUtcNow();
        if (!needsFetch)
        {
            return cache.Proposal;
        }

        proposals.SetCachedBytes(tracker.Bytes - (cache.Proposal?.Bytes ?? 0));
        var proposal = await _heads.FetchProposalAsync(pull, cache, targetRevision, cancellationToken);
        if (proposal is null)
        {
            return null;
        }

        cache.Proposal = proposals.MeasureOrRejectOverBudget(proposal, isTrusted: settings.FindUntrustedReason(pull) is null);
        cache.FullProposal = null;
        cache.Preview = null;
        cache.ReadAgainAt = cache.Proposal.IsOverBudget ? time.GetUtcNow() + OverBudgetPause : null;
        return cache.Proposal;
    }

    /// <summary>
    /// Extends the pull request's changes with any changes on the target branch that are still blocked by the bulk change limit. After the
    /// merge, both sets of changes are either applied together or blocked together.
    /// </summary>
    private async Task<Proposal> IncludeHeldChangesAsync(Proposal proposal, CancellationToken cancellationToken)
    {
        if (proposal.Blocker is not null)
        {
            return proposal;
        }

        var heldRevision = await clusters.FindHeldRevisionAsync(cancellationToken);
        return heldRevision is not null && mirror.HasCommit(heldRevision)
            ? proposals.IncludeChangesSince(heldRevision, proposal)
            : proposal;
    }
}
