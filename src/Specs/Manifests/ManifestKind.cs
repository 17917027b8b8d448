using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Specs.Manifests;

/// <summary>A kind of manifest that the operator reads. Each workload module, such as the etcd module, registers its own kinds.</summary>
public abstract class ManifestKind
{
    public const string Group = "gitops-operator.dev";

    public const string ClusterNoun = "cluster";

    /// <summary>The value of <see cref="ClusterKey.Domain"/> for this kind, such as <c>etcd</c>.</summary>
    public abstract string Domain { get; }

    /// <summary>The value of the manifest's <c>kind</c> field.</summary>
    public abstract string Name { get; }

    public virtual string Version => "v1alpha1";

    public virtual string ApiGroup => Group;

    /// <summary>The kind under which Kubernetes users see these clusters. Null if the operator creates no custom resources.</summary>
    public virtual ProjectedKind? Projected => null;

    /// <summary>The resource name in API URLs under which users can apply this kind, or null if they cannot.</summary>
    public virtual string? AppliedResource => Projected?.Plural;

    /// <summary>The annotation that assigns an object to one of several controllers. Null if no other project serves the kind.</summary>
    public virtual string? ControllerAnnotation => null;

    public string ApiVersion => $"{ApiGroup}/{Version}";

    /// <summary>The kinds that other operators define for the same purpose as this kind.</summary>
    public virtual ImmutableArray<RelatedKind> Related => [];

    /// <summary>The Helm charts that install manifests of this kind and are covered by the migration guide.</summary>
    public virtual ImmutableArray<string> HelmCharts => [];

    public virtual MetadataStyle MetadataStyle => MetadataStyle.Cluster;

    /// <summary>The validation rules that are specific to this kind. The rules in <see cref="ManifestRules"/> also apply.</summary>
    public abstract ImmutableArray<Rule> Rules { get; }

    /// <summary>False for a resource that clusters use, such as a ServiceMonitor.</summary>
    public virtual bool DefinesCluster => true;

    /// <summary>
    /// The singular noun for this kind in summaries, such as "cluster" in "3 clusters". Choose a noun whose plural is formed by adding "s".
    /// </summary>
    public virtual string SummaryNoun => DefinesCluster ? ClusterNoun : "resource";

    /// <summary>
    /// True if a manifest of this kind only requests an action for the cluster with the same name. Another manifest defines that cluster.
    /// </summary>
    public virtual bool IsRequest => false;

    /// <summary>
    /// The names of all known kinds in this kind's API group. The list is needed only if the group belongs to another project. A kind that
    /// is not listed is either misspelled or newer than this operator.
    /// </summary>
    public virtual ImmutableArray<string> KindsOfGroup => [];

    /// <summary>Combines a cluster's manifest with the other manifests that belong to the cluster.</summary>
    /// <param name="manifests">All valid manifests of the revision.</param>
    /// <param name="unreadFiles">The unreadable files, which may contain more manifests.</param>
    public virtual ClusterManifest Assemble(
        ClusterManifest manifest,
        IReadOnlyCollection<ClusterManifest> manifests,
        IReadOnlySet<ClusterKey> invalidKeys,
        UnreadFiles unreadFiles
    ) => manifest;

    /// <param name="manifests">All manifests that are valid on their own.</param>
    public virtual IEnumerable<Finding> ValidateAcrossManifests(ClusterManifest manifest, IReadOnlyCollection<ClusterManifest> manifests) =>
        [];

    /// <summary>Reads <c>spec</c>. The caller discards the result if any error was reported.</summary>
    public abstract ClusterManifest? Read(Metadata? metadata, Fields spec);
}
