using GitOpsOperator.Operator.ChangeControl;

namespace GitOpsOperator.Operator.Repositories.Evaluation;

/// <summary>A revision, and what the caller knows about the clusters before it. A check does not run if its input is missing.</summary>
/// <param name="Manifests">The valid manifests of the revision.</param>
/// <param name="Findings">The errors and warnings from reading the revision.</param>
internal sealed record RevisionInput(ImmutableArray<ClusterManifest> Manifests, ImmutableArray<Finding> Findings)
{
    /// <summary>The digests in the approval annotations of the whole revision.</summary>
    public ImmutableArray<string> Approvals { get; init; } = [.. Manifests.SelectMany(manifest => manifest.Approvals)];

    /// <summary>The clusters that this repository may not define, each with the reason and the fix.</summary>
    public IReadOnlyDictionary<ClusterKey, string> Conflicts { get; init; } = ImmutableDictionary<ClusterKey, string>.Empty;

    public IReadOnlyDictionary<ClusterKey, ClusterManifest> PreviousManifests { get; init; } =
        ImmutableDictionary<ClusterKey, ClusterManifest>.Empty;

    /// <summary>The clusters that the repository has managed so far, each with its file, or null if the file is unknown.</summary>
    public IReadOnlyDictionary<ClusterKey, string?> ManagedPaths { get; init; } = ImmutableDictionary<ClusterKey, string?>.Empty;

    /// <summary>The existing clusters, including orphans, each with the path of its last <see cref="ClusterManifest.Entry"/>.</summary>
    public IReadOnlyDictionary<ClusterKey, string> EntryPaths { get; init; } = ImmutableDictionary<ClusterKey, string>.Empty;

    /// <summary>Returns whether a manifest whose previous version is unknown changes an existing cluster.</summary>
    public Func<ClusterManifest, bool> ChangesExistingCluster { get; init; } = _ => false;

    /// <inheritdoc cref="ClusterSupervisor.MayHaveExisted"/>
    public Func<ClusterKey, bool> MayHaveExisted { get; init; } = _ => true;

    public BulkChangeLimit? Limit { get; init; }

    public bool UsesWaves { get; init; }
}
