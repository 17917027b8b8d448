namespace GitOpsOperator.Drift.Cache;

public static class ClaimRequest
{
    private const string Storage = "storage";

    /// <summary>Returns the requested size, or null if the PVC does not specify a size.</summary>
    public static Quantity? GetSize(V1PersistentVolumeClaim? claim) => ReadStorageSize(claim?.Spec?.Resources?.Requests);

    /// <summary>Returns the actual capacity of the volume, or null if Kubernetes does not report it.</summary>
    public static Quantity? GetCapacity(V1PersistentVolumeClaim claim) => ReadStorageSize(claim.Status?.Capacity);

    /// <summary>
    /// Returns the reason why the volume cannot be expanded to the requested size, or null if Kubernetes reports no error. See
    /// https://kubernetes.io/docs/concepts/storage/persistent-volumes/#recovering-from-failure-when-expanding-volumes.
    /// </summary>
    public static string? FindExpansionError(V1PersistentVolumeClaim claim)
    {
        var errorCondition = claim.Status?.Conditions?.FirstOrDefault(condition =>
            condition is { Type: "ControllerResizeError" or "NodeResizeError", Status: "True" }
        );
        if (errorCondition is not null)
        {
            return errorCondition.Message ?? errorCondition.Reason ?? errorCondition.Type;
        }

        var statusByResource = claim.Status?.AllocatedResourceStatuses;
        if (statusByResource is null || !statusByResource.TryGetValue(Storage, out var resizeStatus))
        {
            return null;
        }

        var isInfeasible = resizeStatus.EndsWith("Infeasible", StringComparison.Ordinal);
        return isInfeasible ? $"Kubernetes reports the resize status {resizeStatus}" : null;
    }

    private static Quantity? ReadStorageSize(IDictionary<string, ResourceQuantity>? quantityByResource)
    {
        if (quantityByResource is null || !quantityByResource.TryGetValue(Storage, out var quantity))
        {
            return null;
        }

        return Quantity.TryParse(quantity.ToString(), out var size) ? size : null;
    }
}
