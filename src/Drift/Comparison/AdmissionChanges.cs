using System.Security.Cryptography;
using System.Text;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// The changes that admission made to the operator's own write of an object. Kubernetes records no field manager for such changes, so the
/// operator finds them in the response to its write and stores them in an annotation. The annotation maps each field path to a digest of
/// the written and the stored value. An entry therefore stops matching as soon as Git or a manual edit changes one of those values.
/// </summary>
public sealed class AdmissionChanges
{
    private const int DigestBytes = 8;

    /// <summary>Replaces the content of an injected list item, which may contain credentials or vary between writes.</summary>
    private const string InjectedItemPlaceholder = "set";

    private static readonly FieldPath AnnotationPath = FieldPath
        .Root.WithField("metadata")
        .WithField("annotations")
        .WithField(ObjectLabels.AdmissionChangesAnnotation);

    private readonly SortedDictionary<string, string> _digestByPath;

    private AdmissionChanges(IDictionary<string, string> digests) => _digestByPath = new(digests, StringComparer.Ordinal);

    /// <summary>The value of the annotation, or null if there are no changes.</summary>
    public string? Annotation => IsEmpty ? null : JsonSerializer.Serialize(_digestByPath);

    internal bool IsEmpty => _digestByPath.Count == 0;

    /// <summary>Reads the annotation. An annotation that another field manager wrote is ignored, because it could hide drift.</summary>
    public static AdmissionChanges Read(IKubernetesObject<V1ObjectMeta> live)
    {
        var annotation = live.GetAnnotation(ObjectLabels.AdmissionChangesAnnotation);
        if (annotation is not null && RestoredObject.IsFromOperator(live, AnnotationPath))
        {
            return new(ParseDigests(annotation));
        }

        return new(new Dictionary<string, string>());
    }

    /// <summary>Finds the changes in the API server's response to a write.</summary>
    /// <param name="patchedPaths">
    /// The paths that a patch wrote, or null if the whole object was written. Other paths keep their entries from the annotation.
    /// </param>
    public static AdmissionChanges FindInWriteResponse<T>(T written, T stored, IReadOnlySet<string>? patchedPaths = null)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        bool WasWritten(string path) => patchedPaths is null || patchedPaths.Contains(path);

        var owners = new FieldOwners(stored.Metadata);
        var writtenFields = GetComparedFields(written);
        var storedFields = GetComparedFields(stored);
        var previousChanges = Read(stored);
        var digestByPath = previousChanges._digestByPath.Where(pathAndDigest => !WasWritten(pathAndDigest.Key)).ToDictionary();
        var differences = ObjectComparison.Compare(writtenFields, storedFields).Concat(FindAddedSpecItems(writtenFields, storedFields));
        foreach (var difference in differences)
        {
            // Writing the whole object overwrites every declared field. Any other field may still hold another field manager's value.
            var wasSetByFullWrite = patchedPaths is null && difference.Git is not null;
            var path = difference.Path.ToString();
            var isFromAdmission = wasSetByFullWrite || owners.FindOtherManager(difference.Path) is null;
            if (WasWritten(path) && isFromAdmission)
            {
                digestByPath[path] = ComputeDigest(difference);
            }
        }

        return new(digestByPath);
    }

    /// <summary>
    /// Returns the object to apply, in which immutable fields keep the values that admission gave them. A webhook may change such a field
    /// only on creation. The API server would then reject every update that has the value from Git.
    /// </summary>
    public static T KeepImmutableFields<T>(T desired, T live)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var admissionChanges = Read(live);
        if (admissionChanges.IsEmpty)
        {
            return desired;
        }

        var mergedJson = ObjectDrift.ToJson(desired);
        var immutableDifferences = ObjectComparison
            .Compare(mergedJson, ObjectDrift.ToJson(live))
            .Where(admissionChanges.Includes)
            .Where(difference => ObjectDrift.IsImmutable(desired.Kind, difference.Path));
        foreach (var difference in immutableDifferences)
        {
            var wasSet = LastApplied.TrySetAtPath(mergedJson, difference.Path, difference.Live);
            if (!wasSet)
            {
                return desired;
            }
        }

        return KubernetesJson.Deserialize<T>(mergedJson.ToJsonString());
    }

    /// <summary>Returns whether admission caused exactly this difference.</summary>
    internal bool Includes(FieldDifference difference) =>
        _digestByPath.TryGetValue(difference.Path.ToString(), out var digest) && digest == ComputeDigest(difference);

    /// <summary>Returns the list items that admission injected, such as containers, if they still exist.</summary>
    internal IEnumerable<FieldDifference> FindInjectedItems(JsonObject git, JsonObject live) =>
        IsEmpty ? [] : FindAddedSpecItems(git, live).Where(Includes);

    /// <summary>
    /// Drift detection does not compare a pod's spec, to which Kubernetes adds volumes. A Secret's content is excluded so that no digest of
    /// a single credential appears in an annotation.
    /// </summary>
    private static JsonObject GetComparedFields<T>(T item)
        where T : IKubernetesObject<V1ObjectMeta> =>
        item is V1Pod or V1Secret ? new JsonObject { ["metadata"] = ObjectDrift.ToJson(item.Metadata) } : ObjectDrift.ToJson(item);

    /// <summary>
    /// Returns the items of keyed lists that Git does not declare. Other added fields are omitted, because they cannot be distinguished
    /// from the API server's defaults.
    /// </summary>
    private static IEnumerable<FieldDifference> FindAddedSpecItems(JsonObject git, JsonObject live) =>
        FindAddedItems(FieldPath.Root.WithField("spec"), git["spec"], live["spec"]);

    private static IEnumerable<FieldDifference> FindAddedItems(FieldPath path, JsonNode? git, JsonNode? live)
    {
        if (live is JsonObject liveFields)
        {
            var gitFields = git as JsonObject;
            return liveFields.SelectMany(field => FindAddedItems(path.WithField(field.Key), gitFields?[field.Key], field.Value));
        }

        if (live is JsonArray liveItems)
        {
            var gitItems = git as JsonArray ?? [];
            return liveItems.OfType<JsonNode>().SelectMany(liveItem => FindAdditionsInListItem(path, gitItems, liveItem));
        }

        return [];
    }

    private static IEnumerable<FieldDifference> FindAdditionsInListItem(FieldPath listPath, JsonArray gitItems, JsonNode liveItem)
    {
        var itemKey = ListKeys.FindKey(listPath.Field, liveItem);
        if (itemKey is null)
        {
            return [];
        }

        var itemPath = listPath.WithItem(itemKey, liveItem);
        var gitItem = ListKeys.FindMatchingItem(listPath.Field, gitItems, liveItem);
        if (gitItem is null)
        {
            return [new FieldDifference(itemPath, Git: null, Live: JsonValue.Create(InjectedItemPlaceholder))];
        }

        return FindAddedItems(itemPath, gitItem, liveItem);
    }

    private static string ComputeDigest(FieldDifference difference)
    {
        var values = new JsonArray(SortKeys(difference.Git), SortKeys(difference.Live)).ToJsonString();
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(values)).AsSpan(0, DigestBytes));
    }

    /// <summary>Copies a value with sorted keys, because the order of a rendered map can differ between processes.</summary>
    private static JsonNode? SortKeys(JsonNode? node)
    {
        if (node is JsonObject fields)
        {
            var sortedFields = new JsonObject();
            foreach (var (name, value) in fields.OrderBy(field => field.Key, StringComparer.Ordinal))
            {
                sortedFields.Add(name, SortKeys(value));
            }

            return sortedFields;
        }

        return node is JsonArray items ? new JsonArray([.. items.Select(SortKeys)]) : node?.DeepClone();
    }

    // An unreadable annotation explains no difference. The differences count as drift, and the revert replaces the annotation.
    private static Dictionary<string, string> ParseDigests(string text) =>
        StoredJson.TryDeserialize<Dictionary<string, string>>(text) ?? [];
}
