using System.Net;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Watches;

/// <summary>Shared helpers with which controllers own, adopt and delete pods.</summary>
internal static class ControllerPods
{
    /// <summary>Returns the owner reference that causes a pod to be deleted with its controller.</summary>
    public static V1OwnerReference Reference(string kind, V1ObjectMeta controller) =>
        new()
        {
            ApiVersion = "apps/v1",
            Kind = kind,
            Name = controller.Name,
            Uid = controller.Uid,
            Controller = true,
            BlockOwnerDeletion = true,
        };

    public static bool IsOwnedBy(V1ObjectMeta pod, V1ObjectMeta controller) =>
        pod.OwnerReferences?.Any(owner => owner.Controller == true && owner.Uid == controller.Uid) == true;

    /// <summary>Checks whether a pod can be adopted. As in Kubernetes, the pod must match the selector and have no controller.</summary>
    public static bool MayBeAdopted(V1LabelSelector selector, V1Pod pod) =>
        pod.Metadata.DeletionTimestamp is null
        && pod.Metadata.OwnerReferences?.Any(owner => owner.Controller == true) is not true
        && selector.MatchLabels is { Count: > 0 } labels
        && labels.All(label => pod.GetLabel(label.Key) == label.Value);

    /// <summary>
    /// Makes a controller the owner of an orphaned pod, unless the pod has changed or been deleted. As in Kubernetes, the controller is
    /// read again first. Otherwise, a controller that is being deleted with the orphan policy could readopt its pods and cause their
    /// deletion.
    /// </summary>
    public static async Task AdoptAsync<T>(
        IKubernetes client,
        V1Pod pod,
        V1OwnerReference reference,
        Func<Task<T>> read,
        CancellationToken cancellationToken
    )
        where T : IMetadata<V1ObjectMeta>
    {
        try
        {
            if ((await read()).Metadata is var controller && (controller.Uid != reference.Uid || controller.DeletionTimestamp is not null))
            {
                return;
            }

            await client.CoreV1.PatchNamespacedPodAsync(
                new V1Patch(
                    new
                    {
                        metadata = new
                        {
                            uid = pod.Metadata.Uid,
                            resourceVersion = pod.Metadata.ResourceVersion,
                            ownerReferences = new[] { reference },
                        },
                    },
                    V1Patch.PatchType.MergePatch
                ),
                pod.Metadata.Name,
                pod.Metadata.NamespaceProperty,
                cancellationToken: cancellationToken
            );
        }
        catch (HttpOperationException e) when (e.Response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict) { }
    }

    /// <summary>Deletes a pod by UID. Has no effect if the pod has already been deleted or replaced.</summary>
    public static async Task DeleteAsync(IKubernetes client, V1Pod pod, CancellationToken cancellationToken)
    {
        try
        {
            await client.CoreV1.DeleteNamespacedPodAsync(
                pod.Metadata.Name,
                pod.Metadata.NamespaceProperty,
                new V1DeleteOptions { Preconditions = new V1Preconditions { Uid = pod.Metadata.Uid } },
                cancellationToken: cancellationToken
            );
        }
        catch (HttpOperationException e) when (e.Response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict) { }
    }
}
