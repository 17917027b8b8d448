using GitOpsOperator.Drift.Cache;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Writing;

public sealed partial class OwnedObjects
{
    /// <summary>
    /// Adopts the pods of a StatefulSet or DaemonSet that another operator no longer manages. The method adds this operator's labels to the
    /// pods, then deletes the workload and orphans the pods. The pods keep running, and a new workload of the same kind can select them.
    /// Has no effect if the workload does not exist.
    /// </summary>
    /// <param name="uid">The UID of the other operator's StatefulSet or DaemonSet.</param>
    public async Task AdoptPodsAsync<T>(
        WritableKind<T> kind,
        ObjectKey set,
        string uid,
        Func<T, V1LabelSelector> getSelector,
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        if (await FindAsync(kind, set, cancellationToken) is not { } existing || existing.Metadata.Uid != uid)
        {
            return;
        }

        var selector = string.Join(',', getSelector(existing).MatchLabels.Select(label => $"{label.Key}={label.Value}"));
        await LabelPodsAsync();
        var options = new V1DeleteOptions
        {
            PropagationPolicy = "Orphan",
            Preconditions = new V1Preconditions { Uid = uid },
        };
        await SendDeletionAsync($"delete {kind.Kind}/{set}", () => kind.DeleteAsync(set, options, cancellationToken));

        // Label the pods again, because the workload's controller may have created more pods before the workload was deleted.
        await LabelPodsAsync();
        await _watches.WaitForDeletionAsync(kind.Cache, set, uid, cancellationToken);

        async Task LabelPodsAsync()
        {
            var pods = await CallApiAsync(
                $"list the pods for {kind.Kind}/{set}",
                () => client.CoreV1.ListNamespacedPodAsync(set.Namespace, labelSelector: selector, cancellationToken: cancellationToken)
            );
            bool LacksLabels(V1Pod candidate) => labels.Any(label => candidate.GetLabel(label.Key) != label.Value);
            foreach (var pod in pods.Items.Where(LacksLabels))
            {
                var key = ObjectKey.From(pod);
                var patch = new V1Patch(new { metadata = new { uid = pod.Metadata.Uid, labels } }, V1Patch.PatchType.MergePatch);
                var labeledPod = await SendWriteAsync($"label Pod/{key}", () => Kinds.Pods.PatchAsync(key, patch, null, cancellationToken));
                await _watches.WaitForWriteAsync(Kinds.Pods.Cache, key, labeledPod, cancellationToken);
            }
        }
    }
}
