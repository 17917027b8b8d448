using System.Net;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Comparison.Adoption;

namespace GitOpsOperator.Reconcile.Objects.Writing;

public sealed partial class OwnedObjects
{
    /// <summary>Applies a patch to an object that this operator owns. Has no effect if the object does not exist.</summary>
    public Task PatchAsync<T>(
        WritableKind<T> kind,
        ObjectKey key,
        OwnerId owner,
        object patch,
        CancellationToken cancellationToken,
        V1Patch.PatchType type = V1Patch.PatchType.MergePatch
    )
        where T : class, IKubernetesObject<V1ObjectMeta> => PatchOwnedAsync(kind, key, owner.Label, patch, type, cancellationToken);

    /// <summary>
    /// Adds <see cref="PruneProtection"/> to a pod whose StatefulSet is about to be deleted. Argo CD prunes only objects without an owner,
    /// so other pods do not need the protection. They must not be patched either, because a mutating webhook can change the image during
    /// any update of a pod, which restarts the container.
    /// </summary>
    public async Task ProtectPodFromPruningAsync(ObjectKey key, OwnerId owner, CancellationToken cancellationToken)
    {
        if (!Kinds.Pods.Cache.Objects.TryGetValue(key, out var pod) || !Ownership.IsOwned(pod.Metadata, owner))
        {
            return;
        }

        if (PruneProtection.BuildAnnotationUpdates(pod.Metadata.Annotations) is { Count: > 0 } missingAnnotations)
        {
            await PatchAsync(Kinds.Pods, key, owner, new { metadata = new { annotations = missingAnnotations } }, cancellationToken);
        }
    }

    /// <summary>Marks a pod as up to date. Has no effect if the pod has been replaced since it was compared.</summary>
    public Task KeepPodAsync(string @namespace, MatchingPod pod, OwnerId owner, CancellationToken cancellationToken)
    {
        var key = new ObjectKey(@namespace, pod.Name);
        async Task<V1Pod?> ReadSamePodAsync() =>
            await FindOwnedAsync(Kinds.Pods, key, owner.Label, cancellationToken) is { } live && live.Uid() == pod.Uid ? live : null;

        var annotations = new Dictionary<string, string?>
        {
            [ObjectLabels.SpecHashAnnotation] = pod.SpecHash,
            [ObjectLabels.DesiredHashAnnotation] = pod.DesiredHash,
        };
        var patch = new { metadata = new { annotations } };
        return PatchLatestVersionAsync(
            $"patch Pod/{key}",
            Kinds.Pods,
            key,
            ReadSamePodAsync,
            patch,
            V1Patch.PatchType.MergePatch,
            cancellationToken
        );
    }

    /// <summary>Applies a merge patch to a cached object of a cluster. Has no effect if the object was replaced or deleted.</summary>
    internal Task PatchCachedAsync(IKubernetesObject<V1ObjectMeta> cached, object patch, CancellationToken cancellationToken)
    {
        var key = ObjectKey.From(cached);

        Task PatchKindAsync<T>(WritableKind<T> kind)
            where T : class, IKubernetesObject<V1ObjectMeta>
        {
            async Task<T?> ReadSameObjectAsync() =>
                await FindAsync(kind, key, cancellationToken) is { } live && live.Uid() == cached.Uid() ? live : null;

            return PatchLatestVersionAsync(
                $"patch {kind.Kind}/{key}",
                kind,
                key,
                ReadSameObjectAsync,
                patch,
                V1Patch.PatchType.MergePatch,
                cancellationToken
            );
        }

        return cached switch
        {
            V1StatefulSet => PatchKindAsync(Kinds.StatefulSets),
            V1DaemonSet => PatchKindAsync(Kinds.DaemonSets),
            V1Service => PatchKindAsync(Kinds.Services),
            V1ConfigMap => PatchKindAsync(Kinds.ConfigMaps),
            V1Secret => PatchKindAsync(Kinds.Secrets),
            V1PersistentVolumeClaim => PatchKindAsync(Kinds.Claims),
            V1PodDisruptionBudget => PatchKindAsync(Kinds.DisruptionBudgets),
            V1NetworkPolicy => PatchKindAsync(Kinds.NetworkPolicies),
            _ => throw new NotSupportedException($"Cannot patch objects of type {cached.GetType().Name}"),
        };
    }

    /// <returns>The patched object, or null if the object does not exist.</returns>
    private async Task<T?> PatchOwnedAsync<T>(
        WritableKind<T> kind,
        ObjectKey key,
        string? ownerLabel,
        object patch,
        V1Patch.PatchType type,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        try
        {
            return await PatchLatestVersionAsync(
                $"patch {kind.Kind}/{key}",
                kind,
                key,
                () => FindOwnedAsync(kind, key, ownerLabel, cancellationToken),
                patch,
                type,
                cancellationToken
            );
        }
        catch (KubernetesCallException exception) when (exception.StatusCode == HttpStatusCode.NotFound)
        {
            // The object was deleted between the read and the patch. Treat it like an object that did not exist.
            return null;
        }
    }

    /// <summary>Patches an object and waits for the watch cache to catch up. Has no effect if the object does not exist.</summary>
    /// <returns>The patched object, or null if the object does not exist.</returns>
    private async Task<T?> PatchLatestVersionAsync<T>(
        string operation,
        WritableKind<T> kind,
        ObjectKey key,
        Func<Task<T?>> readLiveObject,
        object patch,
        V1Patch.PatchType type,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        async Task<T?> ReadAndPatchAsync()
        {
            if (await readLiveObject() is not { } liveObject)
            {
                return null;
            }

            var conditionalPatch = new V1Patch(SerializePatchWithResourceVersion(liveObject, patch), type);
            return await SendWriteAsync(operation, () => kind.PatchAsync(key, conditionalPatch, force: null, cancellationToken));
        }

        var patchedObject = await RetryOnConflictAsync(ReadAndPatchAsync);
        if (patchedObject is not null)
        {
            await _watches.WaitForWriteAsync(kind.Cache, key, patchedObject, cancellationToken);
        }

        return patchedObject;
    }

    /// <summary>Adds the object's resource version to a patch, so that a concurrent update causes a conflict.</summary>
    private static string SerializePatchWithResourceVersion<T>(T liveObject, object patch)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var patchJson = JsonNode.Parse(KubernetesJson.Serialize(patch))!;
        var metadata = patchJson["metadata"] as JsonObject ?? [];
        metadata["resourceVersion"] = liveObject.Metadata.ResourceVersion;
        patchJson["metadata"] = metadata;
        return patchJson.ToJsonString();
    }
}
