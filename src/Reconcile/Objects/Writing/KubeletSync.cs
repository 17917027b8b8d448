using k8s.Autorest;

namespace GitOpsOperator.Reconcile.Objects.Writing;

/// <summary>
/// Prompts a kubelet to sync a pod, which it does whenever the pod changes. It then updates the mounted Secrets and ConfigMaps, and probes
/// each unready container. The annotation is not part of the pod template, so it causes neither drift nor a restart.
/// </summary>
public sealed class KubeletSync(IKubernetes client, KubernetesView view, ILeadership leadership)
{
    public const string Annotation = "gitops-operator.dev/files-generation";

    /// <summary>Annotates a pod. Returns the reason for a failure, in which case the kubelet's next periodic sync does the work.</summary>
    public async Task<string?> RequestSyncAndGetErrorAsync(
        ObjectKey key,
        OwnerId owner,
        string generation,
        CancellationToken cancellationToken
    )
    {
        var pod = view.Pods.Find(key.Namespace, key.Name);
        if (pod is null || !Ownership.IsOwned(pod.Metadata, owner))
        {
            return null;
        }

        var annotations = new Dictionary<string, string> { [Annotation] = generation };
        var patch = new V1Patch(new { metadata = new { uid = pod.Metadata.Uid, annotations } }, V1Patch.PatchType.MergePatch);
        try
        {
            // A mutating webhook can change an image during any update of a pod, which restarts the container.
            var previewedPod = await PatchPodAsync(key, patch, dryRun: "All", cancellationToken);
            if (!ListImages(previewedPod).SequenceEqual(ListImages(pod)))
            {
                return "cannot annotate the pod to speed up the delivery, because an admission webhook would change its images";
            }

            await PatchPodAsync(key, patch, dryRun: null, cancellationToken);
            return null;
        }
        catch (HttpOperationException exception)
        {
            var failure = new KubernetesCallException($"annotate Pod/{key} to speed up the delivery", exception);
            return failure.Message;
        }
    }

    private Task<V1Pod> PatchPodAsync(ObjectKey key, V1Patch patch, string? dryRun, CancellationToken cancellationToken)
    {
        leadership.EnsureLeader();
        return client.CoreV1.PatchNamespacedPodAsync(
            patch,
            key.Name,
            key.Namespace,
            dryRun: dryRun,
            fieldManager: ObjectLabels.FieldManager,
            cancellationToken: cancellationToken
        );
    }

    private static IEnumerable<string> ListImages(V1Pod pod) =>
        pod.Spec.Containers.Concat(pod.Spec.InitContainers ?? []).Select(container => container.Image);
}
