using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Reconcile.Reviews;

/// <param name="MergeCommit">The commit on the target branch.</param>
public sealed record MergeProgress(string MergeCommit, ImmutableArray<ClusterProgress> Clusters)
{
    /// <summary>
    /// The validation errors that the pull request's manifests still have after the merge. Errors that a later commit fixed are excluded.
    /// The operator does not apply manifests that have errors.
    /// </summary>
    public ImmutableArray<Finding> Errors { get; init; } = [];

    /// <summary>True if the operator has no more work for this pull request on any cluster, and no validation errors remain.</summary>
    public bool Done => Errors.IsEmpty && Clusters.All(cluster => cluster.IsFinished);
}

/// <param name="Step">The current step, or null if no step is in progress.</param>
/// <param name="Blocker">The reason why the change cannot continue, or null if it is not blocked.</param>
/// <param name="WorseThanReviewed">Whether the change stops earlier or is riskier than the reviewed plan.</param>
public sealed record ClusterProgress(
    ClusterKey Cluster,
    ProgressStage Stage,
    string Summary = "",
    string? Step = null,
    ImmutableArray<string> Remaining = default,
    Blocker? Blocker = null,
    bool WorseThanReviewed = false
)
{
    /// <summary>True if this operator has finished processing the pull request for this cluster.</summary>
    public bool IsFinished => Stage is not (ProgressStage.NotYetSeen or ProgressStage.Underway or ProgressStage.Stopped);
}

public enum ProgressStage
{
    /// <summary>The operator has not observed the cluster after reading the merge commit, or has not read that commit yet.</summary>
    NotYetSeen,

    Underway,

    /// <summary>The change is blocked or refused. The blocker contains the reason.</summary>
    Stopped,

    /// <summary>The cluster matches the merge commit.</summary>
    Done,

    /// <summary>The operator has read the merge commit, and applies no changes until a later commit resumes the cluster.</summary>
    Suspended,

    /// <summary>The manifest was removed. The cluster keeps running unmanaged.</summary>
    Unmanaged,

    /// <summary>Later commits have replaced all changes that the pull request made to the cluster.</summary>
    Superseded,

    /// <summary>Another operator shard manages the cluster. That shard reports the progress separately.</summary>
    OfAnotherShard,
}
