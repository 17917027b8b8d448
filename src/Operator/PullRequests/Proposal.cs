using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>
/// The manifest changes that would result from merging a head commit into the target. A proposal does not depend on live state.
/// </summary>
/// <param name="Target">The revision that the head was merged into.</param>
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
    /// <summary>The digests that the manifests approve after the merge.</summary>
    public ImmutableArray<string> Approvals { get; init; } = [];

    /// <summary>The estimated memory use of the proposal, in bytes.</summary>
    public long Bytes { get; init; }

    /// <summary>Whether the proposal was rejected because it exceeds the budget. A later attempt may succeed.</summary>
    public bool IsOverBudget { get; private init; }

    public static Proposal OverBudget(string target, string head, string message) =>
        Unusable(target, head, new(ProposalBlockers.TooLarge, message.TrimEnd('.'), "Make it smaller, or wait: it is tried again", [])) with
        {
            IsOverBudget = true,
        };

    public static Proposal Unusable(string target, string head, ReviewBlocker blocker) => new(target, head, 0, [], [], 0, blocker);
}

/// <param name="Path">
/// The file that defines the cluster after the merge. If the merge removes the manifest, this is its previous file.
/// </param>
/// <param name="Document">The manifest after the merge, or null if the merge removes it.</param>
internal sealed record ProposedChange(
    ClusterKey Cluster,
    string Path,
    DocumentChange Change,
    ImmutableArray<FieldChange> Fields,
    ClusterDocument? Document
)
{
    /// <summary>The manifest before the merge, or null if the target has no valid manifest for the cluster.</summary>
    public ClusterDocument? Former { get; init; }
}
