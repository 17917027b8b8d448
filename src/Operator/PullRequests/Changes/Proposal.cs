using System.Runtime.CompilerServices;
using GitOpsOperator.Preview;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Operator.PullRequests.Changes;

/// <summary>
/// The manifest changes that would result from merging a pull request's head commit into the target branch. These changes do not depend on
/// the state of the live clusters.
/// </summary>
/// <param name="Target">The revision of the target branch that was used for the merge.</param>
internal sealed record Proposal(
    string Target,
    string Head,
    int TotalClusters,
    ImmutableArray<ProposedChange> Changes,
    ImmutableArray<Finding> Findings,
    int ErrorsBefore,
    ReviewBlocker? Blocker
)
{
    /// <summary>Is shared by all copies of the proposal, so that a cache can use it as a key.</summary>
    public object Identity { get; } = new();

    /// <summary>The latest alert preview, which all copies of the proposal share.</summary>
    public StrongBox<CachedPreview?> Preview { get; } = new();

    /// <summary>The digests in the approval annotations of all manifests after the merge.</summary>
    public ImmutableArray<string> Approvals { get; init; } = [];

    /// <summary>The digests of all servers after the merge. A change of any server can affect the alerts of the others.</summary>
    public ImmutableHashSet<string> ServerDigests { get; init; } = [];

    /// <summary>The clusters that keep their previous manifest after the merge, because the new manifest is invalid.</summary>
    public ImmutableArray<ClusterKey> InvalidClusters { get; init; } = [];

    /// <summary>The objects for other tools that the merge adds or edits.</summary>
    public ImmutableArray<Prerequisite> Prerequisites { get; init; } = [];

    /// <summary>Why <see cref="Prerequisites"/> is incomplete, or null if it is complete.</summary>
    public string? UnreadPrerequisitesReason { get; init; }

    /// <summary>The objects for other tools that the merge removes.</summary>
    public ImmutableArray<Prerequisite> RemovedPrerequisites { get; init; } = [];

    /// <summary>The unchanged manifests whose pods are subject to a changed restriction, removed object or edited password.</summary>
    public ImmutableArray<ClusterManifest> RestrictedManifests { get; init; } = [];

    /// <inheritdoc cref="Reconcile.Objects.References.ManifestReferences.ListEditedObjects"/>
    public ImmutableArray<string> UncheckedEdits { get; init; } = [];

    /// <summary>The comparisons of edited passwords, which need the live Secrets.</summary>
    public ImmutableArray<string> PasswordChecks { get; init; } = [];

    /// <summary>True if the merge changes no manifest, but a server can select resources that other tools apply.</summary>
    public bool MayAffectOnlySelectedResources { get; init; }

    /// <inheritdoc cref="Review.UnreadPaths"/>
    public ImmutableArray<string> UnreadPaths { get; init; } = [];

    /// <inheritdoc cref="ClusterLink.ListEssential"/>
    public ImmutableArray<ClusterLink> Links { get; init; } = [];

    /// <inheritdoc cref="Review.ResolvedWarnings"/>
    public ImmutableArray<Finding> ResolvedWarnings { get; init; } = [];

    /// <summary>The estimated memory use of the proposal, in bytes.</summary>
    public long Bytes { get; init; }

    /// <summary>
    /// True if the changes could not be read within the repository's memory or CPU time budget. A later attempt may succeed.
    /// </summary>
    public bool IsOverBudget { get; private init; }

    public static Proposal CreateOverBudget(string target, string head, string message)
    {
        var blocker = new ReviewBlocker(ProposalBlockers.TooLarge, message.TrimEnd('.'), "Split the pull request, or wait for a retry", []);
        return CreateUnusable(target, head, blocker) with { IsOverBudget = true };
    }

    public static Proposal CreateUnusable(string target, string head, ReviewBlocker blocker) =>
        new(target, head, TotalClusters: 0, Changes: [], Findings: [], ErrorsBefore: 0, blocker);
}

/// <param name="Path">
/// The file that defines the cluster after the merge. If the merge removes the manifest, this is the file that contained the manifest.
/// </param>
/// <param name="Manifest">The manifest after the merge, or null if the merge removes it.</param>
internal sealed record ProposedChange(
    ClusterKey Cluster,
    string Path,
    ManifestChangeKind Change,
    ImmutableArray<FieldChange> Fields,
    ClusterManifest? Manifest
)
{
    /// <summary>The manifest before the merge, or null if the target branch has no valid manifest for the cluster.</summary>
    public ClusterManifest? PreviousManifest { get; init; }

    /// <summary>The file that defined or included a valid manifest that the merge removes. Null for other changes.</summary>
    public string? RemovedEntryPath { get; init; }
}

/// <param name="Inputs">The servers and the rendered releases that the preview covers.</param>
internal sealed record CachedPreview(AlertPreview Alerts, string[] Inputs, DateTimeOffset Time);
