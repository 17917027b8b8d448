namespace GitOpsOperator.Reconcile.Objects.Writing;

public static class DataWriteTime
{
    /// <summary>
    /// Returns the time at which the operator last wrote the data of a ConfigMap or Secret, according to the managed fields. A patch counts
    /// if it reverted the data, but not if it only added annotations.
    /// </summary>
    public static DateTime? Find(V1ObjectMeta metadata)
    {
        var operatorWrites = metadata.ManagedFields?.Where(write => write.Manager == ObjectLabels.FieldManager);
        return operatorWrites?.Where(IsDataWrite).Max(write => write.Time);
    }

    private static bool IsDataWrite(V1ManagedFieldsEntry write)
    {
        const string DataFieldKey = "\"f:data\"";
        var isPatch = write.Operation == "Update";
        if (isPatch)
        {
            return $"{write.FieldsV1}".Contains(DataFieldKey, StringComparison.Ordinal);
        }

        return true;
    }
}
