namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>
/// The settings for verifying a snapshot and uploading it. The upload happens only if the manifest specifies an object store.
/// </summary>
/// <param name="Image">The operator's own image.</param>
/// <param name="Etcd">The etcd image that must be able to serve a copy of the snapshot.</param>
/// <param name="Incarnation">The cluster's unique ID, which separates the snapshots of successive clusters with the same name.</param>
public sealed record SnapshotVerifierSettings(string Image, string Etcd, string Incarnation)
{
    /// <summary>
    /// True if the etcd image has a new version that no member runs yet. The verification then also tests that this version starts with the
    /// manifest's flags.
    /// </summary>
    public bool IsTrial { get; init; }
}
