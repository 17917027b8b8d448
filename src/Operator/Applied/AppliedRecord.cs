using System.Text.Json.Serialization;
using GitOpsOperator.Operator.Outputs.CustomResources;
using GitOpsOperator.Reconcile.Applied;
using GitOpsOperator.Reconcile.Members.Settings;

namespace GitOpsOperator.Operator.Applied;

/// <summary>
/// The last accepted version of an applied object. It shows that the object existed, so no finalizer is needed. It also decides, for the
/// loop and for plans, whether a deletion of the object would be deliberate.
/// </summary>
/// <param name="EnabledAt">Differs from <see cref="AppliedKind.EnabledAt"/> if the kind has been disabled in between.</param>
/// <param name="IsDeleted">True once the operator has confirmed that a user deleted the object.</param>
internal sealed record AppliedRecord(
    [property: JsonPropertyName("domain")] string Domain,
    [property: JsonPropertyName("object")] CustomObject Resource,
    [property: JsonPropertyName("enabledAt")] DateTimeOffset EnabledAt,
    [property: JsonPropertyName("clusterUid")] string? ClusterUid,
    [property: JsonPropertyName("deleted")] bool IsDeleted
)
{
    /// <summary>Identifies the release that applied the object. Null if it is unknown.</summary>
    [JsonPropertyName("installer")]
    public string? Installer { get; init; }

    /// <summary>True if the object may be deleted as a side effect of a prune, a move or a failed installation.</summary>
    [JsonPropertyName("keepsCluster")]
    public bool KeepsCluster { get; init; }

    [JsonIgnore]
    public ClusterKey Cluster => new(Domain, Resource.Namespace(), Resource.Name());

    /// <summary>True if the ConfigMap is a copy. Backup tools restore ConfigMaps before custom resources.</summary>
    [JsonIgnore]
    public bool IsRestored { get; init; }

    /// <summary>Helm rolls a failed installation back by deleting the object, and the copy may already be the only one.</summary>
    private bool KeepsImport => Resource.Spec?["importFrom"] is not null && !HasTombstone(Resource);

    /// <summary>Records a version of the object. After a move, only a later request for deletion counts, never an inherited one.</summary>
    public AppliedRecord Follow(CustomObject edit, bool isValid)
    {
        var installer = DeliveryTools.IdentifyInstaller(edit);
        var isMoving = installer != (Installer ?? installer) || edit.GetAnnotation(AppliedSource.Annotation) == AppliedSource.Git;
        var mayBePruned = DeliveryTools.IsFromFluxOrArgo(edit) && !RequestsDeletion(edit);
        var isUnreadable = ObjectReading.FindError(edit) is not null;
        var isNewRequest = isValid && RequestsDeletion(edit) && !RequestsDeletion(Resource);
        return this with
        {
            Resource = isValid ? AppliedManifest.KeepDesiredState(edit) : AppliedManifest.KeepSaferDeletion(Resource, edit),
            Installer = installer,
            KeepsCluster = isMoving || mayBePruned || isUnreadable || (KeepsCluster && !isNewRequest),
            IsDeleted = false,
        };
    }

    /// <summary>Expresses the object's deletion as a tombstone. Returns null if the cluster keeps running.</summary>
    public CustomObject? CreateDeletion(string clusterUid, ManifestPolicy policy) =>
        KeepsCluster || IsRestored || KeepsImport ? null : AppliedManifest.CreateDeletion(Resource, clusterUid, policy);

    /// <summary>The CRDs of prometheus-operator have no deletion policy, so a tombstone counts too.</summary>
    private bool RequestsDeletion(CustomObject resource) =>
        $"{resource.Spec?["deletionPolicy"]}" == LifecycleReader.DeletePolicy || HasTombstone(resource);

    private bool HasTombstone(CustomObject resource) =>
        ClusterUid is not null && resource.GetAnnotation(ClusterManifest.TombstoneAnnotation) == ClusterUid;
}
