using GitOpsOperator.Drift.Cache;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Writing;

public sealed partial class OwnedObjects
{
    /// <summary>
    /// Adopts the pods of a StatefulSet or DaemonSet that another operator has released. Adds this operator's labels to the pods, then
    /// deletes the set and orphans the pods. The pods keep running, and a new set of the same kind can select them. Has no effect if the
    /// set does not exist.
    /// </summary>
    /// <param name="uid">The UID of the released set.</param>
    public async Task TakePodsAsync<T>(
        WritableKind<T> kind,
        ObjectKey set,
        string uid,
        Func<T, V1LabelSelector> selectorOf,
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        if (await FindAsync(kind, set, cancellationToken) is not { } existing || existing.Metadata.Uid != uid)
        {
            return;
        }

        var selector = string.Join(',', selectorOf(existing).MatchLabels.Select(label => $"{label.Key}={label.Value}"));
        await LabelAsync();
        var options = new V1DeleteOptions
        {
            PropagationPolicy = "Orphan",
            Preconditions = new V1Preconditions { Uid = uid },
        };
        await EndAsync($"delete {kind.Kind}/{set}", () => kind.DeleteAsync(set, options, cancellationToken));

        // Label any pods that the set created between the first labeling and its deletion.
        await LabelAsync();
        await _watches.SeeGoneAsync(kind.Copy, set, uid, cancellationToken);

        async Task LabelAsync()
        {
            var pods = await CallAsync(
                $"list the pods of {kind.Kind}/{set}",
                () => client.CoreV1.ListNamespacedPodAsync(set.Namespace, labelSelector: selector, cancellationToken: cancellationToken)
            );
            foreach (var pod in pods.Items.Where(pod => labels.Any(label => pod.GetLabel(label.Key) != label.Value)))
            {
                var key = ObjectKey.From(pod);
                var patch = new V1Patch(new { metadata = new { uid = pod.Metadata.Uid, labels } }, V1Patch.PatchType.MergePatch);
                var labelled = await ChangeAsync($"label Pod/{key}", () => Kinds.Pods.PatchAsync(key, patch, null, cancellationToken));
                await _watches.SeeAsync(Kinds.Pods.Copy, key, labelled, cancellationToken);
            }
        }
    }
}
