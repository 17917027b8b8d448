using GitOpsOperator.Drift.Cache;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Writing;

public sealed partial class OwnedObjects
{
    /// <summary>
    /// Takes over the pods of a StatefulSet or DaemonSet that another operator has made and released. They get our labels, and the set is
    /// deleted without them. They keep running until a set of the same kind selects them. Does nothing if the set does not exist.
    /// </summary>
    /// <param name="uid">Uid of the released set.</param>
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

        // The set has created this pod in the meantime.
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
