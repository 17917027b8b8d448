using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>
/// Keeps one comment and one commit status on every open pull request of a repository as true as they can be, and tells on merged ones
/// what became of them. What is unchanged costs no request.
/// </summary>
/// <param name="conflict">That an operator of another Kubernetes cluster speaks in the same name; null where none does.</param>
internal sealed partial class PullRequestPass(
    PullRequestSettings settings,
    IForge forge,
    GitMirror mirror,
    Proposals proposals,
    ILiveClusters clusters,
    Reviewer reviewer,
    OpenPullRequests openPullRequests,
    ReviewedPlans reviewedPlans,
    Func<SyncError?> conflict,
    TimeProvider time,
    ILogger<PullRequestPass> logger
)
{
    /// <summary>Merges that are looked up after a start; older ones keep the comment they have.</summary>
    private const int MaxResumed = 10;

    private static readonly TimeSpan OverBudgetPause = TimeSpan.FromMinutes(10);

    private readonly KnownPulls _known = new(settings.Repository, time, logger);
    private readonly PlanComments _comments = new(forge, PlanComment.StartFor(settings.OperatorId, settings.Repository), time);
    private readonly ProposedHeads _heads = new(forge, mirror, proposals);
    private readonly MergeQueue _queue = new(settings, forge, mirror, new(forge, mirror, proposals), reviewer, time, logger);
    private string? _error;
    private bool _isListCut;

    /// <summary>Whether each merge of before the start was taken up, or has nothing left to tell.</summary>
    private bool _resumed;

    /// <summary>The revision at which merges of before the start were last looked up.</summary>
    private string? _resumedAt;

    /// <summary>Name of the repository in the configuration.</summary>
    public string Repository => settings.Repository;

    /// <summary>Looks at every pull request once. Passes never overlap.</summary>
    public async Task PassAsync(CancellationToken cancellationToken)
    {
        try
        {
            await LookAsync(cancellationToken);
            Tell(null);
        }
        catch (Exception error) when (error is ForgeException or IOException)
        {
            // The edge of a pass: what was not said is said by a later one, and until the forge wants to listen again nothing is sent.
            Tell(error.Message);
        }

        proposals.CountKept(_known.Bytes);
    }

    private async Task LookAsync(CancellationToken cancellationToken)
    {
        // After a start the revision that was accepted last is known before the copy has it.
        if (mirror.Revision is not { } target || !mirror.Has(target))
        {
            return;
        }

        // An operator of another Kubernetes cluster would answer each comment of ours with its own.
        if (conflict() is { } other)
        {
            throw new IOException(other.Message);
        }

        await _queue.LookAsync(target, cancellationToken);
        await ResumeAsync(target, cancellationToken);
        var open = await ListOpenAsync(cancellationToken);
        if (
            open.Where(pull => _known.Find(pull.Number) is { } known && _comments.IsToBeChecked(known))
                .MinBy(pull => _known.Find(pull.Number)!.CommentSeen) is
            { } longestAgo
        )
        {
            await _known.LookAsync(
                longestAgo.Number,
                longestAgo.Head,
                known => _comments.CheckAsync(longestAgo.Number, known, cancellationToken)
            );
        }

        foreach (var pull in open)
        {
            await _known.LookAsync(pull.Number, pull.Head, known => ReviewAsync(pull, known, target, cancellationToken));
        }

        openPullRequests.Set(
            settings.Repository,
            [
                .. open.Select(pull => (pull, _known.Find(pull.Number)?.Review))
                    .Where(pull => pull.Review is not null)
                    .Select(pull => new OpenPull(settings.Repository, pull.pull.Number, pull.pull.Title, pull.pull.Author, pull.Review!)),
            ]
        );
        foreach (var number in _known.Except(open.Select(pull => pull.Number)))
        {
            await _known.LookAsync(number, null, known => FollowUpAsync(number, known, cancellationToken));
        }
    }

    private async Task<IReadOnlyList<PullRequest>> ListOpenAsync(CancellationToken cancellationToken)
    {
        var listed = await forge.ListOpenAsync(settings.Branch, cancellationToken);
        if (listed.IsCut && !_isListCut)
        {
            LogTooMany(settings.Repository, OpenPulls.MaxRows);
        }

        _isListCut = listed.IsCut;
        return listed.Into(settings.Branch);
    }

    /// <summary>After a start, takes up the merges whose comment does not tell their end yet.</summary>
    private async Task ResumeAsync(string target, CancellationToken cancellationToken)
    {
        if (_resumed || _resumedAt == target)
        {
            return;
        }

        var isAnyMissing = false;

        var merged = (await forge.RecentlyClosedAsync(cancellationToken))
            .Where(pull => pull is { State: PullRequestState.Merged, MergeCommit: not null } && pull.Target == settings.Branch)
            .Take(MaxResumed);
        foreach (var pull in merged.Where(pull => _known.Find(pull.Number) is null))
        {
            if (mirror.ParentOf(pull.MergeCommit!) is not { } before)
            {
                // Merged a moment ago: the copy gets the commit with the next poll.
                isAnyMissing = true;
                continue;
            }

            if (
                await _comments.FindAsync(pull.Number, cancellationToken) is { } comment
                && !ProgressMarkdown.IsDone(PlanComment.TextOf(comment.Body))
            )
            {
                var digest = _comments.DigestOf(comment);
                var made = CompareMerge(before, pull.MergeCommit!);
                _known.Set(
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

    private async Task ReviewAsync(PullRequest pull, KnownPull known, string target, CancellationToken cancellationToken)
    {
        if (
            known.Proposal is not { } proposal
            || proposal.Target != target
            || proposal.Head != pull.Head
            || known.ReadAgainAt <= time.GetUtcNow()
        )
        {
            proposals.CountKept(_known.Bytes - (known.Proposal?.Bytes ?? 0));
            if (await _heads.ReadAsync(pull, known, target, cancellationToken) is not { } read)
            {
                LogMoved(settings.Repository, pull.Number);
                return;
            }

            known.Proposal = proposal = proposals.Admit(read, isTrusted: settings.Distrust(pull) is null);
            known.WithHeld = null;
            known.ReadAgainAt = proposal.IsOverBudget ? time.GetUtcNow() + OverBudgetPause : null;
        }

        known.Hear(pull.IsLocked);
        known.WithHeld = proposal = await IncludeHeldAsync(proposal, cancellationToken);
        var review = await reviewer.ReviewAsync(proposal, settings.Distrust(pull), cancellationToken) with
        {
            AsOf = settings.Distrust(pull) is null ? time.GetUtcNow() : null,
        };
        var links = new ReviewLinks(place => settings.Links?.Line(pull.Head, place.Path, place.Line), settings.PageUrl);
        var comment = _comments.Render(room => ReviewMarkdown.Write(review, room, links));
        var status = Status();
        if (comment.Digest == known.Digest && known.Status == (pull.Head, status))
        {
            return;
        }

        // What was planned may have moved while it was: then it is not said, and the next pass plans what is there.
        if (await forge.FindAsync(pull.Number, cancellationToken) is not { State: PullRequestState.Open } now || now.Head != pull.Head)
        {
            LogMoved(settings.Repository, pull.Number);
            return;
        }

        known.Review = review;
        known.Reviewed = comment.Text;
        var worthAComment = !review.Clusters.IsEmpty || !review.Findings.IsEmpty || review.Blocker is not null;
        var wasMuted = known.IsMuted;
        ForgeException? refusal = null;
        try
        {
            await _comments.SayAsync(pull.Number, known, comment, worthAComment, cancellationToken);
        }
        catch (ForgeException error) when (error is { RetryAt: null, Kind: not ForgeErrorKind.Auth })
        {
            // The status may be taken all the same.
            refusal = error;
        }

        if (known.IsMuted && !wasMuted)
        {
            LogLocked(settings.Repository, pull.Number);
        }

        reviewedPlans.Set(pull.Number, PullOutcome.Promised(pull.Number, proposal, review));
        status = Status();
        if (known.Status != (pull.Head, status))
        {
            if (!await forge.SetStatusAsync(pull, status, cancellationToken) && known.Status is null)
            {
                LogNoStatus(settings.Repository, pull.Number);
            }

            known.Status = (pull.Head, status);
        }

        if (refusal is not null)
        {
            throw refusal;
        }

        CommitStatus Status() =>
            PullOutcome.Status(settings.StatusContext, review, known.Comment?.Url) with
            {
                Findings = forge.ShowsFindings ? review.Findings : [],
            };
    }

    /// <summary>Adds the changes that the target branch has and that are held back: the merge releases them or is held with them.</summary>
    private async Task<Proposal> IncludeHeldAsync(Proposal proposal, CancellationToken cancellationToken) =>
        proposal.Blocker is null && await clusters.FindHeldAtAsync(cancellationToken) is { } inForce && mirror.Has(inForce)
            ? proposals.Since(inForce, proposal)
            : proposal;

    private async Task FollowUpAsync(int number, KnownPull known, CancellationToken cancellationToken)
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
        await _comments.SayAsync(
            number,
            known,
            _comments.Render(room => ProgressMarkdown.Write(progress, known.Reviewed, room)),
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
        _known.Forget(number);
        reviewedPlans.Forget(number);
        await mirror.RemoveProposalAsync($"{number}", cancellationToken);
    }

    private void Tell(string? error)
    {
        if (error != _error)
        {
            _error = error;
            LogForge(settings.Repository, error ?? "pull requests can be polled again");
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "repository {Repository}: {Error}")]
    private partial void LogForge(string repository, string error);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "repository {Repository}: only the oldest {Count} open pull requests are reviewed; close those that are not needed"
    )]
    private partial void LogTooMany(string repository, int count);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "repository {Repository}: the conversation of pull request {Number} is locked; only its commit status is kept"
    )]
    private partial void LogLocked(string repository, int number);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "repository {Repository}: pull request {Number} gets no commit status: the token may set none for its branch"
    )]
    private partial void LogNoStatus(string repository, int number);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "repository {Repository}: pull request {Number} moved while it was reviewed; it is reviewed again"
    )]
    private partial void LogMoved(string repository, int number);
}
