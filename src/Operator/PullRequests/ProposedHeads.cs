using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Brings the heads of pull requests into the mirror, and compares them with their target.</summary>
internal sealed class ProposedHeads(IForge forge, GitMirror mirror, Proposals proposals)
{
    /// <returns>Null where it has moved on meanwhile; the next pass tries again.</returns>
    /// <exception cref="IOException">It cannot be fetched, or the mirror is damaged.</exception>
    public Task<Proposal?> ReadAsync(PullRequest pull, PullRequestMemory known, string target, CancellationToken cancellationToken) =>
        ReadAsync(forge.HeadRef(pull.Number), $"{pull.Number}", pull.Head, known, target, cancellationToken);

    /// <param name="name">Under which the mirror keeps it.</param>
    /// <returns>Null where the ref is no longer there, or has moved on; the next pass tries again.</returns>
    /// <exception cref="IOException">It cannot be fetched, or the mirror is damaged.</exception>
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
                return Proposal.Unusable(target, head, new(ProposalBlockers.TooLarge, error.Message.TrimEnd('.'), "Make it smaller", []));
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
