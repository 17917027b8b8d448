using k8s.Models;

namespace GitOpsOperator.Drift.Owners;

/// <summary>
/// Determines an object's owner from its owner label. If the label was removed, <c>managedFields</c> still shows whether the operator wrote
/// the object. An object with another owner's label never belongs to this operator.
/// </summary>
public static class Ownership
{
    public static bool IsOurs(V1ObjectMeta metadata, OwnerId owner) => IsOurs(metadata, owner.Label);

    /// <param name="ownerLabel">The owner's label value.</param>
    public static bool IsOurs(V1ObjectMeta metadata, string? ownerLabel) =>
        Label(metadata) is { } label ? label == ownerLabel : IsStripped(metadata);

    /// <summary>
    /// Returns whether the owner label was removed from one of the operator's objects. These objects are recognized by the operator's field
    /// manager or by the member label.
    /// </summary>
    public static bool IsStripped(V1ObjectMeta metadata) =>
        Label(metadata) is null
        && (
            metadata.ManagedFields?.Any(entry => entry.Manager == ObjectLabels.FieldManager) is true
            || metadata.Labels?.ContainsKey(ObjectLabels.Member) is true
        );

    private static string? Label(V1ObjectMeta metadata) =>
        metadata.Labels is { } labels && labels.TryGetValue(ObjectLabels.Owner, out var label) ? label : null;
}
