using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>
/// The cached state of a pull request between passes. If the state is lost, the operator searches the pull request's comments again.
/// </summary>
internal sealed class PullRequestMemory
{
    /// <summary>The head commit that was last fetched into the mirror.</summary>
    public string? Fetched { get; set; }

    public Proposal? Proposal { get; set; }

    /// <summary>The reviewed proposal, which includes the target's held-back changes. Null until the first review.</summary>
    public Proposal? WithHeld { get; set; }

    /// <summary>The time at which to retry an over-budget proposal, or null if the proposal is within the budget.</summary>
    public DateTimeOffset? ReadAgainAt { get; set; }

    public Review? Review { get; set; }

    /// <summary>The published text of the review.</summary>
    public string? Reviewed { get; set; }

    /// <summary>Whether the pull request has been searched for the operator's comment.</summary>
    public bool Searched { get; set; }

    public ForgeComment? Comment { get; set; }

    /// <summary>The digest of the current comment. Null if it is not known.</summary>
    public string? Digest { get; set; }

    /// <summary>The time when the comment was last written or checked for edits.</summary>
    public DateTimeOffset CommentSeen { get; set; }

    /// <summary>Whether the Git provider reports the conversation as locked.</summary>
    public bool IsLocked { get; private set; }

    /// <summary>
    /// Whether the comment was rejected because the conversation is locked. Only the commit status is updated until it is unlocked.
    /// </summary>
    public bool IsMuted { get; set; }

    public (string Commit, CommitStatus Status)? Status { get; set; }

    /// <summary>The error from the last attempt to process the pull request, or null if the attempt succeeded.</summary>
    public string? Error { get; set; }

    /// <summary>The backoff after a failure, or null if the last attempt succeeded.</summary>
    public PullPause? Pause { get; set; }

    /// <summary>The pull request after its merge, or null if it has not been merged.</summary>
    public PullRequest? Merged { get; set; }

    /// <summary>Whether <see cref="Proposal"/> contains the manifests from the merge commit.</summary>
    public bool IsAsMerged { get; set; }

    /// <summary>Records whether the conversation is locked. After it is unlocked, a previously rejected comment is written again.</summary>
    public void RecordLockState(bool isLocked)
    {
        if (IsMuted && !isLocked)
        {
            IsMuted = false;
            Digest = null;
        }

        IsLocked = isLocked;
    }
}
