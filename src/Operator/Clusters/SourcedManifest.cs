namespace GitOpsOperator.Operator.Clusters;

/// <summary>A cluster's manifest at a specific revision.</summary>
/// <param name="ManifestRevision">The manifest's repository and commit, and the cluster's status as recorded on the status branch.</param>
internal sealed record SourcedManifest(ClusterManifest Manifest, ManifestRevision ManifestRevision)
{
    public ClusterKey Cluster => Manifest.Key;
}
