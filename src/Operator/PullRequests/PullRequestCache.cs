using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Operator.PullRequests.Merges;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>
/// The state of a pull request that the operator caches between polls. If this state is lost, the operator searches the pull request for
/// its own comment again.
/// </summary>
internal sealed class PullRequestCache
{
    /// <summary>The head commit that was last fetched into the local Git mirror.</summary>
    public string? FetchedHead { get; set; }

    public Proposal? Proposal { get; set; }

    /// <summary>
    /// The reviewed changes, including any changes on the target branch that the bulk change limit still blocks. Null until the first
    /// review.
    /// </summary>
    public Proposal? FullProposal { get; set; }

    /// <summary>
    /// The time at which to retry reading a pull request that exceeded the memory or CPU time budget. Null if the pull request is within
    /// the budget.
    /// </summary>
    public DateTimeOffset? ReadAgainAt { get; set; }

    public RetryWindow Retries { get; } = new();

    public Review? Review { get; set; }

    public string? ReviewText { get; set; }

    /// <summary>True if the operator has already searched the pull request for its own comment.</summary>
    public bool HasSearchedForComment { get; set; }

    public ForgeComment? Comment { get; set; }

    /// <summary>The digest of the current comment. Null if it is not known.</summary>
    public string? CommentDigest { get; set; }

    public DateTimeOffset CommentCheckedAt { get; set; }

    public bool IsLocked { get; private set; }

    /// <summary>
    /// True if the Git provider rejected the comment because the conversation is locked. Until the conversation is unlocked, the operator
    /// updates only the commit status.
    /// </summary>
    public bool IsCommentRejected { get; set; }

    public (string Commit, CommitStatus Status)? Status { get; set; }

    public string? StatusTarget { get; private set; }

    /// <summary>The value from <see cref="IForge.ReadStatusActivityAsync"/> when the target was last read.</summary>
    public string? StatusActivity { get; private set; }

    public DateTimeOffset StatusTargetCheckedAt { get; private set; }

    /// <summary>The error from the last attempt to process the pull request, or null if the attempt succeeded.</summary>
    public string? Error { get; set; }

    /// <summary>The backoff after a failure, or null if the last attempt succeeded.</summary>
    public PullRequestBackoff? Backoff { get; set; }

    /// <summary>
    /// The pull request as the Git provider reported it after the merge, or null if the pull request has not been merged.
    /// </summary>
    public PullRequest? MergedPull { get; set; }

    /// <inheritdoc cref="Progress.ChartClusters"/>
    public List<ClusterKey>? ChartClusters { get; set; }

    public MergeHistory? MergeHistory { get; set; }

    public bool HasMergedManifests { get; set; }

    public RebasedMerges? RebaseSearch { get; set; }

    /// <summary>Records where the commit status is stored. If that location has changed, the operator sets the status again.</summary>
    public void RecordStatusTarget(string? target, string? activity, DateTimeOffset now)
    {
        if (target != StatusTarget)
        {
            Status = null;
        }

        StatusTarget = target;

        // GitLab selects the head pipeline asynchronously, so the target is read once more after any activity.
        var hasNewActivity = activity != StatusActivity;
        StatusTargetCheckedAt = hasNewActivity ? default : now;
        StatusActivity = activity;
    }

    public void RecordLockState(bool isLocked)
    {
        if (IsCommentRejected && !isLocked)
        {
            IsCommentRejected = false;
            CommentDigest = null;
        }

        IsLocked = isLocked;
    }
}
