using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>What merging a head into the target would change in the documents; nothing of it depends on live state.</summary>
/// <param name="Target">The revision that it was merged with.</param>
internal sealed record Proposal(
    string Target,
    string Head,
    int ClustersInAll,
    ImmutableArray<ProposedChange> Changes,
    ImmutableArray<Finding> Findings,
    int ErrorsBefore,
    ReviewBlocker? Blocker
)
{
    /// <summary>Digests that any document approves after the merge.</summary>
    public ImmutableArray<string> Approvals { get; init; } = [];

    /// <summary>Estimated memory that keeping it takes.</summary>
    public long Bytes { get; init; }

    /// <summary>Whether it was refused for want of room, which there may be later.</summary>
    public bool IsOverBudget { get; private init; }

    public static Proposal OverBudget(string target, string head, string message) =>
        Unusable(target, head, new(ProposalBlockers.TooLarge, message.TrimEnd('.'), "Make it smaller, or wait: it is tried again", [])) with
        {
            IsOverBudget = true,
        };

    public static Proposal Unusable(string target, string head, ReviewBlocker blocker) => new(target, head, 0, [], [], 0, blocker);
}

/// <param name="Path">File that defines the cluster after the merge; before it, where the document goes.</param>
/// <param name="Document">Null where the document goes.</param>
internal sealed record ProposedChange(
    ClusterKey Cluster,
    string Path,
    DocumentChange Change,
    ImmutableArray<FieldChange> Fields,
    ClusterDocument? Document
)
{
    /// <summary>The document before the merge. Null if that has none that can be used.</summary>
    public ClusterDocument? Former { get; init; }
}
