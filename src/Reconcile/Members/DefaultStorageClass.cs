using System.Net;
using GitOpsOperator.Reconcile.Admission;
using k8s;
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
            return NewVolumeCheck.FindDefault(classes.Items);
        }
        catch (HttpOperationException error)
            when (error.Response.StatusCode is HttpStatusCode.Forbidden or HttpStatusCode.NotFound or HttpStatusCode.NotImplemented)
        {
            return null;
        }
    }
}
