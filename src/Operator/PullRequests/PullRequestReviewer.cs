using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Fetches the changes of one open pull request, reviews them and publishes the result.</summary>
internal sealed class PullRequestReviewer(
    PullRequestSettings settings,
    IForge forge,
    GitMirror mirror,
    Proposals proposals,
    Reviewer reviewer,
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
        var options = settings.CreateReviewOptions(pull, settings.FindUntrustedReason(pull), cache.Retries);
        var (fullProposal, review) = await reviewer.ReviewAsync(proposal, options, cancellationToken);
        cache.FullProposal = fullProposal;
        await publisher.PublishAsync(pull, cache, fullProposal, review, cancellationToken);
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
        cache.ReadAgainAt = cache.Proposal.IsOverBudget ? time.GetUtcNow() + OverBudgetPause : null;
        return cache.Proposal;
    }
}
