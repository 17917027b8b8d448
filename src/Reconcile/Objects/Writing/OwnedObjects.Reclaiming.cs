using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Reconcile.Objects.Writing;

public sealed partial class OwnedObjects
{
    /// <summary>Makes the operator the only manager of its fields in a <see cref="RestoredObject"/>. No value changes.</summary>
    public Task ReclaimFieldOwnershipAsync(IKubernetesObject<V1ObjectMeta> rendered, CancellationToken cancellationToken) =>
        rendered switch
        {
            V1Service service => ReclaimWithRetryAsync(Kinds.Services, service, cancellationToken),
            V1PodDisruptionBudget budget => ReclaimWithRetryAsync(Kinds.DisruptionBudgets, budget, cancellationToken),
            V1NetworkPolicy policy => ReclaimWithRetryAsync(Kinds.NetworkPolicies, policy, cancellationToken),
            V1ConfigMap configMap => ReclaimWithRetryAsync(Kinds.ConfigMaps, configMap, cancellationToken),
            V1Secret secret => ReclaimWithRetryAsync(Kinds.Secrets, secret, cancellationToken),
            V1StatefulSet statefulSet => ReclaimWithRetryAsync(Kinds.StatefulSets, statefulSet, cancellationToken),
            V1DaemonSet daemonSet => ReclaimWithRetryAsync(Kinds.DaemonSets, daemonSet, cancellationToken),
            _ => throw new NotSupportedException($"Cannot reclaim objects of kind {rendered.Kind}"),
        };

    private async Task ReclaimWithRetryAsync<T>(WritableKind<T> kind, T desired, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        await RetryOnConflictAsync(() => ReadAndReclaimAsync(kind, desired, cancellationToken));

    /// <returns>The stored object, or null if it does not exist.</returns>
    private async Task<T?> ReadAndReclaimAsync<T>(WritableKind<T> kind, T desired, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var key = ObjectKey.From(desired);
        var live = await FindOwnedAsync(kind, key, desired.GetLabel(ObjectLabels.Owner), cancellationToken);
        if (live is null || !RestoredObject.NeedsOwner(live))
        {
            return live;
        }

        if (RestoredObject.IsUntracked(live))
        {
            live = await StartFieldTrackingAsync(kind, desired, live.ResourceVersion(), cancellationToken);
        }

        var managersPatch = new { metadata = new { managedFields = RestoredObject.ListManagersAsBeforeBackup(desired, live) } };
        var conditionalPatch = new V1Patch(SerializePatchWithResourceVersion(live, managersPatch), V1Patch.PatchType.MergePatch);
        return await SendPatchAsync(kind, key, conditionalPatch, cancellationToken);
    }

    /// <summary>Any apply makes Kubernetes assign all existing fields to the manager "before-first-apply".</summary>
    private async Task<T> StartFieldTrackingAsync<T>(
        WritableKind<T> kind,
        T desired,
        string resourceVersion,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var key = ObjectKey.From(desired);
        var labels = new Dictionary<string, string> { [ObjectLabels.Owner] = desired.GetLabel(ObjectLabels.Owner) };
        var metadata = new
        {
            name = key.Name,
            resourceVersion,
            labels,
        };
        var objectWithoutContent = new
        {
            apiVersion = desired.ApiVersion,
            kind = desired.Kind,
            metadata,
        };
        var trackedObject = await SendPatchAsync(kind, key, ApplyPatch.Create(objectWithoutContent), cancellationToken);

        // That apply wrote no content, so its time must not be kept.
        RemoveOwnFieldManager(trackedObject.Metadata);
        return trackedObject;
    }

    private static void RemoveOwnFieldManager(V1ObjectMeta metadata) =>
        metadata.ManagedFields = [.. metadata.ManagedFields.Where(managedFields => managedFields.Manager != ObjectLabels.FieldManager)];

    private Task<T> SendPatchAsync<T>(WritableKind<T> kind, ObjectKey key, V1Patch patch, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        SendWriteAsync($"patch {kind.Kind}/{key}", () => kind.PatchAsync(key, patch, force: null, cancellationToken));
}
