using System.Collections.Immutable;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// One Prometheus with all that it may select: a cluster of its own. Which of the objects it does select is for
/// <see cref="MonitorSelection"/> to say.
/// </summary>
/// <param name="Prometheus">The document of kind Prometheus.</param>
/// <param name="Objects">Every monitor, probe, scrape configuration and rule of the same repository, by key.</param>
public sealed record PrometheusDocument(
    ClusterKey Key,
    SourceLocation Location,
    string BlobId,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableSortedDictionary<string, string> Annotations,
    MonitoringDocument Prometheus,
    ImmutableArray<MonitoringDocument> Objects
) : ClusterDocument(Key, Location, BlobId, Labels, Annotations)
{
    /// <summary>What runs where <c>spec.image</c> is absent, with the version as its tag.</summary>
    public const string DefaultImageRepository = "quay.io/prometheus/prometheus";

    /// <summary>
    /// Whether monitors and rules of the cluster itself may be selected beside those of git, where the operator watches them: <c>Git</c> or
    /// <c>GitAndCluster</c>.
    /// </summary>
    public const string ObjectsFromAnnotation = "gitops-operator.dev/objects-from";

    /// <summary>Null where the document does not say; then it is as the operator is configured.</summary>
    public bool? TakesFromCluster => Annotations.TryGetValue(ObjectsFromAnnotation, out var from) ? from == "GitAndCluster" : null;

    private Lazy<ImmutableSortedDictionary<string, string>>? _fields;

    /// <summary>
    /// The document's fields with those of all that it may select, as far as git shows. They are collected on demand: there may be ten
    /// thousand monitors, and most commits change none.
    /// </summary>
    public override ImmutableSortedDictionary<string, string> Fields => _fields?.Value ?? base.Fields;

    public override IEnumerable<string> PartFiles => Objects.Select(part => part.Location.Path);

    /// <summary>The parts whose documents in git cannot be used now; what was known of them before stays in force.</summary>
    public ImmutableArray<ClusterKey> BrokenObjects { get; init; } = [];

    /// <summary>Files that cannot be read and may hold more parts. What was in them before stays in force.</summary>
    public UnreadFiles Unread { get; init; } = UnreadFiles.None;

    /// <inheritdoc/>
    public override ClusterDocument After(ClusterDocument before)
    {
        var objects = Unread.Keep(Objects, ((PrometheusDocument)before).Objects, BrokenObjects);
        return objects == Objects
            ? this
            : this with
            {
                Objects = objects,
                BrokenObjects = UnreadFiles.AddKept(BrokenObjects, Objects, objects),
                _fields = new(() => FieldsOf(Prometheus, objects)),
            };
    }

    /// <inheritdoc/>
    public override ClusterDocument ShareFieldsWith(ClusterDocument before)
    {
        var own = Fields;
        var former = before.Fields;
        var shared = former
            .RemoveRange(former.Keys.Where(path => !own.ContainsKey(path)))
            .SetItems(own.Where(entry => former.GetValueOrDefault(entry.Key) != entry.Value));
        return this with { _fields = new(shared) };
    }

    public bool Equals(PrometheusDocument? other) =>
        base.Equals(other)
        && Prometheus == other.Prometheus
        && Objects.SequenceEqual(other.Objects)
        && BrokenObjects.SequenceEqual(other.BrokenObjects)
        && Unread.Equals(other.Unread);

    public override int GetHashCode() => HashCode.Combine(base.GetHashCode(), Objects.Length);

    internal static PrometheusDocument Create(
        MonitoringDocument prometheus,
        IEnumerable<ClusterDocument> all,
        IEnumerable<ClusterKey> broken
    )
    {
        var objects = all.OfType<MonitoringDocument>()
            .Where(document => MonitorSelection.IsCandidate(prometheus, document))
            .OrderBy(document => document.Key)
            .ToImmutableArray();
        return new(prometheus.Key, prometheus.Location, prometheus.BlobId, prometheus.Labels, prometheus.Annotations, prometheus, objects)
        {
            _fields = new(() => FieldsOf(prometheus, objects)),
            BrokenObjects =
            [
                .. broken.Where(key => MonitoringKind.All.Any(kind => !kind.DefinesCluster && kind.Domain == key.Domain)).Order(),
            ],
        };
    }

    private static ImmutableSortedDictionary<string, string> FieldsOf(
        MonitoringDocument prometheus,
        ImmutableArray<MonitoringDocument> objects
    ) =>
        PossibleSelection.Join(
            prometheus.Fields,
            objects
                .Where(candidate => MonitorSelection.MaySelect(prometheus, candidate))
                .Select(candidate =>
                    KeyValuePair.Create($"{candidate.Kind} {candidate.Key.Namespace}/{candidate.Key.Name}", (ClusterDocument)candidate)
                )
        );
}
