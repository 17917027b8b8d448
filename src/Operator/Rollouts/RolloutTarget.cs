namespace GitOpsOperator.Operator.Rollouts;

/// <summary>Returns a repository's manifests at a revision, keyed by cluster. The result is empty if the revision is missing.</summary>
internal delegate IReadOnlyDictionary<ClusterKey, SourcedManifest> RevisionManifestReader(string revision);

/// <summary>Returns whether the files that contain a cluster's validation errors have changed since an earlier revision.</summary>
/// <param name="lastValid">The last valid manifest of the cluster, or null if it is unknown.</param>
internal delegate bool InvalidFilesChanged(ClusterKey cluster, ClusterManifest? lastValid, string since);

/// <summary>A revision to roll out. This is either the newest revision of a repository or the result of merging a pull request.</summary>
/// <param name="Manifests">The valid manifests of the revision.</param>
/// <param name="InvalidClusters">The existing clusters whose manifests in the revision are invalid.</param>
/// <param name="IsComplete">Whether every manifest in the revision can be applied, so that no cluster depends on an older revision.</param>
/// <param name="IsLive">
/// Returns whether a cluster is running with a spec that differs from the manifest. This function is used only if no earlier revision is
/// available for comparison.
/// </param>
internal sealed record RolloutTarget(
    string Revision,
    IReadOnlyCollection<SourcedManifest> Manifests,
    IReadOnlyCollection<ClusterKey> InvalidClusters,
    bool IsComplete,
    RevisionManifestReader ReadRevision,
    Func<ClusterManifest, bool> IsLive,
    InvalidFilesChanged ChangesInvalidFiles
);
