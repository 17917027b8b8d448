using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests.Changes;

/// <summary>Fetches the head commits of pull requests into the local Git mirror and compares them with the target branch.</summary>
internal sealed class ProposedHeads(IForge forge, GitMirror mirror, Proposals proposals)
{
    /// <returns>
    /// The pull request's changes, or null if its head commit has changed in the meantime. After a null result, the next poll retries.
    /// </returns>
    /// <exception cref="IOException">The head cannot be fetched, or the local Git mirror is damaged.</exception>
    public Task<Proposal?> FetchProposalAsync(
        PullRequest pull,
        PullRequestCache cache,
        string targetRevision,
        CancellationToken cancellationToken
    ) => FetchProposalAsync(forge.GetHeadRef(pull.Number), $"{pull.Number}", pull.Head, cache, targetRevision, cancellationToken);

    /// <param name="proposalName">The name under which the local Git mirror stores the head commit.</param>
    /// <returns>
    /// The proposed changes, or null if the ref was deleted or points to another commit. After a null result, the next poll retries.
    /// </returns>
    /// <exception cref="IOException">The head cannot be fetched, or the local Git mirror is damaged.</exception>
    public async Task<Proposal?> FetchProposalAsync(
        string remoteRef,
        string proposalName,
        string head,
        PullRequestCache cache,
        string targetRevision,
        CancellationToken cancellationToken
    )
    {
        if (cache.FetchedHead == head && mirror.HasCommit(head))
        {
            return proposals.CompareWithTarget(targetRevision, head);
        }

        var (fetchedCommit, error) = await mirror.FetchProposalAsync(remoteRef, proposalName, cancellationToken);
        if (error is null)
        {
            cache.FetchedHead = fetchedCommit;
            return fetchedCommit == head ? proposals.CompareWithTarget(targetRevision, head) : null;
        }

        return error.Kind switch
        {
            SyncErrorKind.RefMissing => null,
            SyncErrorKind.TooLarge => Proposal.CreateUnusable(targetRevision, head, UnusableProposals.CreateSizeBlocker(error.Message)),
            SyncErrorKind.Full => Proposal.CreateOverBudget(targetRevision, head, error.Message),
            _ => throw new IOException(error.Message),
        };
    }
}
