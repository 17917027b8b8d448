using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>What is remembered of a pull request between passes. Losing it costs a look at its comments.</summary>
internal sealed class PullRequestMemory
{
    /// <summary>The head that the mirror has.</summary>
    public string? Fetched { get; set; }

    public Proposal? Proposal { get; set; }

    /// <summary>The proposal as it was reviewed: with the target's changes that are held back. Null until then.</summary>
    public Proposal? WithHeld { get; set; }

    /// <summary>When a proposal that was over the budget is read again. Null for any other.</summary>
    public DateTimeOffset? ReadAgainAt { get; set; }

    public Review? Review { get; set; }

    /// <summary>The text of the review, as it was said.</summary>
    public string? Reviewed { get; set; }

    /// <summary>Whether its comments were searched for ours.</summary>
    public bool Searched { get; set; }

    public ForgeComment? Comment { get; set; }

    /// <summary>The digest of the current comment. Null if it is not known.</summary>
    public string? Digest { get; set; }

    /// <summary>When the comment was last known to stand as it was written.</summary>
    public DateTimeOffset CommentSeen { get; set; }

    /// <summary>Whether the forge calls its conversation locked.</summary>
    public bool IsLocked { get; private set; }

    /// <summary>The comment was refused because the conversation is locked: until it is open again there is the status alone.</summary>
    public bool IsMuted { get; set; }

    public (string Commit, CommitStatus Status)? Status { get; set; }

    /// <summary>Why it could not be looked at the last time; null where it could.</summary>
    public string? Error { get; set; }

    /// <summary>After a failure; null where the last look succeeded.</summary>
    public PullPause? Pause { get; set; }

    /// <summary>Once merged.</summary>
    public PullRequest? Merged { get; set; }

    /// <summary>Whether <see cref="Proposal"/> has the documents of the merge commit.</summary>
    public bool IsAsMerged { get; set; }

    /// <summary>Takes note of whether the conversation is locked: once it is open again, what was not said is.</summary>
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
