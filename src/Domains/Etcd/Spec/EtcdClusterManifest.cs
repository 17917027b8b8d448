using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>A manifest of kind <c>EtcdCluster</c> in <c>gitops-operator.dev/v1alpha1</c>.</summary>
public sealed record EtcdClusterManifest(
    ClusterKey Key,
    SourceLocation Location,
    string BlobId,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableSortedDictionary<string, string> Annotations,
    EtcdSpec Spec
) : ClusterManifest(Key, Location, BlobId, Labels, Annotations)
{
    /// <summary>
    /// The display name of the third-party operator that the manifest was written for. Null if the manifest uses this operator's own
    /// format.
    /// </summary>
    public string? WrittenFor { get; init; }

    /// <summary>
    /// The value of the tombstone annotation, which requests the cluster's deletion. Null if the annotation is missing or the deletion
    /// policy forbids deletion.
    /// </summary>
    public string? Tombstone => Spec.MayBeDeleted ? Annotations.GetValueOrDefault(TombstoneAnnotation) : null;

    public override bool IsSuspended => Spec.Suspend;

    public override bool DeletesVolumes => Spec.DeleteVolumes;

    public override bool HasSameSpec(ClusterManifest other) =>
        other is EtcdClusterManifest etcd && EtcdSpecFields.Write(Spec) == EtcdSpecFields.Write(etcd.Spec);

    /// <summary>
    /// Returns a match if one of the cluster's StatefulSets or certificate Secrets is named <c>NAME-SUFFIX</c>, where <c>NAME</c> is the
    /// cluster name. Returns null otherwise.
    /// </summary>
    public override OwnObject? FindObject(string suffix)
    {
        var isStatefulSet = EtcdSecretSuffixes.IsIndex(suffix);
        var isTlsSecret = Spec.Tls is not null && IsTlsSecretSuffix($"-{suffix}");
        return isStatefulSet || isTlsSecret ? new OwnObject(FindingSeverity.Error) : null;
    }

    private static bool IsTlsSecretSuffix(string suffix) =>
        suffix == EtcdSecretSuffixes.Authority || EtcdSecretSuffixes.IsCertificateSuffix(suffix);

    public override IEnumerable<(string Field, string Image)> Images =>
        [
            ("spec.image.repository", Spec.ImageRepository),
            .. Spec.Pods.AdditionalImages,
            .. VolumeImages.Find(Spec.Pods.ParseTemplate(), "spec.podTemplate.spec"),
        ];

    public override IEnumerable<UserPassword> Passwords => Spec.Auth?.ListPasswords() ?? [];

    public override IEnumerable<PodPrivilege> Privileges => Spec.Pods.FindPrivileges();

    public override (string Field, string Name)? ServiceAccount => Spec.Pods.GetServiceAccount();

    public override (string Field, string Url)? ImportedServer =>
        Spec.ImportFrom is { } import ? ("spec.importFrom.endpoint", import.Endpoint) : null;

    public override (string Field, string Type)? OpenService => Spec.ClientService?.FindExposure();
}
