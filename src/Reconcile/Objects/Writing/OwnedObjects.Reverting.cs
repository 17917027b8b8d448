using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Reconcile.Objects.Writing;

public sealed partial class OwnedObjects
{
    /// <summary>The field path that drift reports use for the entire content of a Secret or ConfigMap.</summary>
    private const string ContentPath = "data";

    /// <summary>
    /// Reverts external changes to an object by applying the rendered object. If an older operator release created the object, the fields
    /// that this release renders differently keep their old values. If a change from Git is still pending, only the externally changed
    /// fields are reverted.
    /// </summary>
    /// <param name="drifts">The observed differences. Entries for other objects are ignored.</param>
    public Task RevertAsync(
        IKubernetesObject<V1ObjectMeta> rendered,
        ImmutableArray<DriftFact> drifts,
        OwnerId owner,
        CancellationToken cancellationToken
    )
    {
        DriftFact[] differences = [.. drifts.Where(fact => fact.Target == $"{rendered.Kind}/{rendered.Metadata.Name}")];
        return rendered switch
        {
            V1Service service => RevertObjectAsync(Kinds.Services, service, differences, owner, cancellationToken),
            V1PodDisruptionBudget budget => RevertObjectAsync(Kinds.DisruptionBudgets, budget, differences, owner, cancellationToken),
            V1NetworkPolicy policy => RevertObjectAsync(Kinds.NetworkPolicies, policy, differences, owner, cancellationToken),
            V1ConfigMap configMap => RevertObjectAsync(Kinds.ConfigMaps, configMap, differences, owner, cancellationToken),
            V1Secret secret => RevertObjectAsync(Kinds.Secrets, secret, differences, owner, cancellationToken),
            V1StatefulSet statefulSet => RevertObjectAsync(Kinds.StatefulSets, statefulSet, differences, owner, cancellationToken),
            V1DaemonSet daemonSet => RevertObjectAsync(Kinds.DaemonSets, daemonSet, differences, owner, cancellationToken),
            V1Pod pod => RevertPodLabelsAsync(pod, owner, cancellationToken),
            _ => throw new NotSupportedException($"Cannot revert objects of kind {rendered.Kind}"),
        };
    }

    /// <summary>Pods are created by their StatefulSet or DaemonSet controller, so only their labels are reverted.</summary>
    private Task RevertPodLabelsAsync(V1Pod pod, OwnerId owner, CancellationToken cancellationToken)
    {
        var patch = new { metadata = new { labels = pod.Metadata.Labels } };
        return PatchAndRecordAdmissionAsync(Kinds.Pods, pod, patch, patchedPaths: null, owner, cancellationToken);
    }

    private async Task RevertObjectAsync<T>(
        WritableKind<T> kind,
        T desired,
        DriftFact[] differences,
        OwnerId owner,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var live = await FindOwnedAsync(kind, ObjectKey.From(desired), owner.Label, cancellationToken);
        var pathsToPatch = differences.Where(fact => fact is { Reverts: true, RevertsByPatch: true }).Select(fact => fact.Path).ToHashSet();
        if (live is not null && pathsToPatch.Count > 0)
        {
            var revertPatch = RevertPatch.Create(desired, live, pathsToPatch);
            await PatchAndRecordAdmissionAsync(kind, desired, revertPatch, pathsToPatch, owner, cancellationToken);
        }
        else
        {
            await RevertByApplyingAsync(kind, desired, live, differences, owner, cancellationToken);
        }
    }

    private async Task RevertByApplyingAsync<T>(
        WritableKind<T> kind,
        T desired,
        T? live,
        DriftFact[] differences,
        OwnerId owner,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var key = ObjectKey.From(desired);
        var isFromOlderRelease = differences.Any(fact => fact.IsOlderRendering);
        var objectToApply = live is not null && isFromOlderRelease ? LastApplied.BuildRevertedObject(desired, live) : desired;
        if (live is not null && ApplyPreparation.BuildPortAndServicePatch(objectToApply, live) is { } preparationPatch)
        {
            await SendPatchAsync(kind, key, new V1Patch(preparationPatch.ToJsonString(), V1Patch.PatchType.JsonPatch), cancellationToken);
        }

        var isContentChanged = differences.Any(fact => fact.Path == ContentPath);
        if (isContentChanged)
        {
            await RemoveAddedKeysAsync(kind, objectToApply, owner, cancellationToken);
        }

        await ApplyAsync(kind, objectToApply, cancellationToken);
    }

    private async Task PatchAndRecordAdmissionAsync<T>(
        WritableKind<T> kind,
        T desired,
        object patch,
        IReadOnlySet<string>? patchedPaths,
        OwnerId owner,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var key = ObjectKey.From(desired);
        var patchedObject = await PatchOwnedAsync(kind, key, owner.Label, patch, V1Patch.PatchType.MergePatch, cancellationToken);
        if (patchedObject is not null)
        {
            await AnnotateAdmissionChangesIfNeededAsync(kind, desired, patchedObject, patchedPaths, cancellationToken);
        }
    }

    /// <summary>
    /// Removes keys that were added externally to a Secret or ConfigMap. Server-side apply would keep these keys, because they have a
    /// different field manager.
    /// </summary>
    private async Task RemoveAddedKeysAsync<T>(WritableKind<T> kind, T rendered, OwnerId owner, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var key = ObjectKey.From(rendered);
        var live = await FindOwnedAsync(kind, key, owner.Label, cancellationToken);
        var addedKeys = ListDataKeys(live).Except(ListDataKeys(rendered)).ToList();
        if (addedKeys.Count > 0)
        {
            var removalPatch = new { data = addedKeys.ToDictionary(name => name, _ => (string?)null) };
            await PatchAsync(kind, key, owner, removalPatch, cancellationToken);
        }
    }

    private static IEnumerable<string> ListDataKeys<T>(T? secretOrConfigMap) =>
        secretOrConfigMap switch
        {
            V1ConfigMap { Data: { } data } => data.Keys,
            V1Secret { Data: { } data } => data.Keys,
            _ => [],
        };
}
