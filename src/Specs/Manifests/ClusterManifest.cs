using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Specs.Manifests;

/// <summary>
/// A valid manifest that defines one cluster. Each type of workload (etcd, Prometheus or Alertmanager) has a derived record that adds its
/// spec.
/// </summary>
/// <param name="Location">The location where the manifest starts.</param>
/// <param name="BlobId">The Git blob ID of the file that contains the manifest.</param>
public abstract record ClusterManifest(
    ClusterKey Key,
    SourceLocation Location,
    string BlobId,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableSortedDictionary<string, string> Annotations
)
{
    /// <summary>The annotation that lists the digests of approved changes, separated by commas or spaces.</summary>
    public const string ApprovalAnnotation = "gitops-operator.dev/approve";

    /// <summary>
    /// The annotation that sets the rollout policy (<c>OnChange</c> or <c>Always</c>). The annotation is for kinds from other projects,
    /// such as prometheus-operator, whose specs have no <c>rolloutPolicy</c> field.
    /// </summary>
    public const string RolloutPolicyAnnotation = "gitops-operator.dev/rollout-policy";

    /// <summary>The value is a timestamp. Pods that were created before that time are restarted.</summary>
    public const string RestartAnnotation = "gitops-operator.dev/restart";

    /// <summary>
    /// The annotation that requests deletion of the cluster. The value identifies one specific instance of the cluster. A copied or
    /// forgotten annotation therefore cannot delete a different cluster, or a new cluster with the same name.
    /// </summary>
    public const string TombstoneAnnotation = "gitops-operator.dev/tombstone";

    /// <summary>With the value <c>Cluster</c>, the spec comes from the Kubernetes object of the same kind and name.</summary>
    public const string SpecFromAnnotation = "gitops-operator.dev/spec-from";

    /// <summary>The spec fields that control deletion. They never come from a Kubernetes object, and do not affect the pods.</summary>
    public static readonly ImmutableArray<string> DeletionFields = ["deletionPolicy", "deleteVolumes"];

    private const string OwnAnnotationPrefix = "metadata.annotations.gitops-operator.dev/";

    /// <summary>Annotations that authorize an action on the live cluster. They are not part of the desired state.</summary>
    private static readonly string[] AuthorizingAnnotations = [ApprovalAnnotation, TombstoneAnnotation, AppliedSource.Annotation];

    private static readonly char[] Separators = [',', ' ', '\n', '\t'];

    /// <summary>Null if the manifest was read directly, without Kustomize, Flux or Argo CD.</summary>
    public ManifestOrigin? Origin { get; init; }

    /// <summary>The paths of the fields that the operator does not know and therefore ignores.</summary>
    public ImmutableArray<string> UnknownFields { get; init; } = [];

    /// <summary>True if the manifest has <see cref="SpecFromAnnotation"/>, and its spec has not been read from Kubernetes yet.</summary>
    public bool AwaitsSpec { get; init; }

    /// <summary>Null except in the plan for a Helm release, which changes objects that the cluster reads from Kubernetes.</summary>
    public ManifestOverlay? Overlay { get; init; }

    /// <summary>Completes a manifest that awaits its spec. The metadata and the resources from Git are kept.</summary>
    public virtual ClusterManifest WithSpecFrom(ClusterManifest specSource) =>
        throw new NotSupportedException($"{Key} needs a spec in Git");

    /// <summary>
    /// The location where the manifest is defined or included within the repository's configured folder. The operator uses this location to
    /// determine which configured repository owns the cluster. <see cref="Location"/> cannot identify the owner, because several Kustomize
    /// overlays can share one base.
    /// </summary>
    public SourceLocation Entry => Origin?.Entry ?? Location;

    public ManifestFiles Files => new(Location.Path, Origin?.Inputs);

    /// <summary>The digests in the manifest's approval annotation. Each digest approves one change that affects data.</summary>
    public ImmutableArray<string> Approvals =>
        Annotations.TryGetValue(ApprovalAnnotation, out var digests)
            ? [.. digests.Split(Separators, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)]
            : [];

    /// <summary>Pods that were created before this time must be restarted. Null if the manifest requests no restart.</summary>
    public DateTimeOffset? RestartBefore => RestartTime.Parse(Annotations.GetValueOrDefault(RestartAnnotation));

    /// <summary>
    /// The policy of the repository that contains the manifest. The policy also applies to the resources that the cluster selects, such as
    /// ServiceMonitors that are stored in Kubernetes.
    /// </summary>
    public ManifestPolicy Policy { get; init; } = ManifestPolicy.Everything;

    /// <summary>
    /// The manifest's values as written, keyed by field path, such as <c>spec.storage.size</c>. Each value is a single printable line. The
    /// values are used to show how two versions of a manifest differ. Code that plans changes to a cluster uses the typed spec instead.
    /// </summary>
    public virtual ImmutableSortedDictionary<string, string> Fields { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>
    /// The fields that describe the desired state of the cluster. They include the fields of selected resources, such as ServiceMonitors. A
    /// cluster counts as changed only if these fields change. Pull request reviews, rollout waves and the bulk change limit all use this
    /// definition.
    /// </summary>
    public IEnumerable<KeyValuePair<string, string>> DesiredFields => Fields.Where(entry => IsDesiredField(entry.Key));

    /// <summary>
    /// Returns true if a field is part of the desired state. Most of <c>metadata</c> is excluded. The exceptions are this operator's
    /// annotations that configure the cluster, such as the annotation that sets the rule source of a Prometheus.
    /// </summary>
    public static bool IsDesiredField(string path)
    {
        var isOwnAnnotation = path.StartsWith(OwnAnnotationPrefix, StringComparison.Ordinal);
        if (isOwnAnnotation)
        {
            var onlyAuthorizesAction = AuthorizingAnnotations.Any(annotation => path.EndsWith(annotation, StringComparison.Ordinal));
            return !onlyAuthorizesAction;
        }

        return !path.StartsWith("metadata", StringComparison.Ordinal);
    }

    private static readonly string[] SuspendFields = ["spec.suspend", "spec.paused"];

    public static bool IsSuspendField(string path) => SuspendFields.Contains(path);

    /// <summary>
    /// True if the manifest suspends all changes to the cluster. Each kind reads the same field as its planner, because a kind may ignore
    /// the switch of another kind.
    /// </summary>
    public virtual bool IsSuspended => false;

    /// <summary>
    /// Returns the manifest to apply when this manifest replaces the previous version, <c>before</c>. A selected resource may have become
    /// invalid, for example because of a typo in a PrometheusRule. In that case, the result keeps the resource's content from
    /// <c>before</c>.
    /// </summary>
    public virtual ClusterManifest WithLastKnownGood(ClusterManifest previousManifest) => this;

    /// <summary>Returns an equal manifest that uses less memory, because it shares the unchanged fields.</summary>
    public virtual ClusterManifest ShareFieldsWith(ClusterManifest previousManifest) => this;

    public bool DiffersFrom(ClusterManifest previousManifest) =>
        !WithLastKnownGood(previousManifest).DesiredFields.SequenceEqual(previousManifest.DesiredFields);

    /// <summary>Lists the clusters among the given ones that this cluster needs to do its job.</summary>
    public virtual IEnumerable<ClusterLink> ListLinks(IReadOnlyList<ClusterManifest> manifests) => [];

    /// <summary>Returns true for a field that only holds text for people, such as the summary of an alert.</summary>
    public virtual bool IsWording(string path) => false;

    /// <summary>The name of a Secret that the cluster reads although no field names it, or null.</summary>
    public virtual string? DefaultSecret => null;

    public virtual IEnumerable<UserPassword> Passwords => [];

    /// <summary>True if one of the selected resources is the base into which the others are merged.</summary>
    public virtual bool HasBaseResource => false;

    /// <summary>Every image that the pods would run, including default images, with the field that sets the image.</summary>
    public virtual IEnumerable<(string Field, string Image)> Images => [];

    public virtual IEnumerable<PodPrivilege> Privileges => [];

    /// <summary>The service account of the pods and the field that sets it. Null if the kind has no pods.</summary>
    public virtual (string Field, string Name)? ServiceAccount => null;

    /// <summary>The URL of the server from which data is imported, and the field that sets it. Null if there is no import.</summary>
    public virtual (string Field, string Url)? ImportedServer => null;

    /// <summary>The Service that exposes the cluster outside Kubernetes, or null if the cluster is not exposed.</summary>
    public virtual (string Field, string Type)? OpenService => null;

    /// <summary>The namespaces from which the manifest selects resources, each with the field that names the namespace.</summary>
    public virtual IEnumerable<(string Field, string Namespace)> SelectedNamespaces => [];

    /// <summary>The namespace <c>*</c> means all namespaces.</summary>
    public virtual IEnumerable<(string Field, string Namespace)> ScrapedNamespaces => [];

    public virtual IEnumerable<string> ResourceFiles => [];

    /// <summary>The StatefulSet names that must be checked for collisions with the objects of other clusters.</summary>
    public virtual IEnumerable<string> SetNames => [];

    public virtual bool DeletesVolumes => false;

    /// <summary>Returns whether two specs have the same meaning. A kind with mirrors compares parsed values.</summary>
    public virtual bool HasSameSpec(ClusterManifest other) => DesiredFields.SequenceEqual(other.DesiredFields);

    /// <summary>The name prefix of the cluster's Kubernetes objects. The prefix has no trailing hyphen.</summary>
    public virtual string ObjectName => Key.Name;

    /// <summary>
    /// Looks up one of the cluster's Kubernetes objects by name. The name consists of <see cref="ObjectName"/>, a hyphen and
    /// <paramref name="suffix"/>. Returns null if the operator never creates an object with that name for this cluster.
    /// </summary>
    public virtual OwnObject? FindObject(string suffix) => null;

    // Immutable dictionaries compare by reference, but manifests with the same content must be equal.
    public virtual bool Equals(ClusterManifest? other) =>
        other is not null
        && EqualityContract == other.EqualityContract
        && Key == other.Key
        && Location == other.Location
        && BlobId == other.BlobId
        && Labels.SequenceEqual(other.Labels)
        && Annotations.SequenceEqual(other.Annotations);

    public override int GetHashCode() => HashCode.Combine(Key, Location, BlobId);
}

/// <summary>The objects that a plan assumes instead of the live ones. Only the cluster's domain interprets them.</summary>
public abstract record ManifestOverlay;
