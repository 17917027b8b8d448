using GitOpsOperator.Monitoring.Spec;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// A Prometheus manifest together with all resources that the Prometheus could select. <see cref="MonitorSelection"/> determines which
/// resources are actually selected.
/// </summary>
/// <param name="Objects">All monitors, Probes, ScrapeConfigs and rules in the same repository, sorted by key.</param>
public sealed partial record PrometheusManifest(
    ClusterKey Key,
    SourceLocation Location,
    string BlobId,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableSortedDictionary<string, string> Annotations,
    MonitoringManifest Prometheus,
    ImmutableArray<MonitoringManifest> Objects
) : ClusterManifest(Key, Location, BlobId, Labels, Annotations)
{
    /// <summary>The text for fields such as <c>additionalScrapeConfigs</c>. Set only by commands that cannot read Secrets.</summary>
    public IReadOnlyDictionary<string, string?>? FragmentsInGit { get; init; }

    /// <summary>The image repository if <c>spec.image</c> is not set. The version is used as the tag.</summary>
    public const string DefaultImageRepository = "quay.io/prometheus/prometheus";

    /// <summary>
    /// The annotation that controls whether a Prometheus also selects monitors and rules from the Kubernetes cluster. The value is
    /// <c>Git</c> or <c>GitAndCluster</c>. Selecting from the cluster works only if the operator is configured to watch those resources.
    /// </summary>
    public const string ObjectsFromAnnotation = "gitops-operator.dev/objects-from";

    /// <summary>
    /// True if the <c>objects-from</c> annotation allows monitors and rules from the Kubernetes cluster. Null if the annotation is absent,
    /// in which case the operator's configuration applies.
    /// </summary>
    public bool? SelectsFromCluster => Annotations.TryGetValue(ObjectsFromAnnotation, out var source) ? source == "GitAndCluster" : null;

    public override bool IsSuspended => Prometheus.Spec["paused"].Boolean == true;

    public override bool DeletesVolumes => Prometheus.DeletesVolumes;

    public static bool SendsAlerts(SpecNode spec) =>
        spec["alerting"]["alertmanagers"].Count > 0 || spec["additionalAlertManagerConfigs"].Exists;

    private Lazy<ImmutableSortedDictionary<string, string>>? _fields;

    /// <summary>
    /// The fields of the Prometheus manifest and of all resources in Git that the Prometheus might select. The fields are collected lazily,
    /// because there can be ten thousand monitors and most commits do not change them.
    /// </summary>
    public override ImmutableSortedDictionary<string, string> Fields => _fields?.Value ?? base.Fields;

    public override IEnumerable<string> ResourceFiles => Objects.Select(resource => resource.Location.Path);

    /// <summary>
    /// The monitors and rules whose manifests in Git are currently invalid. Their last known good versions remain active.
    /// </summary>
    public ImmutableArray<ClusterKey> BrokenObjects { get; init; } = [];

    /// <summary>
    /// The unreadable files in Git, which may contain further monitors and rules. Resources that were previously loaded from these files
    /// remain active.
    /// </summary>
    public UnreadFiles Unread { get; init; } = UnreadFiles.None;

    public override ClusterManifest WithLastKnownGood(ClusterManifest previousManifest)
    {
        var previousObjects = ((PrometheusManifest)previousManifest).Objects;
        var mergedObjects = Unread.KeepLastKnownGood(Objects, previousObjects, BrokenObjects);
        if (mergedObjects == Objects)
        {
            return this;
        }

        return this with
        {
            Objects = mergedObjects,
            BrokenObjects = UnreadFiles.ListInvalidOrRetainedKeys(BrokenObjects, Objects, mergedObjects),
            _fields = new(() => CollectFields(Prometheus, mergedObjects)),
        };
    }

    public override ClusterManifest ShareFieldsWith(ClusterManifest previousManifest)
    {
        var currentFields = Fields;
        var previousFields = previousManifest.Fields;
        var removedPaths = previousFields.Keys.Where(path => !currentFields.ContainsKey(path));
        var changedFields = currentFields.Where(field => previousFields.GetValueOrDefault(field.Key) != field.Value);
        var sharedFields = previousFields.RemoveRange(removedPaths).SetItems(changedFields);
        return this with { _fields = new(sharedFields) };
    }

    public override ClusterManifest WithSpecFrom(ClusterManifest specSource)
    {
        var prometheusWithSpec = Prometheus with
        {
            Spec = ((PrometheusManifest)specSource).Prometheus.Spec,
            Fields = Prometheus.Fields.SetItems(specSource.DesiredFields),
            UnknownFields = specSource.UnknownFields,
            AwaitsSpec = false,
        };
        return Create(prometheusWithSpec, Objects, BrokenObjects) with
        {
            Unread = Unread,
            Policy = Policy,
            Origin = Origin,
            Overlay = Overlay,
        };
    }

    public override IEnumerable<ClusterLink> ListLinks(IReadOnlyList<ClusterManifest> manifests) =>
        AlertDestinationValidator.ListLinks(Prometheus, manifests);

    public override bool IsWording(string path) => AlertWordingRegex().IsMatch(path);

    public bool Equals(PrometheusManifest? other) =>
        base.Equals(other)
        && Prometheus == other.Prometheus
        && Objects.SequenceEqual(other.Objects)
        && BrokenObjects.SequenceEqual(other.BrokenObjects)
        && Unread.Equals(other.Unread);

    public override int GetHashCode() => HashCode.Combine(base.GetHashCode(), Objects.Length);

    internal static PrometheusManifest Create(
        MonitoringManifest prometheus,
        IEnumerable<ClusterManifest> manifests,
        IEnumerable<ClusterKey> invalidKeys
    )
    {
        var objects = manifests
            .OfType<MonitoringManifest>()
            .Where(manifest => MonitorSelection.IsCandidate(prometheus, manifest))
            .OrderBy(manifest => manifest.Key)
            .ToImmutableArray();
        var selectableDomains = MonitoringKind.All.Where(kind => !kind.DefinesCluster).Select(kind => kind.Domain);
        return new(prometheus.Key, prometheus.Location, prometheus.BlobId, prometheus.Labels, prometheus.Annotations, prometheus, objects)
        {
            _fields = new(() => CollectFields(prometheus, objects)),
            UnknownFields = prometheus.UnknownFields,
            AwaitsSpec = prometheus.AwaitsSpec,
            BrokenObjects = [.. invalidKeys.Where(key => selectableDomains.Contains(key.Domain)).Order()],
        };
    }

    /// <summary>Matches the annotations of alerts. Alertmanager can reject other names than these, and the alert with them.</summary>
    [GeneratedRegex(@"^PrometheusRule \S+ spec\.groups.*\]\.annotations(\.[A-Za-z_][A-Za-z0-9_]*)?$", RegexOptions.CultureInvariant)]
    private static partial Regex AlertWordingRegex();

    private static ImmutableSortedDictionary<string, string> CollectFields(
        MonitoringManifest prometheus,
        ImmutableArray<MonitoringManifest> objects
    )
    {
        var selectableResources = objects.Where(resource => prometheus.AwaitsSpec || MonitorSelection.MaySelect(prometheus, resource));
        var resourcesByFullName = selectableResources.Select(resource =>
            KeyValuePair.Create(GetFullName(resource), (ClusterManifest)resource)
        );
        return PossibleSelection.MergeFields(prometheus.Fields, resourcesByFullName);
    }

    private static string GetFullName(MonitoringManifest resource) => $"{resource.Kind} {resource.Key.Namespace}/{resource.Key.Name}";
}
