using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Reconcile.Plans.Text;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Reviews.Text;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests.Merges;

/// <summary>Sets a status on each commit that changes a cluster, and notifies its pull request if the rollout fails.</summary>
internal sealed class RolloutStatuses(
    PullRequestSettings settings,
    IForge forge,
    GitMirror mirror,
    Proposals proposals,
    ILiveClusters clusters,
    Func<CancellationToken, Task<string?>> readRecord,
    Func<string, CancellationToken, Task> writeRecord,
    TimeProvider time,
    ILogger<RolloutStatuses> logger,
    ChartReviewer charts
)
{
    private const int MaxUnfinishedCommits = 100;

    private readonly Dictionary<string, CommitCache> _cachesByCommit = [];
    private readonly OptionalRequest _pullSearch = new(settings.Repository, "read the merged pull requests", time, logger);
    private readonly OptionalRequest _permissionCheck = new(settings.Repository, "set rollout statuses", time, logger);
    private readonly RebasedMerges _rebasedMerges = new(forge, mirror);
    private TrackedCommits? _tracked;

    public MergeHistories Histories { get; } = new(time);

    public string? Error =>
        _cachesByCommit
            .Values.Select(cache =>
                cache.ReadError ?? cache.StatusRequest.Error ?? cache.CommentRequest.Error ?? _permissionCheck.Error ?? _pullSearch.Error
            )
            .LastOrDefault(error => error is not null);

    public long Bytes => _cachesByCommit.Values.Sum(cache => cache.Proposal?.Bytes ?? 0);

    public async Task UpdateAsync(string tip, CancellationToken cancellationToken)
    {
        _tracked = (_tracked ?? TrackedCommits.Parse(await readRecord(cancellationToken))).AdvanceTo(tip, mirror);
        await writeRecord(_tracked.Serialize(), cancellationToken);
        if (_tracked.Commits.Exists(commit => commit.PullNumber is null))
        {
            await _pullSearch.RunWithBackoffAsync(() => LinkPullsAsync(_tracked, tip, cancellationToken));
        }

        foreach (var commit in _tracked.Commits)
        {
            var isOverLimit = _tracked.Commits.Count > MaxUnfinishedCommits;
            var isFinished = await UpdateCommitAsync(commit, tip, isOverLimit, cancellationToken);
            if (isFinished || isOverLimit)
            {
                _tracked = _tracked with { Commits = _tracked.Commits.Remove(commit) };
                _cachesByCommit.Remove(commit.Id);
            }

            await writeRecord(_tracked.Serialize(), cancellationToken);
        }
    }

    /// <summary>Runs in every poll, because a provider can report the merge later than the push.</summary>
    private async Task LinkPullsAsync(TrackedCommits tracked, string tip, CancellationToken cancellationToken)
    {
        var pulls = await forge.ListRecentlyClosedPullsAsync(cancellationToken);
        var mergedPulls = pulls.Where(pull => pull.State == PullRequestState.Merged && pull.Target == settings.Branch).ToList();
        mergedPulls = await _rebasedMerges.LocateAsync(mergedPulls, tip, cancellationToken);
        foreach (var commit in tracked.Commits)
        {
            commit.PullNumber ??= mergedPulls.Find(pull => pull.MergeCommit == commit.Id)?.Number;
        }

        // If one poll finds several merges, each pull request answers only for its own changes.
        foreach (var merges in tracked.Commits.Where(commit => commit.PullNumber is not null).ToLookup(commit => commit.Base))
        {
            merges.Zip(merges.Skip(1)).ToList().ForEach(pair => pair.Second.Base = pair.First.Id);
        }
    }

    /// <returns>True if the commit needs no further update.</returns>
    private async Task<bool> UpdateCommitAsync(TrackedCommit commit, string tip, bool isOverLimit, CancellationToken cancellationToken)
    {
        var cache = GetCache(commit);
        try
        {
            cache.ReadError = null;
            if (!cache.IsFinal)
            {
                Evaluate(commit, cache, tip, isOverLimit);
            }
        }
        catch (IOException error)
        {
            // The next poll retries this commit, which must not delay the statuses of later commits.
            cache.ReadError = $"cannot determine the rollout status of commit {PlanText.ShortenCommit(commit.Id)}: {error.Message}";
            return false;
        }

        if (NeedsStatus(commit, cache) && await MaySetStatusesAsync(cancellationToken))
        {
            await cache.StatusRequest.RunWithBackoffAsync(() => SetStatusAsync(commit, cache, cancellationToken));
        }

        if (commit is { PullNumber: { } number, IsNotified: false } && cache.Progress is { Outcome: RolloutOutcome.Failed } progress)
        {
            await cache.CommentRequest.RunWithBackoffAsync(async () =>
            {
                await NotifyAsync(number, progress, cancellationToken);
                commit.IsNotified = true;
            });
        }

        return cache.IsFinal && !NeedsStatus(commit, cache);
    }

    /// <summary>All commits share the check, so that a missing permission causes only one warning.</summary>
    private async Task<bool> MaySetStatusesAsync(CancellationToken cancellationToken)
    {
        await _permissionCheck.RunWithBackoffAsync(() => forge.VerifyStatusPermissionAsync(settings.Branch, cancellationToken));
        return _permissionCheck.Error is null;
    }

    /// <summary>A failure keeps its first cause during retries and after a revert. Only a success replaces it.</summary>
    private static bool NeedsStatus(TrackedCommit commit, CommitCache cache) =>
        cache.Status is { } status && status != cache.PublishedStatus && (!commit.HasFailed || status.State == CommitState.Success);

    private void Evaluate(TrackedCommit commit, CommitCache cache, string tip, bool isOverLimit)
    {
        if (isOverLimit || !mirror.RevisionContainsCommit(tip, commit.Id))
        {
            var reason = isOverLimit ? "too many later commits are unfinished" : "a force push removed the commit";
            cache.Finish(CreateStatus(commit, CommitState.Canceled, $"Incomplete: {reason}"));
            return;
        }

        var proposal = cache.Proposal ??= ReadChanges(commit);
        if (proposal.IsOverBudget)
        {
            cache.Finish(CreateStatus(commit, CommitState.Canceled, $"Unknown: {proposal.Blocker!.Cause.Reason}"));
            return;
        }

        // A commit that changes only a release gets no status.
        cache.ChartClusters ??= proposal.Changes.IsEmpty ? [] : charts.ListPendingFollowers(proposal);
        var progress = cache.Progress = new Progress(mirror, proposals, clusters, review: null, cache.History, time.GetUtcNow())
        {
            ChartClusters = cache.ChartClusters,
        }.Evaluate(commit.Id, proposal);
        var state = progress.Outcome switch
        {
            RolloutOutcome.Succeeded => CommitState.Success,
            RolloutOutcome.Failed => CommitState.Failure,
            RolloutOutcome.Incomplete => CommitState.Canceled,
            _ => CommitState.Pending,
        };
        var isUnrelated = state == CommitState.Success && progress.Clusters.IsEmpty;
        cache.Status = isUnrelated ? null : CreateStatus(commit, state, ProgressMessages.DescribeStatus(progress));
        if (progress.Done)
        {
            cache.Finish(cache.Status);
        }
    }

    private Proposal ReadChanges(TrackedCommit commit)
    {
        var proposal = commit.Base is null ? proposals.ReadAllAsNew(commit.Id) : proposals.CompareWithTarget(commit.Base, commit.Id);
        return proposals.MeasureOrRejectOverBudget(proposal, isTrusted: true);
    }

    private CommitStatus CreateStatus(TrackedCommit commit, CommitState state, string description)
    {
        var pullUrl = commit.PullNumber is { } number ? settings.Links?.GetPullUrl(number) : null;
        return new(settings.RolloutContext, state, description, pullUrl ?? settings.PageUrl);
    }

    private async Task SetStatusAsync(TrackedCommit commit, CommitCache cache, CancellationToken cancellationToken)
    {
        await forge.SetCommitStatusAsync(commit.Id, settings.Branch, cache.Status!, cancellationToken);
        cache.PublishedStatus = cache.Status;
        commit.HasFailed = cache.Status!.State == CommitState.Failure;
    }

    /// <summary>Searches first, because an earlier request may have created the comment although its response was lost.</summary>
    private async Task NotifyAsync(int pullNumber, MergeProgress progress, CancellationToken cancellationToken)
    {
        var marker = $"<!-- {settings.RolloutContext} -->";
        if (await forge.FindCommentAsync(pullNumber, marker, cancellationToken) is null)
        {
            var maxLength = forge.MaxCommentLength - PlanComment.MaxMarkerLength;
            var text = ProgressMarkdown.Render(progress, settings.Environment, reviewedPlan: null, maxLength);
            await forge.PostCommentAsync(
                pullNumber,
                $"{marker}\n{text}\nThe merge commit's status shows the latest result.\n",
                cancellationToken
            );
        }
    }

    private CommitCache GetCache(TrackedCommit commit)
    {
        OptionalRequest CreateRequest(string action) =>
            new(settings.Repository, $"{action} of commit {PlanText.ShortenCommit(commit.Id)}", time, logger);
        return _cachesByCommit[commit.Id] = _cachesByCommit.GetValueOrDefault(commit.Id)
            ?? new(CreateRequest("set the status"), CreateRequest("comment on the failure"), Histories.GetOrAdd(commit.Id));
    }

    /// <summary>The status and the comment have separate backoffs, because a token may permit only one of them.</summary>
    private sealed record CommitCache(OptionalRequest StatusRequest, OptionalRequest CommentRequest, MergeHistory History)
    {
        public string? ReadError { get; set; }

        public Proposal? Proposal { get; set; }

        public List<ClusterKey>? ChartClusters { get; set; }

        public MergeProgress? Progress { get; set; }

        /// <summary>Null if the commit changes no cluster.</summary>
        public CommitStatus? Status { get; set; }

        public CommitStatus? PublishedStatus { get; set; }

        public bool IsFinal { get; private set; }

        /// <summary>Keeps the result until it is published, even if later commits change the clusters.</summary>
        public void Finish(CommitStatus? status) => (Status, IsFinal, Proposal, Progress) = (status, true, null, null);
    }
}
