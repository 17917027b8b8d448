namespace GitOpsOperator.Preview;

/// <summary>A cluster that takes part in a preview, with the baseline that its manifest is compared with.</summary>
/// <param name="Manifest">The manifest after the change.</param>
/// <param name="PreviousManifest">
/// The manifest before the change. This is the same object as <c>Manifest</c> if the change does not affect the cluster. If it is null, the
/// baseline is the cluster's last known good configuration.
/// </param>
public sealed record PreviewedCluster(ClusterManifest Manifest, ClusterManifest? PreviousManifest)
{
    public ClusterKey Key => Manifest.Key;

    /// <summary>The Secrets and ConfigMaps that the change edits, or null if the cluster reads none of them.</summary>
    public ManifestOverlay? Objects { get; init; }

    public bool MayChange => Objects is not null || !ReferenceEquals(Manifest, PreviousManifest);
}
