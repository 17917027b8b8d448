namespace GitOpsOperator.Reconcile.Objects.Writing;

public sealed partial class OwnedObjects
{
    /// <summary>
    /// Adopts the pods of a StatefulSet or DaemonSet that another operator no longer manages. The method adds this operator's labels to the
    /// pods, then deletes the workload and orphans the pods. The pods keep running, and a new workload of the same kind can select them.
    /// Has no effect if the workload does not exist.
    /// </summary>
    /// <param name="uid">The UID of the other operator's StatefulSet or DaemonSet.</param>
    public async Task AdoptPodsAndDeleteWorkloadAsync<T>(
        WritableKind<T> kind,
        ObjectKey workloadKey,
        string uid,
        Func<T, V1LabelSelector> getSelector,
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var workload = await FindAsync(kind, workloadKey, cancellationToken);
        if (workload is null || workload.Metadata.Uid != uid)
        {
            return;
        }

        var podSelector = string.Join(',', getSelector(workload).MatchLabels.Select(label => $"{label.Key}={label.Value}"));
        await LabelWorkloadPodsAsync(kind.Kind, workloadKey, podSelector, labels, cancellationToken);
        var options = new V1DeleteOptions
        {
            PropagationPolicy = "Orphan",
            Preconditions = new V1Preconditions { Uid = uid },
        };
        await SendDeletionAsync($"delete {kind.Kind}/{workloadKey}", () => kind.DeleteAsync(workloadKey, options, cancellationToken));

        // Label the pods again, because the workload's controller may have created more pods before the workload was deleted.
        await LabelWorkloadPodsAsync(kind.Kind, workloadKey, podSelector, labels, cancellationToken);
        await _watches.WaitForDeletionAsync(kind.Cache, workloadKey, uid, cancellationToken);
    }

    private async Task LabelWorkloadPodsAsync(
        string workloadKind,
        ObjectKey workloadKey,
        string podSelector,
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    )
    {
        var pods = await CallApiAsync($"list the pods for {workloadKind}/{workloadKey}", () =>
            client.CoreV1.ListNamespacedPodAsync(workloadKey.Namespace, labelSelector: podSelector, cancellationToken: cancellationToken)
        );
        bool LacksLabels(V1Pod candidate) => labels.Any(label => candidate.GetLabel(label.Key) != label.Value);
        foreach (var pod in pods.Items.Where(LacksLabels))
        {
            var podKey = ObjectKey.From(pod);
            var patch = new V1Patch(new { metadata = new { uid = pod.Metadata.Uid, labels } }, V1Patch.PatchType.MergePatch);
            var labeledPod = await SendWriteAsync($"label Pod/{podKey}", () =>
                Kinds.Pods.PatchAsync(podKey, patch, force: null, cancellationToken)
            );
            await _watches.WaitForWriteAsync(Kinds.Pods.Cache, podKey, labeledPod, cancellationToken);
        }
    }
}
