using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Valkey.Spec;

internal sealed record ValkeyManifest(
    ClusterKey Key,
    SourceLocation Location,
    string BlobId,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableSortedDictionary<string, string> Annotations,
    ValkeySpec Spec
) : ClusterManifest(Key, Location, BlobId, Labels, Annotations)
{
    private static readonly string[] ContainerLists = ["containers", "initContainers"];

    /// <summary>The manifest's spec as JSON, for the custom resource. Null if the manifest was rebuilt from the record.</summary>
    public string? WrittenSpec { get; init; }

    public bool Suspend { get; init; }

    public bool DeleteVolumes { get; init; }

    /// <summary>The UID of the cluster to delete. Null if the annotation is missing or the deletion policy forbids deletion.</summary>
    public string? Tombstone { get; init; }

    public override bool IsSuspended => Suspend;

    public override bool DeletesVolumes => DeleteVolumes;

    public override string ObjectName => new ValkeyNames(Key).ClientService;

    public override IEnumerable<(string Field, string Image)> Images =>
        [
            ("spec.image.repository", Spec.Repository),
            .. Spec.Metrics is { } metrics ? [("spec.metrics.image", metrics.Image)] : Array.Empty<(string, string)>(),
            .. from list in ContainerLists
            from container in Spec.Pods.ParseTemplate()[list].Items.Index()
            let image = container.Item["image"].Text
            where image is not null
            select ($"spec.podTemplate.spec.{list}[{container.Index}].image", image),
            .. VolumeImages.Find(Spec.Pods.ParseTemplate(), "spec.podTemplate.spec"),
        ];

    public override IEnumerable<PodPrivilege> Privileges => Spec.Pods.FindPrivileges();

    public override (string Field, string Name)? ServiceAccount => Spec.Pods.GetServiceAccount();

    public override (string Field, string Url)? ImportedServer =>
        Spec.Import is { } source ? ("spec.importFrom.endpoint", $"redis://{source}") : null;

    public override OwnObject? FindObject(string suffix) => suffix == "peers" ? new(FindingSeverity.Error) : null;
}
