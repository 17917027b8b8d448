using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Objects.Writing;

/// <summary>
/// The labels and annotations that a manifest adds to its cluster's objects. They are added when an object is written, so they affect no
/// hash, pod template or drift. They never replace a value that the operator renders, or that another tool has set.
/// </summary>
public sealed record ObjectMetadata(
    [property: JsonPropertyName("cluster")] string Cluster,
    [property: JsonPropertyName("labels")] string Labels,
    [property: JsonPropertyName("annotations")] string Annotations
)
{
    /// <summary>Stores this record on each object, so that the operator later changes only the entries that it added.</summary>
    public const string Annotation = "gitops-operator.dev/added-metadata";

    private static readonly ObjectMetadata None = new("", "", "");
    private static readonly AsyncLocal<ObjectMetadata?> Ambient = new();

    /// <summary>The metadata for the writes and dry runs of the calling async method, and of the methods that it calls.</summary>
    public static ObjectMetadata Current
    {
        get => Ambient.Value ?? None;
        set => Ambient.Value = value;
    }

    /// <summary>The value of <see cref="Annotation"/>, or null if the manifest adds nothing.</summary>
    internal string? Stored => Labels is "" && Annotations is "" ? null : JsonSerializer.Serialize(this);

    public static ObjectMetadata FromManifest(ClusterKey cluster, IEnumerable<KeyValuePair<string, string>>? annotations)
    {
        string FindText(string key) => annotations?.FirstOrDefault(annotation => annotation.Key == key).Value ?? "";

        return new($"{cluster}", FindText(MetadataList.Labels), FindText(MetadataList.Annotations));
    }

    public static ObjectMetadata FromObject(IKubernetesObject<V1ObjectMeta>? live) =>
        StoredJson.TryDeserialize<ObjectMetadata>(live?.GetAnnotation(Annotation)) is { Labels: not null, Annotations: not null } stored
            ? stored
            : None;

    /// <summary>Returns a copy if there is anything to add, because rendered objects are cached.</summary>
    public T AddTo<T>(T item, IKubernetesObject<V1ObjectMeta>? live = null)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        if (Stored is null)
        {
            return item;
        }

        var copy = ObjectCopy.Rename(item, item.Name());
        copy.Metadata = AddTo(item.Metadata, live);
        return copy;
    }

    internal V1ObjectMeta AddTo(V1ObjectMeta metadata, IKubernetesObject<V1ObjectMeta>? live)
    {
        if (Stored is null)
        {
            return metadata;
        }

        var copy = KubernetesJson.Deserialize<V1ObjectMeta>(KubernetesJson.Serialize(metadata));
        copy.Labels = Combine(copy.EnsureLabels(), ChooseLabels(live));
        copy.Annotations = Combine(copy.EnsureAnnotations(), ChooseAnnotations(live));
        copy.Annotations[Annotation] = Stored;
        return copy;
    }

    /// <summary>Returns the merge patch that replaces the entries which an earlier manifest added.</summary>
    internal object CreatePatch(IKubernetesObject<V1ObjectMeta> live)
    {
        var (labels, annotations) = (ChooseLabels(live), ChooseAnnotations(live));
        annotations[Annotation] = Stored;
        return new
        {
            metadata = new
            {
                uid = live.Uid(),
                labels,
                annotations,
            },
        };
    }

    private Dictionary<string, string?> ChooseLabels(IKubernetesObject<V1ObjectMeta>? live) =>
        ChooseValues(FromObject(live).ParseLabels(), ParseLabels(), key => live?.GetLabel(key));

    private Dictionary<string, string?> ChooseAnnotations(IKubernetesObject<V1ObjectMeta>? live) =>
        ChooseValues(FromObject(live).ParseAnnotations(), ParseAnnotations(), key => live?.GetAnnotation(key));

    /// <summary>A null value removes its entry.</summary>
    private static Dictionary<string, string?> ChooseValues(
        Dictionary<string, string> previous,
        Dictionary<string, string> desired,
        Func<string, string?> findLiveValue
    ) =>
        (
            from key in desired.Keys.Union(previous.Keys)
            let foreignValue = findLiveValue(key) == previous.GetValueOrDefault(key) ? null : findLiveValue(key)
            select (key, foreignValue ?? desired.GetValueOrDefault(key))
        ).ToDictionary();

    private static Dictionary<string, string> Combine(IDictionary<string, string> rendered, Dictionary<string, string?> added) =>
        rendered.UnionBy(added.Where(entry => entry.Value is not null)!, entry => entry.Key).ToDictionary();

    private Dictionary<string, string> ParseLabels() => Parse(MetadataList.Labels, Labels);

    private Dictionary<string, string> ParseAnnotations() => Parse(MetadataList.Annotations, Annotations);

    private static Dictionary<string, string> Parse(string annotation, string text) =>
        MetadataList.Parse(annotation, text).DistinctBy(entry => entry.Key).ToDictionary(entry => entry.Key, entry => entry.Value ?? "");
}
