using System.Net;
using k8s.Autorest;

namespace GitOpsOperator.Reconcile.Members;

public static class DefaultStorageClass
{
    /// <summary>Returns the class that a new PVC gets, or null if there is none or the optional permission is missing.</summary>
    public static async Task<string?> FindAsync(IKubernetes client, CancellationToken cancellationToken)
    {
        try
        {
            var classes = await client.StorageV1.ListStorageClassAsync(cancellationToken: cancellationToken);
            return Choose(classes.Items);
        }
        catch (HttpOperationException error)
            when (error.Response.StatusCode is HttpStatusCode.Forbidden or HttpStatusCode.NotFound or HttpStatusCode.NotImplemented)
        {
            return null;
        }
    }

    /// <summary>Kubernetes uses the newest default class. A proposed class has no creation time yet.</summary>
    internal static string? Choose(IEnumerable<V1StorageClass> classes) =>
        classes.Where(IsDefault).MaxBy(storageClass => storageClass.CreationTimestamp() ?? DateTime.MaxValue)?.Name();

    /// <summary>Kubernetes also accepts the annotation with the prefix storageclass.beta.</summary>
    private static bool IsDefault(V1StorageClass storageClass) =>
        storageClass.Annotations()?.Any(entry => entry.Key.EndsWith("/is-default-class", StringComparison.Ordinal) && entry.Value == "true")
        == true;
}
