namespace GitOpsOperator.Drift.Owners;

/// <summary>
/// Determines which operator installation owns an object, based on the object's owner label. If the label was removed, <c>managedFields</c>
/// still shows whether the operator wrote the object. An object whose label names a different owner never belongs to this operator.
/// </summary>
public static class Ownership
{
    public static bool IsOwned(V1ObjectMeta metadata, OwnerId owner) => IsOwned(metadata, owner.Label);

    /// <param name="ownerLabel">The value that this operator sets in the owner label.</param>
    public static bool IsOwned(V1ObjectMeta metadata, string? ownerLabel) =>
        FindOwnerLabel(metadata) is { } label ? label == ownerLabel : HasLostOwnerLabel(metadata);

    /// <summary>
    /// Returns true if the operator created the object, but the object's owner label was removed. Such an object still has the operator's
    /// <c>managedFields</c> entry or the <c>gitops-operator.dev/member</c> label.
    /// </summary>
    public static bool HasLostOwnerLabel(V1ObjectMeta metadata)
    {
        if (FindOwnerLabel(metadata) is not null)
        {
            return false;
        }

        var hasOperatorFields = metadata.ManagedFields?.Any(entry => entry.Manager == ObjectLabels.FieldManager) ?? false;
        var hasMemberLabel = metadata.Labels?.ContainsKey(ObjectLabels.Member) ?? false;
        return hasOperatorFields || hasMemberLabel;
    }

    private static string? FindOwnerLabel(V1ObjectMeta metadata) =>
        metadata.Labels is { } labels && labels.TryGetValue(ObjectLabels.Owner, out var label) ? label : null;
}
