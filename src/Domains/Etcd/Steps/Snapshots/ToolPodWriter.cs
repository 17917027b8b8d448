using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Domains.Etcd.Steps.Snapshots;

internal static class ToolPodWriter
{
    /// <summary>
    /// Creates the pod, and retries without scratch space if Kubernetes rejects the pod. A LimitRange, a ResourceQuota or GKE Autopilot can
    /// forbid the requested space, although the snapshot would fit.
    /// </summary>
    public static async Task ApplyOrRetryWithoutScratchSpaceAsync(
        OwnedObjects objects,
        ToolPodContext context,
        Func<ToolPodContext, V1Pod> render,
        CancellationToken cancellationToken
    )
    {
        var pod = render(context);
        try
        {
            await objects.ApplyAsync(objects.Kinds.Pods, pod, cancellationToken);
        }
        catch (KubernetesCallException exception)
            when (context.DatabaseBytes is not null && RefusedWrite.FindBlocker(exception, pod.Metadata.NamespaceProperty) is not null)
        {
            await objects.ApplyAsync(objects.Kinds.Pods, render(context with { DatabaseBytes = null }), cancellationToken);
        }
    }
}
