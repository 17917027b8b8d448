using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>
/// Says of merges that wait in the forge's queue whether the branch may become that. Where the queue asks for our status, nothing would be
/// merged without it. Each is judged on its own, since two pull requests that are fine alone need not be so together.
/// </summary>
internal sealed partial class MergeQueue(
    PullRequestSettings settings,
    IForge forge,
    GitMirror mirror,
    ProposedHeads heads,
    Reviewer reviewer,
    TimeProvider time,
    ILogger logger
)
{
    private readonly PullRequestTracker _known = new(settings.Repository, time, logger);
    private PullPause? _pause;

    public async Task ReviewQueuedMergesAsync(string target, CancellationToken cancellationToken)
    {
        if (_pause?.IsActive(null, time.GetUtcNow()) == true)
        {
            return;
        }

        IReadOnlyList<QueuedMerge> queued;
        try
        {
            queued = await forge.QueuedAsync(settings.Branch, cancellationToken);
            _pause = null;
        }
        catch (ForgeException error) when (error is { RetryAt: null, Kind: not ForgeErrorKind.Auth })
        {
            // The pull requests themselves are looked at all the same.
            if (_pause is null)
            {
                LogUnreadable(settings.Repository, error.Message);
            }

            _pause = PullPause.After(_pause, null, time.GetUtcNow());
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
            // Taken out of the queue meanwhile.
            return;
        }

        // Who has put it there may write to the branch, whoever wrote it.
        var review = await reviewer.ReviewAsync(proposal, withoutLiveState: null, cancellationToken);

        // A failure would take it out of the queue, and there may be room later.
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
            // It is read again after a pause, not in each pass.
            throw new IOException(proposal.Blocker!.By.Reason);
        }
    }

    /// <summary>Merging is the consent, and it has been given; what is left is what nobody can consent to.</summary>
    private static CommitState StateOf(Review review)
    {
        if (review.Verdict is ReviewVerdict.Invalid or ReviewVerdict.Refused)
        {
            return CommitState.Failure;
        }

        return review.Clusters.Any(cluster => cluster.Error is not null) ? CommitState.Pending : CommitState.Success;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "repository {Repository}: its merge queue cannot be read: {Error}")]
    private partial void LogUnreadable(string repository, string error);
}
