using k8s.Models;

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
        var error = claim.Status?.Conditions?.FirstOrDefault(condition =>
            condition is { Type: "ControllerResizeError" or "NodeResizeError", Status: "True" }
        );
        if (error is not null)
        {
            return error.Message ?? error.Reason ?? error.Type;
        }

        return
            claim.Status?.AllocatedResourceStatuses is { } states
            && states.TryGetValue(Storage, out var state)
            && state.EndsWith("Infeasible", StringComparison.Ordinal)
            ? $"Kubernetes reports the resize status {state}"
            : null;
    }

    private static Quantity? ReadStorageSize(IDictionary<string, ResourceQuantity>? quantities) =>
        quantities is not null && quantities.TryGetValue(Storage, out var quantity) && Quantity.TryParse(quantity.ToString(), out var size)
            ? size
            : null;
}
