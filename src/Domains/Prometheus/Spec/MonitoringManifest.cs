using GitOpsOperator.Monitoring.Spec;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// A prometheus-operator manifest. The <c>Domain</c> part of the manifest's key is the kind in lowercase, such as <c>prometheus</c> or
/// <c>servicemonitor</c>. A Prometheus manifest defines a workload that the operator manages. Monitors and rules are resources that a
/// Prometheus selects.
/// </summary>
/// <param name="Spec">The spec with the API server's defaults applied.</param>
public sealed record MonitoringManifest(
    ClusterKey Key,
    SourceLocation Location,
    string BlobId,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableSortedDictionary<string, string> Annotations,
    string Kind,
    SpecNode Spec
) : ClusterManifest(Key, Location, BlobId, Labels, Annotations), IHasSpec
{
    /// <summary>The sidecar's image repository if <c>spec.thanos.image</c> is not set. The version is used as the tag.</summary>
    public const string DefaultThanosRepository = "quay.io/thanos/thanos";

    /// <summary>The location of the <c>scrapeClass</c> field, or null if the field is not set.</summary>
    public SourceLocation? ScrapeClassLocation { get; init; }

    /// <summary>The <c>$(NAME)</c> references of a monitor in Git.</summary>
    public ValueList<LocatedValue> VariableReferences { get; init; } = [];

    public RuleLocations ExpressionLocations { get; init; } = RuleLocations.None;

    public bool DefinesCluster => Kind == MonitoringKind.Prometheus.Name || Kind == MonitoringKind.PrometheusAgent.Name;

    /// <summary>
    /// The StatefulSet names of the first two shards. Further shards follow the naming pattern of the second shard, with a different
    /// number.
    /// </summary>
    public override IEnumerable<string> SetNames => DefinesCluster ? ListStatefulSetsOfFirstTwoShards() : [];

    private IEnumerable<string> ListStatefulSetsOfFirstTwoShards()
    {
        var listedShardCount = Spec["shards"].WholeNumber > 1 ? 2 : 1;
        return Enumerable.Range(0, listedShardCount).Select(shard => ShardNames.GetStatefulSetName(Key, shard));
    }

    public override bool DeletesVolumes => Spec["deleteVolumes"].Boolean == true;

    public override string ObjectName => DefinesCluster ? ShardNames.GetStatefulSetName(Key, shard: 0) : Key.Name;

    public override OwnObject? FindObject(string suffix) => DefinesCluster ? ShardNames.FindReservedObject(suffix, Spec) : null;

    public override IEnumerable<(string Field, string Image)> Images
    {
        get
        {
            if (!DefinesCluster)
            {
                return [];
            }

            List<(string Field, string Image)> images =
            [
                ("spec.image", Spec["image"].NonEmptyText ?? PrometheusManifest.DefaultImageRepository),
            ];
            if (Spec["thanos"].Exists)
            {
                images.Add(("spec.thanos.image", Spec["thanos"]["image"].NonEmptyText ?? DefaultThanosRepository));
            }

            images.AddRange(ListContainerImages("containers"));
            images.AddRange(ListContainerImages("initContainers"));
            images.AddRange(VolumeImages.Find(Spec, "spec"));
            return images;
        }
    }

    public override IEnumerable<PodPrivilege> Privileges
    {
        get
        {
            if (!DefinesCluster)
            {
                return [];
            }

            return
            [
                .. PodPrivileges.Find(Spec, "spec"),
                .. PodPrivileges.FindInAnnotations(Spec["podMetadata"]["annotations"], "spec.podMetadata.annotations"),
            ];
        }
    }

    public override IEnumerable<(string Field, string Namespace)> SelectedNamespaces =>
        from prefix in MonitorSelection.Prefixes
        from name in NamespaceLabels.ListNamespacesSelectedByName(Spec[$"{prefix}NamespaceSelector"])
        select ($"spec.{prefix}NamespaceSelector", name);

    public override IEnumerable<(string Field, string Namespace)> ScrapedNamespaces
    {
        get
        {
            var (path, selector) =
                Kind == "Probe"
                    ? ("spec.targets.ingress.namespaceSelector", Spec["targets"]["ingress"]["namespaceSelector"])
                    : ("spec.namespaceSelector", Spec["namespaceSelector"]);
            if (selector["any"].Boolean == true)
            {
                return [($"{path}.any", "*")];
            }

            return selector["matchNames"].Texts.Select(name => ($"{path}.matchNames", name));
        }
    }

    public override (string Field, string Name)? ServiceAccount =>
        !DefinesCluster
            ? null
            : ("spec.serviceAccountName", Spec["serviceAccountName"].NonEmptyText ?? PodPrivileges.DefaultServiceAccount);

    private IEnumerable<(string Field, string Image)> ListContainerImages(string containersField)
    {
        foreach (var (index, container) in Spec[containersField].Items.Index())
        {
            if (container["image"].NonEmptyText is { } image)
            {
                yield return ($"spec.{containersField}[{index}].image", image);
            }
        }
    }
}
