using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Fetches the head commits of pull requests into the local Git mirror and compares them with the target branch.</summary>
internal sealed class ProposedHeads(IForge forge, GitMirror mirror, Proposals proposals)
{
    /// <returns>
    /// The pull request's changes, or null if its head commit has changed in the meantime. After a null result, the next poll retries.
    /// </returns>
    /// <exception cref="IOException">The head cannot be fetched, or the local Git mirror is damaged.</exception>
    public Task<Proposal?> ReadAsync(PullRequest pull, PullRequestMemory known, string target, CancellationToken cancellationToken) =>
        ReadAsync(forge.HeadRef(pull.Number), $"{pull.Number}", pull.Head, known, target, cancellationToken);

    /// <param name="name">The name under which the local Git mirror stores the head commit.</param>
    /// <returns>
    /// The proposed changes, or null if the ref was deleted or points to another commit. After a null result, the next poll retries.
    /// </returns>
    /// <exception cref="IOException">The head cannot be fetched, or the local Git mirror is damaged.</exception>
    public async Task<Proposal?> ReadAsync(
        string remoteRef,
        string name,
        string head,
        PullRequestMemory known,
        string target,
        CancellationToken cancellationToken
    )
    {
        if (known.Fetched != head || !mirror.Has(head))
        {
            var (commit, error) = await mirror.FetchProposalAsync(remoteRef, name, cancellationToken);
            if (error is { Kind: SyncErrorKind.RefMissing })
            {
                return null;
            }

            if (error is { Kind: SyncErrorKind.TooLarge })
            {
                return Proposal.Unusable(
                    target,
                    head,
                    new(ProposalBlockers.TooLarge, error.Message.TrimEnd('.'), "Reduce the size of the pull request", [])
                );
            }

            if (error is { Kind: SyncErrorKind.Full })
            {
                return Proposal.OverBudget(target, head, error.Message);
            }

            if (error is not null)
            {
                throw new IOException(error.Message);
            }

            known.Fetched = commit;
            if (commit != head)
            {
                return null;
            }
        }

        return proposals.Compare(target, head);
    }
}
