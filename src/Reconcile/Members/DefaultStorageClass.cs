using System.Net;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Members;

public static class DefaultStorageClass
{
    /// <summary>Returns the class that a new PVC gets, or null if there is none or the optional permission is missing.</summary>
    public static async Task<string?> FindAsync(IKubernetes client, CancellationToken cancellationToken)
    {
        try
        {
            var classes = await client.StorageV1.ListStorageClassAsync(cancellationToken: cancellationToken);
            return classes.Items.Where(IsDefault).MaxBy(item => item.CreationTimestamp())?.Name();
        }
        catch (HttpOperationException error)
            when (error.Response.StatusCode is HttpStatusCode.Forbidden or HttpStatusCode.NotFound or HttpStatusCode.NotImplemented)
        {
            return null;
        }
    }

    /// <summary>Kubernetes also accepts the annotation with the prefix storageclass.beta.</summary>
    private static bool IsDefault(V1StorageClass item) =>
        (
            item.GetAnnotation("storageclass.kubernetes.io/is-default-class")
            ?? item.GetAnnotation("storageclass.beta.kubernetes.io/is-default-class")
        ) == "true";
}
