namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Removes unused parts of cached objects to save memory. A Kubernetes cluster can contain many objects that this operator does not own.
/// </summary>
public static class Pruning
{
    private const string OperatorLabelPrefix = "gitops-operator.dev/";

    /// <summary>
    /// Keeps the full object, but removes the <c>managedFields</c> entries for the status subresource. The remaining entries show which
    /// manager set each field.
    /// </summary>
    public static T PruneAndInternFullObject<T>(T liveObject)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        liveObject.Metadata.ManagedFields = liveObject.Metadata.ManagedFields?.Where(entry => entry.Subresource != "status").ToList();
        SharedParts.InternParts(liveObject);

        return liveObject;
    }

    public static T PruneUnlessOwned<T>(T liveObject, OwnerId owner)
        where T : class, IKubernetesObject<V1ObjectMeta>, new() =>
        Ownership.IsOwned(liveObject.Metadata, owner) ? PruneAndInternFullObject(liveObject) : CreateMetadataStub(liveObject);

    /// <summary>Keeps only an object's name and owner, which are enough to detect a name conflict.</summary>
    public static T CreateMetadataStub<T>(T liveObject)
        where T : class, IKubernetesObject<V1ObjectMeta>, new()
    {
        var metadata = liveObject.Metadata;
        var stub = new T
        {
            Metadata = new()
            {
                Name = metadata.Name,
                NamespaceProperty = metadata.NamespaceProperty,
                Uid = metadata.Uid,
                ResourceVersion = metadata.ResourceVersion,
                DeletionTimestamp = metadata.DeletionTimestamp,
                Labels = SelectOperatorLabels(metadata.Labels),
                OwnerReferences = metadata.OwnerReferences is { Count: > 0 } references ? references : null,
            },
        };

        // If the owner label was removed, the operator's managedFields entry still shows that the operator owns the object.
        if (Ownership.HasLostOwnerLabel(metadata))
        {
            stub.Metadata.ManagedFields = KeepFirstOperatorEntry(metadata.ManagedFields);
        }

        SharedParts.InternMetadata(stub.Metadata);
        return stub;
    }

    private static List<V1ManagedFieldsEntry>? KeepFirstOperatorEntry(IList<V1ManagedFieldsEntry>? entries) =>
        entries?.Where(entry => entry.Manager == ObjectLabels.FieldManager).Take(1).ToList();

    private static Dictionary<string, string>? SelectOperatorLabels(IDictionary<string, string>? labels)
    {
        Dictionary<string, string>? operatorLabels = null;
        foreach (var (label, value) in labels ?? new Dictionary<string, string>())
        {
            var isRecommendedLabel = label is ObjectLabels.Instance or ObjectLabels.Application or ObjectLabels.ManagedBy;
            if (isRecommendedLabel || label.StartsWith(OperatorLabelPrefix, StringComparison.Ordinal))
            {
                operatorLabels ??= new(StringComparer.Ordinal);
                operatorLabels[label] = value;
            }
        }

        return operatorLabels;
    }
}
