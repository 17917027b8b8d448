namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Reconstructs the field managers of an object that was restored without them. Kubernetes assigns every field of such an object to the
/// backup tool, including the defaults. The fields would then look like manual edits, and server-side apply could never remove one.
/// </summary>
public static class RestoredObject
{
    private static readonly FieldPath OwnerLabelPath = FieldPath
        .Root.WithField("metadata")
        .WithField("labels")
        .WithField(ObjectLabels.Owner);

    /// <summary>Returns whether the operator has yet to take back the fields of an object.</summary>
    public static bool NeedsOwner(IKubernetesObject<V1ObjectMeta> live) => IsUntracked(live) || FindBackupToolEntry(live) is not null;

    /// <summary>Once the field managers of a stored object are cleared, Kubernetes records none until the next server-side apply.</summary>
    public static bool IsUntracked(IKubernetesObject<V1ObjectMeta> live) =>
        IsAppliedKind(live) && live.Metadata is { Uid: not null, ManagedFields: null or [] };

    /// <summary>Returns whether the operator wrote a field that it declares, either to this object or to its backed-up original.</summary>
    public static bool IsFromOperator(IKubernetesObject<V1ObjectMeta> live, FieldPath path)
    {
        if (new FieldOwners(live.Metadata).IsOwned(path) || IsUntracked(live))
        {
            return true;
        }

        return FindBackupToolEntry(live) is { } backupToolEntry && FieldOwners.Owns(backupToolEntry, path);
    }

    /// <summary>Returns the field managers as they were before the backup. Those of any other object are returned unchanged.</summary>
    public static IList<V1ManagedFieldsEntry> ListManagersAsBeforeBackup(
        IKubernetesObject<V1ObjectMeta> rendered,
        IKubernetesObject<V1ObjectMeta> live
    )
    {
        var entries = live.Metadata.ManagedFields ?? [];
        var backupToolEntry = FindBackupToolEntry(live);
        if (backupToolEntry is null)
        {
            return entries;
        }

        var (operatorFields, userFields) = new RestoredFields(rendered, live).SplitByOrigin((JsonElement)backupToolEntry.FieldsV1);
        var operatorEntry = entries.FirstOrDefault(IsOperatorApplyEntry);
        if (operatorEntry?.FieldsV1 is JsonElement appliedFields)
        {
            AddFields(operatorFields, appliedFields);
        }

        // The time of the operator's last write is unknown. With the time of the restore, older pods would count as outdated.
        var appliedAt = operatorEntry?.Time ?? DateTime.UnixEpoch;
        var originalEntries = entries.Where(entry => entry != backupToolEntry && entry != operatorEntry).ToList();
        originalEntries.Add(CreateEntry(ObjectLabels.FieldManager, "Apply", appliedAt, operatorFields, backupToolEntry));
        if (userFields.Count > 0)
        {
            originalEntries.Add(
                CreateEntry(backupToolEntry.Manager, backupToolEntry.Operation, backupToolEntry.Time, userFields, backupToolEntry)
            );
        }

        return originalEntries;
    }

    private static V1ManagedFieldsEntry CreateEntry(
        string manager,
        string operation,
        DateTime? time,
        JsonObject fields,
        V1ManagedFieldsEntry originalEntry
    ) =>
        new()
        {
            Manager = manager,
            Operation = operation,
            Time = time,
            ApiVersion = originalEntry.ApiVersion,
            FieldsType = originalEntry.FieldsType,
            FieldsV1 = JsonSerializer.SerializeToElement(fields),
        };

    internal static bool IsOperatorApplyEntry(V1ManagedFieldsEntry entry) =>
        entry is { Manager: ObjectLabels.FieldManager, Operation: "Apply", Subresource: null or "" };

    /// <summary>
    /// Finds the manager that wrote the owner label before the operator did. An update takes a field away from its previous manager, so an
    /// updater shares the label with the operator only if it came first.
    /// </summary>
    private static V1ManagedFieldsEntry? FindBackupToolEntry(IKubernetesObject<V1ObjectMeta> live)
    {
        if (!IsAppliedKind(live) || live.Metadata.ManagedFields is null)
        {
            return null;
        }

        var entries = live.Metadata.ManagedFields;
        var otherLabelWriter = entries.FirstOrDefault(entry =>
            entry.Manager != ObjectLabels.FieldManager && FieldOwners.Owns(entry, OwnerLabelPath)
        );
        var operatorEntry = entries.FirstOrDefault(IsOperatorApplyEntry);
        if (operatorEntry is null)
        {
            return otherLabelWriter;
        }

        var wasLabeledBeforeOperator = otherLabelWriter is { Operation: "Update" } && FieldOwners.Owns(operatorEntry, OwnerLabelPath);
        return wasLabeledBeforeOperator ? otherLabelWriter : null;
    }

    /// <summary>Pods and PVCs get the owner label from the controllers that create them.</summary>
    private static bool IsAppliedKind(IKubernetesObject<V1ObjectMeta> live) =>
        live is V1StatefulSet or V1DaemonSet or V1Service or V1ConfigMap or V1Secret or V1PodDisruptionBudget or V1NetworkPolicy;

    private static void AddFields(JsonNode fieldSet, JsonElement additions)
    {
        foreach (var field in additions.EnumerateObject())
        {
            fieldSet[field.Name] ??= new JsonObject();
            AddFields(fieldSet[field.Name]!, field.Value);
        }
    }
}
