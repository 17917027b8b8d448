using System.Collections.Immutable;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Specs;

/// <summary>A valid document that defines one cluster. Each domain derives its own with its spec.</summary>
/// <param name="Location">Where the document starts.</param>
/// <param name="BlobId">Git's id of the file that holds it.</param>
public abstract record ClusterDocument(
    ClusterKey Key,
    SourceLocation Location,
    string BlobId,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableSortedDictionary<string, string> Annotations
)
{
    /// <summary>Carries the digests of changes that a person has approved, separated by commas or spaces.</summary>
    public const string ApprovalAnnotation = "gitops-operator.dev/approve";

    /// <summary>Pods are restarted for what, where the kind's own fields are somebody else's and have no <c>rolloutPolicy</c>: OnChange or
    /// Always.</summary>
    public const string RolloutPolicyAnnotation = "gitops-operator.dev/rollout-policy";

    /// <summary>Pods that were made before the time that it gives are restarted, one after the other.</summary>
    public const string RestartAnnotation = "gitops-operator.dev/restart";

    /// <summary>
    /// Says that the cluster is to be deleted: its value is the cluster's incarnation, so that a tombstone that is copied or left behind
    /// deletes no other cluster.
    /// </summary>
    public const string TombstoneAnnotation = "gitops-operator.dev/tombstone";

    private const string OwnAnnotations = "metadata.annotations.gitops-operator.dev/";

    /// <summary>Annotations that answer the live cluster instead of saying what it is to be.</summary>
    private static readonly string[] Answers = [ApprovalAnnotation, TombstoneAnnotation];

    private static readonly char[] Separators = [',', ' ', '\n', '\t'];

    /// <summary>Null if the manifest was read directly from the followed folder.</summary>
    public ManifestOrigin? Origin { get; init; }

    /// <summary>
    /// The location in the followed folder that defines or includes the manifest. It determines which repository entry owns the cluster,
    /// because several overlays can share the base at <see cref="Location"/>.
    /// </summary>
    public SourceLocation Entry => Origin?.Entry ?? Location;

    public ManifestFiles Files => new(Location.Path, Origin?.Inputs);

    /// <summary>Digests of data-affecting changes that the document approves.</summary>
    public ImmutableArray<string> Approvals =>
        Annotations.TryGetValue(ApprovalAnnotation, out var digests)
            ? [.. digests.Split(Separators, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)]
            : [];

    /// <summary>Pods that were made before are to be restarted. Null if the document does not ask for that.</summary>
    public DateTimeOffset? RestartBefore => RestartTime.Parse(Annotations.GetValueOrDefault(RestartAnnotation));

    /// <summary>
    /// What its repository may decide on. It holds also for what the document only selects, such as monitors that are in the cluster.
    /// </summary>
    public DocumentPolicy Policy { get; init; } = DocumentPolicy.Everything;

    /// <summary>
    /// What it says as written, by path (<c>spec.storage.size</c>), each value one line fit to be shown: for telling people how two
    /// versions differ. Decisions are made on the typed spec.
    /// </summary>
    public virtual ImmutableSortedDictionary<string, string> Fields { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>
    /// The fields that say what is desired of the cluster, with those of its parts. Two versions that agree in them want the same: reviews,
    /// waves and the limit for bulk changes all go by them.
    /// </summary>
    public IEnumerable<KeyValuePair<string, string>> DesiredFields => Fields.Where(entry => IsDesired(entry.Key));

    /// <summary>
    /// Returns whether a field says what is desired of the cluster. Of labels and annotations only the operator's own do, such as where a
    /// Prometheus takes its rules from.
    /// </summary>
    public static bool IsDesired(string path) =>
        !path.StartsWith("metadata", StringComparison.Ordinal)
        || (
            path.StartsWith(OwnAnnotations, StringComparison.Ordinal)
            && !Answers.Any(answer => path.EndsWith(answer, StringComparison.Ordinal))
        );

    /// <summary>Fields that stop or release one cluster.</summary>
    private static readonly string[] Switches = ["spec.suspend", "spec.paused"];

    /// <summary>Returns whether a field only stops or releases the cluster.</summary>
    public static bool IsSwitch(string path) => Switches.Contains(path);

    /// <summary>Whether it says that nothing of the cluster may be changed.</summary>
    public bool IsSwitchedOff => Switches.Any(path => Fields.GetValueOrDefault(path) == "true");

    /// <summary>
    /// Returns the document as it is followed after an earlier one: parts that cannot be read now, such as a rule with a slip in it, are
    /// as they were.
    /// </summary>
    public virtual ClusterDocument After(ClusterDocument before) => this;

    /// <summary>Returns the same document, sharing the memory of equal <see cref="Fields"/> with an earlier one.</summary>
    public virtual ClusterDocument ShareFieldsWith(ClusterDocument before) => this;

    /// <summary>
    /// Returns the document with what a newer one says about the live cluster, such as an approval. What is desired stays as it is.
    /// </summary>
    public ClusterDocument WithAnswersOf(ClusterDocument newer) =>
        this with
        {
            Annotations = newer
                .Annotations.Where(annotation => !IsDesired(PathOf(annotation)))
                .Concat(Annotations.Where(annotation => IsDesired(PathOf(annotation))))
                .ToImmutableSortedDictionary(),
        };

    /// <summary>Returns whether it wants something else of the cluster than an earlier document.</summary>
    public bool DiffersFrom(ClusterDocument before) => !After(before).DesiredFields.SequenceEqual(before.DesiredFields);

    private static string PathOf(KeyValuePair<string, string> annotation) => $"metadata.annotations.{annotation.Key}";

    /// <summary>Every image that its pods would run, with the field that names it, or would name it where the default is taken.</summary>
    public virtual IEnumerable<(string Field, string Image)> Images => [];

    /// <summary>What it asks for its pods beyond what any pod may have.</summary>
    public virtual IEnumerable<PodPrivilege> Privileges => [];

    /// <summary>The service account that its pods would run as, with the field that names it or would; null where it has no pods.</summary>
    public virtual (string Field, string Name)? ServiceAccount => null;

    /// <summary>The server whose data it takes over, with the field that names its URL. Null if it takes over none.</summary>
    public virtual (string Field, string Url)? ImportedServer => null;

    /// <summary>
    /// The type of a Service that reaches it from outside of Kubernetes, with the field that says so. Null if there is none.
    /// </summary>
    public virtual (string Field, string Type)? OpenService => null;

    /// <summary>The namespaces that it names to select objects from, each with its field.</summary>
    public virtual IEnumerable<(string Field, string Namespace)> SelectedNamespaces => [];

    /// <summary>The namespaces that it names to find scrape targets in, each with its field. <c>*</c> stands for all.</summary>
    public virtual IEnumerable<(string Field, string Namespace)> ScrapedNamespaces => [];

    /// <summary>The files of documents that are parts of it, such as the monitors that a Prometheus may select.</summary>
    public virtual IEnumerable<string> PartFiles => [];

    /// <summary>Names of its StatefulSets, as far as they tell whether another cluster would have one of them.</summary>
    public virtual IEnumerable<string> SetNames => [];

    /// <summary>It asks for volumes with data to be deleted.</summary>
    public virtual bool DeletesVolumes => false;

    /// <summary>What the names of its objects begin with, before a hyphen.</summary>
    public virtual string ObjectName => Key.Name;

    /// <summary>
    /// Returns the object whose name is <see cref="ObjectName"/>, a hyphen and <paramref name="suffix"/>. Null if the cluster never has it.
    /// </summary>
    public virtual OwnObject? FindObject(string suffix) => null;

    // Immutable dictionaries compare by reference; a document that says the same must be equal.
    public virtual bool Equals(ClusterDocument? other) =>
        other is not null
        && EqualityContract == other.EqualityContract
        && Key == other.Key
        && Location == other.Location
        && BlobId == other.BlobId
        && Labels.SequenceEqual(other.Labels)
        && Annotations.SequenceEqual(other.Annotations);

    public override int GetHashCode() => HashCode.Combine(Key, Location, BlobId);
}
