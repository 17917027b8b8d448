using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Operator.Outputs.CustomResources;

/// <summary>
/// Reads from the field managers who wrote a mirror's spec last. Managers and annotations outlive their tools, so an earlier writer says
/// nothing about the intended spec.
/// </summary>
internal static class SpecWriters
{
    public const string LastApplied = "kubectl.kubernetes.io/last-applied-configuration";

    public static bool IsOperatorLatest(CustomObject live) => FindLatest(live)?.Manager == ObjectLabels.FieldManager;

    public static bool IsMirrorWrite(V1ManagedFieldsEntry entry) => IsOperatorEntry(entry) && entry.Operation == "Apply";

    public static bool IsOperatorEntry(V1ManagedFieldsEntry entry) =>
        entry.Manager == ObjectLabels.FieldManager && FindFields(entry, "f:spec") is not null;

    /// <summary>
    /// Returns the spec without the fields that only Git has set, if the latest writer has applied a whole manifest. After any other write,
    /// such as one by Helm 3 or <c>kubectl scale</c>, all fields remain. No value ever changes.
    /// </summary>
    public static JsonObject? RemoveLeftovers(CustomObject live)
    {
        var spec = live.Spec?.DeepClone().AsObject();
        if (spec is null || FindLatest(live) is not { Manager: not ObjectLabels.FieldManager } latest)
        {
            return spec;
        }

        // A client-side apply manages only the fields that it has changed, so its manifest replaces its entry.
        var manifest = IsClientSideApply(latest) ? StoredJson.TryDeserialize<CustomObject>(live.GetAnnotation(LastApplied) ?? "{}") : null;
        if (manifest?.Spec is null && latest.Operation != "Apply")
        {
            return spec;
        }

        var entries = live.Metadata.ManagedFields.Where(entry => manifest is null || entry != latest).ToLookup(IsOperatorEntry);
        List<JsonObject> ListFieldSets(bool ofOperator) =>
            [
                .. entries[ofOperator]
                    .Select(entry => FindFields(entry, "f:spec"))
                    .OfType<JsonElement>()
                    .Select(set => JsonObject.Create(set)!),
            ];
        RemoveUnclaimedFields(spec, manifest?.Spec, ListFieldSets(ofOperator: false), ListFieldSets(ofOperator: true));
        return spec;
    }

    private static void RemoveUnclaimedFields(JsonObject spec, JsonObject? manifest, List<JsonObject> otherSets, List<JsonObject> ownSets)
    {
        foreach (var (name, value) in spec.ToList())
        {
            List<JsonObject> Descend(List<JsonObject> sets) => [.. sets.Select(set => set[$"f:{name}"]).OfType<JsonObject>()];
            var (others, own) = (Descend(otherSets), Descend(ownSets));

            // No field set lists the children of an atomic mapping.
            var isAtomic = others.Count > 0 && others.Concat(own).All(set => set.Count == 0);
            if (others.Count == 0 && manifest?[name] is null)
            {
                spec.Remove(name);
            }
            else if (value is JsonObject mapping && !isAtomic)
            {
                RemoveUnclaimedFields(mapping, manifest?[name] as JsonObject, others, own);
            }
        }
    }

    /// <summary>
    /// The times are whole seconds. In a tie, the operator comes first, and an edit comes after an apply. A write to the scale subresource
    /// may have no time, and then counts as the latest.
    /// </summary>
    private static V1ManagedFieldsEntry? FindLatest(CustomObject live) =>
        live
            .Metadata.ManagedFields?.Where(entry =>
                entry.Manager == ObjectLabels.FieldManager
                    ? IsMirrorWrite(entry)
                    : FindFields(entry, "f:spec") is not null || IsClientSideApply(entry)
            )
            .MaxBy(entry =>
                (
                    entry is { Subresource: "scale", Time: null },
                    entry.Time,
                    !IsMirrorWrite(entry),
                    entry.Operation != "Apply" && !IsClientSideApply(entry)
                )
            );

    private static bool IsClientSideApply(V1ManagedFieldsEntry entry) =>
        entry.Operation == "Update" && FindFields(entry, "f:metadata", "f:annotations", $"f:{LastApplied}") is not null;

    private static JsonElement? FindFields(V1ManagedFieldsEntry entry, params string[] path) =>
        path.Aggregate(entry.FieldsV1 as JsonElement?, (set, name) =>
            set is { ValueKind: JsonValueKind.Object } parent && parent.TryGetProperty(name, out var child) ? child : null
        );
}
