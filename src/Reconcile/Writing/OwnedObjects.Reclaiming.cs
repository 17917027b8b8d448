using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Writing;

public sealed partial class OwnedObjects
{
    /// <summary>Makes the operator the only manager of its fields in a <see cref="RestoredObject"/>. No value changes.</summary>
    public Task ReclaimAsync(IKubernetesObject<V1ObjectMeta> rendered, CancellationToken cancellationToken)
    {
        return rendered switch
        {
            V1Service service => ReclaimAsAsync(Kinds.Services, service),
            V1PodDisruptionBudget budget => ReclaimAsAsync(Kinds.DisruptionBudgets, budget),
            V1NetworkPolicy policy => ReclaimAsAsync(Kinds.NetworkPolicies, policy),
            V1ConfigMap configMap => ReclaimAsAsync(Kinds.ConfigMaps, configMap),
            V1Secret secret => ReclaimAsAsync(Kinds.Secrets, secret),
            V1StatefulSet statefulSet => ReclaimAsAsync(Kinds.StatefulSets, statefulSet),
            V1DaemonSet daemonSet => ReclaimAsAsync(Kinds.DaemonSets, daemonSet),
            _ => throw new NotSupportedException($"Cannot reclaim objects of kind {rendered.Kind}"),
        };

        Task ReclaimAsAsync<T>(WritableKind<T> kind, T desired)
            where T : class, IKubernetesObject<V1ObjectMeta> =>
            RetryOnConflictAsync(() => ReadAndReclaimAsync(kind, desired, cancellationToken));
    }

    /// <returns>The stored object, or null if it does not exist.</returns>
    private async Task<T?> ReadAndReclaimAsync<T>(WritableKind<T> kind, T desired, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var key = ObjectKey.From(desired);
        var owner = desired.GetLabel(ObjectLabels.Owner);
        var live = await FindOwnedAsync(kind, key, owner, cancellationToken);
        if (live is null || !RestoredObject.NeedsOwner(live))
        {
            return live;
        }

        if (RestoredObject.IsUntracked(live))
        {
            // Any apply makes Kubernetes assign all existing fields to the manager "before-first-apply".
            var labels = new Dictionary<string, string> { [ObjectLabels.Owner] = owner };
            var metadata = new
            {
                name = key.Name,
                resourceVersion = live.ResourceVersion(),
                labels,
            };
            live = await SendAsync(
                ApplyPatch.Create(
                    new
                    {
                        apiVersion = desired.ApiVersion,
                        kind = desired.Kind,
                        metadata,
                    }
                )
            );

            // That apply wrote no content, so its time must not be kept.
            live.Metadata.ManagedFields = [.. live.Metadata.ManagedFields.Where(entry => entry.Manager != ObjectLabels.FieldManager)];
        }

        var managers = new { metadata = new { managedFields = RestoredObject.ListManagers(desired, live) } };
        return await SendAsync(new(WithResourceVersion(live, managers), V1Patch.PatchType.MergePatch));

        Task<T> SendAsync(V1Patch patch) =>
            SendWriteAsync($"patch {kind.Kind}/{key}", () => kind.PatchAsync(key, patch, force: null, cancellationToken));
    }
}
