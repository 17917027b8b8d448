using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <param name="Image">The operator's own image.</param>
/// <param name="Etcd">The etcd image that must be able to serve a copy of the snapshot.</param>
/// <param name="Incarnation">The cluster's unique ID, which separates the snapshots of successive clusters with the same name.</param>
public sealed record SnapshotVerifierSettings(string Image, string Etcd, string Incarnation)
{
    /// <summary>
    /// True if the image contains a new etcd version that no member runs yet. In that case, the verification also tests that the new
    /// version starts with the manifest's flags.
    /// </summary>
    public bool IsTrial { get; init; }

    /// <summary>True if the pod deletes the file that it overwrites before it saves the snapshot.</summary>
    public bool DeletesFileFirst { get; init; }

    /// <summary>The keys of the objects that pruning must keep.</summary>
    public ValueList<string> SparedObjects { get; init; } = [];

    /// <summary>The files on the PVC to delete once the new snapshot is verified and uploaded.</summary>
    public ValueList<string> ExpiredFiles { get; init; } = [];
}
