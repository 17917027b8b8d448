using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Reconcile.Reviews.Text;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests.Merges;

/// <summary>Reports the rollout progress of merged pull requests in their comments.</summary>
internal sealed class MergedPulls(
    PullRequestSettings settings,
    IForge forge,
    GitMirror mirror,
    Proposals proposals,
    ILiveClusters clusters,
    ReviewedPlans reviewedPlans,
    PullReports reports,
    PullRequestTracker pulls,
    PlanCommentWriter comments,
    ChartReviewer? charts,
    TimeProvider time
)
{
    private readonly RebasedMerges _rebasedMerges = new(forge, mirror);

    private bool _hasResumed;

    /// <summary>The target branch's revision at the time of the last search by <c>ResumeTrackingAsync</c>.</summary>
    private string? _searchedRevision;

    public required MergeHistories Histories { get; init; }

    /// <summary>
    /// After a restart, reads the comments of recently merged pull requests. A final result restores the web UI's page, and any other
    /// pull request is tracked again.
    /// </summary>
    public async Task ResumeTrackingAsync(string targetRevision, CancellationToken cancellationToken)
    {
        if (_hasResumed || _searchedRevision == targetRevision)
        {
            return;
        }

        var isAnyMergeCommitMissing = false;

        var mergedPulls = (await forge.ListRecentlyClosedPullsAsync(cancellationToken))
            .Where(pull => pull is { State: PullRequestState.Merged, MergeCommit: not null } && pull.Target == settings.Branch)
            .Take(PullReports.MaxFinishedPerRepository);
        var untrackedPulls = mergedPulls.Where(pull => pulls.Find(pull.Number) is null);
        foreach (var pull in await _rebasedMerges.LocateAsync([.. untrackedPulls], targetRevision, cancellationToken))
        {
            if (pull.MayBeRebased || !mirror.HasCommit(pull.MergeCommit!))
            {
                // The local Git mirror does not have the merge commit yet. The next poll fetches the commit.
                isAnyMergeCommitMissing = true;
                continue;
            }

            await RestoreOrTrackAsync(pull, cancellationToken);
        }

        _hasResumed = !isAnyMergeCommitMissing;
        _searchedRevision = targetRevision;
    }

    private async Task RestoreOrTrackAsync(PullRequest pull, CancellationToken cancellationToken)
    {
        var comment = await comments.FindCommentAsync(pull.Number, cancellationToken);
        if (comment is null)
        {
            return;
        }

        var text = PlanComment.GetTextAfterMarker(comment.Body);
        if (ProgressMarkdown.IsDone(text))
        {
            reports.Restore(PullReport.FromFinalComment(settings.Repository, pull, text));
            return;
        }

        var digest = comments.FindValidDigest(comment);
        var cache = new PullRequestCache
        {
            HasSearchedForComment = true,
            Comment = comment,
            CommentDigest = digest,
            // If a user edited the comment, its text no longer represents the review.
            ReviewText = digest is null ? null : ProgressMarkdown.ExtractReviewedPlan(text),
            MergedPull = pull,
        };
        pulls.Set(pull.Number, cache);
    }

    /// <summary>Updates the comment of a closed or merged pull request. Stops tracking the pull request after the final update.</summary>
    public async Task UpdateClosedPullAsync(int number, PullRequestCache cache, CancellationToken cancellationToken)
    {
        if (cache.MergedPull is null && cache.Proposal is not null)
        {
            var pull = await forge.FindPullAsync(number, cancellationToken);
            if (pull is { State: PullRequestState.Open } && pull.Target == settings.Branch)
            {
                // The pull request is still open although it was missing from the list of open pull requests. Possible causes are a
                // reopened pull request, a merge in progress, or a list that changed during pagination.
                return;
            }

            cache.MergedPull = pull is { State: PullRequestState.Merged } ? pull : null;
        }

        if (cache is { MergedPull: { MayBeRebased: true } reportedPull, Comment: not null })
        {
            cache.RebaseSearch ??= new(forge, mirror);
            cache.MergedPull = (await cache.RebaseSearch.LocateAsync([reportedPull], mirror.Revision!, cancellationToken))[0];
            if (cache.MergedPull.MayBeRebased)
            {
                // A later poll fetches the merge.
                return;
            }
        }

        if (cache is { MergedPull: { MergeCommit: { } mergeCommit } mergedPull, Comment: not null })
        {
            await UpdateProgressCommentAsync(number, mergedPull, mergeCommit, cache, cancellationToken);
        }
        else
        {
            await StopTrackingAsync(number, cancellationToken);
        }
    }

    private async Task UpdateProgressCommentAsync(
        int number,
        PullRequest mergedPull,
        string mergeCommit,
        PullRequestCache cache,
        CancellationToken cancellationToken
    )
    {
        var wasMergedHeadReviewed =
            cache.Proposal is { Blocker: null, Changes.IsEmpty: false } lastProposal && lastProposal.Head == mergedPull.Head;
        if (!cache.HasMergedManifests && mirror.FindParent(mergeCommit) is { } parentCommit)
        {
            var proposal = wasMergedHeadReviewed
                ? proposals.WithMergedManifests(cache.FullProposal ?? cache.Proposal!, mergeCommit)
                : proposals.MeasureOrRejectOverBudget(
                    await FindMergedChangesAsync(mergedPull, mergeCommit, parentCommit, cancellationToken),
                    isTrusted: true
                );
            CacheMergedProposalOrThrow(cache, proposal);
        }

        if (!cache.HasMergedManifests && !wasMergedHeadReviewed)
        {
            // The commit that was merged is not the commit that the operator reviewed. The merged changes are unknown until the merge
            // commit is fetched.
            return;
        }

        cache.MergeHistory ??= Histories.GetOrAdd(mergeCommit);
        var reviewedChartClusters = cache
            .Review?.Clusters.Where(cluster => cluster.ChartManifest is not null)
            .Select(cluster => cluster.Cluster);
        cache.ChartClusters ??= reviewedChartClusters?.ToList() ?? charts?.ListPendingFollowers(cache.Proposal!) ?? [];
        var progress = new Progress(mirror, proposals, clusters, cache.Review, cache.MergeHistory, time.GetUtcNow())
        {
            ChartClusters = cache.ChartClusters,
        }.Evaluate(mergeCommit, cache.FullProposal ?? cache.Proposal!);
        var comment = comments.Render(maxLength => ProgressMarkdown.Render(progress, settings.Environment, cache.ReviewText, maxLength));
        reports.SetMerged(PullReport.FromProgress(settings.Repository, mergedPull, progress, comment.Text));
        await comments.UpsertIfChangedAsync(number, cache, comment, createIfMissing: true, cancellationToken);
        if (progress.Done)
        {
            await StopTrackingAsync(number, cancellationToken);
        }
    }

    private static void CacheMergedProposalOrThrow(PullRequestCache cache, Proposal proposal)
    {
        if (proposal.IsOverBudget)
        {
            // If the changes exceed the memory budget, the list of changes is empty and the rollout would appear complete. Throw to
            // retry after a backoff.
            throw new IOException(proposal.Blocker!.Cause.Reason);
        }

        cache.Proposal = proposal;
        cache.FullProposal = null;
        cache.HasMergedManifests = true;
    }

    /// <summary>After a rebase or fast-forward, the merge commit is only the last of the pull request's commits.</summary>
    private async Task<Proposal> FindMergedChangesAsync(
        PullRequest pull,
        string mergeCommit,
        string parentCommit,
        CancellationToken cancellationToken
    )
    {
        var isFastForward = mergeCommit == pull.Head;
        if (!isFastForward && mirror.RevisionContainsCommit(mergeCommit, pull.Head))
        {
            return proposals.CompareWithTarget(parentCommit, mergeCommit);
        }

        await FetchHeadIfMissingAsync(pull, cancellationToken);
        var targetBeforeMerge = isFastForward ? await FindFastForwardStartAsync(pull, cancellationToken) : parentCommit;
        var mergeBase = mirror.FindMergeBase(targetBeforeMerge ?? "", pull.Head);
        if (mergeBase is null || mergeBase == pull.Head)
        {
            return proposals.CompareWithTarget(parentCommit, mergeCommit);
        }

        return proposals.WithMergedManifests(proposals.CompareWithTarget(mergeBase, pull.Head), mergeCommit);
    }

    private async Task FetchHeadIfMissingAsync(PullRequest pull, CancellationToken cancellationToken)
    {
        if (mirror.HasCommit(pull.Head))
        {
            return;
        }

        var (_, error) = await mirror.FetchProposalAsync(forge.GetHeadRef(pull.Number), $"{pull.Number}", cancellationToken);
        if (error is not null)
        {
            throw new IOException(error.Message);
        }
    }

    /// <summary>Git does not record where a fast-forward began. GitLab reports that commit only for a single merge request.</summary>
    private async Task<string?> FindFastForwardStartAsync(PullRequest pull, CancellationToken cancellationToken) =>
        pull.Base ?? (await forge.FindPullAsync(pull.Number, cancellationToken))?.Base;

    private async Task StopTrackingAsync(int number, CancellationToken cancellationToken)
    {
        pulls.Remove(number);
        reviewedPlans.RemovePlans(number);
        await mirror.RemoveProposalAsync($"{number}", cancellationToken);
    }
}
