using System.Net;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Specs;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Writing;

/// <summary>
/// Writes objects to Kubernetes. Each object is read first, and only changed if it is ours; sets that another operator has released are the
/// exception (<see cref="TakePodsAsync{T}"/>). After a write it waits until the watch shows the result, so that the next observation
/// contains it.
/// </summary>
public sealed partial class OwnedObjects(IKubernetes client, KubernetesView view, ILeadership leadership, TimeProvider time)
{
    /// <summary>How often a write is repeated when others write the same object.</summary>
    private const int MaxAttempts = 5;

    private readonly WatchCatchUp _watches = new(time);

    /// <summary>The kinds of objects that can be written.</summary>
    public WritableKinds Kinds { get; } = new(client, view);

    /// <summary>
    /// Applies an object by server-side apply, and takes back fields that others have taken. An existing object is changed only in the
    /// version that was read.
    /// </summary>
    public async Task ApplyAsync<T>(WritableKind<T> kind, T desired, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var key = ObjectKey.From(desired);
        var applied = await OverNewestAsync(async () =>
        {
            var existing = await FindOursAsync(kind, key, desired.GetLabel(ObjectLabels.Owner), cancellationToken);
            desired.Metadata.ResourceVersion = existing?.Metadata.ResourceVersion;
            return await ChangeAsync(
                $"apply {kind.Kind}/{key}",
                () => kind.PatchAsync(key, ApplyPatch.Create(desired), existing is not null, cancellationToken)
            );
        });
        await _watches.SeeAsync(kind.Copy, key, applied, cancellationToken);
    }

    /// <summary>Applies a merge patch to an object of ours. Does nothing if it does not exist.</summary>
    public async Task PatchAsync<T>(
        WritableKind<T> kind,
        ObjectKey key,
        OwnerId owner,
        object mergePatch,
        CancellationToken cancellationToken,
        V1Patch.PatchType type = V1Patch.PatchType.MergePatch
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        try
        {
            await PatchNewestAsync(
                $"patch {kind.Kind}/{key}",
                kind,
                key,
                () => FindOursAsync(kind, key, owner.Label, cancellationToken),
                mergePatch,
                type,
                cancellationToken
            );
        }
        catch (KubernetesCallException gone) when (gone.StatusCode == HttpStatusCode.NotFound)
        {
            // It was deleted between the two calls, which is the same as before them.
        }
    }

    /// <summary>Deletes an object of ours. Does nothing if it does not exist.</summary>
    /// <param name="uid">Uid of the object to delete. Null for an object without state, which may have been replaced.</param>
    /// <param name="leaveDependents">Whether its dependents stay.</param>
    public async Task DeleteAsync<T>(
        WritableKind<T> kind,
        ObjectKey key,
        OwnerId owner,
        string? uid,
        CancellationToken cancellationToken,
        bool leaveDependents = false,
        bool byForce = false
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        if (await FindOursAsync(kind, key, owner.Label, cancellationToken) is not { } existing)
        {
            if (uid is not null)
            {
                // The step was decided on an object that the watch still shows.
                await _watches.SeeGoneAsync(kind.Copy, key, uid, cancellationToken, byForce: true);
            }

            return;
        }

        var options = new V1DeleteOptions
        {
            PropagationPolicy = PropagationOf<T>(leaveDependents),
            Preconditions = new V1Preconditions { Uid = uid ?? existing.Metadata.Uid },
            GracePeriodSeconds = byForce ? 0 : null,
        };
        await EndAsync($"delete {kind.Kind}/{key}", () => kind.DeleteAsync(key, options, cancellationToken));
        await _watches.SeeGoneAsync(kind.Copy, key, options.Preconditions.Uid, cancellationToken, byForce);
    }

    private static string PropagationOf<T>(bool leaveDependents)
    {
        if (leaveDependents)
        {
            return "Orphan";
        }

        // A set is deleted after its pods, so that nothing of it writes any more once it is gone.
        var hasPods = typeof(T) == typeof(V1StatefulSet) || typeof(T) == typeof(V1DaemonSet);
        return hasPods ? "Foreground" : "Background";
    }

    /// <summary>
    /// Requests a larger size for a volume claim. The claim's labels come from its template and may lack ours, so its uid identifies it.
    /// Does nothing if it was replaced or deleted.
    /// </summary>
    /// <exception cref="KubernetesCallException">
    /// The API server refuses it: the storage class does not allow expansion, or a quota forbids it (<see cref="RefusedWrite"/>).
    /// </exception>
    public Task GrowClaimAsync(ObjectKey key, string uid, Quantity size, CancellationToken cancellationToken) =>
        PatchNewestAsync(
            $"{RefusedWrite.EnlargeClaim}{key}",
            Kinds.Claims,
            key,
            async () => await FindAsync(Kinds.Claims, key, cancellationToken) is { } claim && claim.Metadata.Uid == uid ? claim : null,
            new { spec = new { resources = new { requests = new { storage = size.ToString() } } } },
            V1Patch.PatchType.MergePatch,
            cancellationToken
        );

    /// <summary>Evicts a pod of ours if its disruption budget allows it. Does nothing if it does not exist.</summary>
    /// <exception cref="KubernetesCallException">429: the budget does not allow it now.</exception>
    public async Task EvictAsync(ObjectKey key, OwnerId owner, string uid, CancellationToken cancellationToken)
    {
        if (await FindOursAsync(Kinds.Pods, key, owner.Label, cancellationToken) is null)
        {
            return;
        }

        var eviction = new V1Eviction
        {
            Metadata = new V1ObjectMeta { Name = key.Name, NamespaceProperty = key.Namespace },
            DeleteOptions = new V1DeleteOptions { Preconditions = new V1Preconditions { Uid = uid } },
        };
        await EndAsync(
            $"evict Pod/{key}",
            () => client.CoreV1.CreateNamespacedPodEvictionAsync(eviction, key.Name, key.Namespace, cancellationToken: cancellationToken)
        );
        await _watches.SeeGoneAsync(Kinds.Pods.Copy, key, uid, cancellationToken);
    }

    /// <summary>Waits until the watch shows a ConfigMap that other code has written.</summary>
    public Task AwaitAsync(V1ConfigMap written, CancellationToken cancellationToken) =>
        _watches.SeeAsync(Kinds.ConfigMaps.Copy, ObjectKey.From(written), written, cancellationToken);

    private static async Task<T?> FindOursAsync<T>(
        WritableKind<T> kind,
        ObjectKey key,
        string? ownerLabel,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var existing = await FindAsync(kind, key, cancellationToken);
        return existing is null || Ownership.IsOurs(existing.Metadata, ownerLabel)
            ? existing
            : throw new ForeignObjectException(kind.Kind, key);
    }

    /// <summary>Reads an object from the API server instead of the watch's copy. Returns null if there is none.</summary>
    public static Task<T?> FindAsync<T>(WritableKind<T> kind, ObjectKey key, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        CallAsync(
            $"read {kind.Kind}/{key}",
            async () =>
            {
                try
                {
                    return await kind.ReadAsync(key, cancellationToken);
                }
                catch (HttpOperationException e) when (e.Response.StatusCode == HttpStatusCode.NotFound)
                {
                    return null;
                }
            }
        );

    /// <summary>
    /// Reads and writes an object, and repeats both on a conflict. Nodes and controllers write an object's status at any time; giving up
    /// would leave a half-done change that looks like drift.
    /// </summary>
    private static async Task<T> OverNewestAsync<T>(Func<Task<T>> readAndWrite)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await readAndWrite();
            }
            catch (KubernetesCallException conflict) when (conflict.StatusCode == HttpStatusCode.Conflict && attempt < MaxAttempts)
            {
                // The next attempt reads the newer version, and whose it is.
            }
        }
    }

    /// <summary>Patches an object and waits until the watch shows it. Does nothing if the object does not exist.</summary>
    private async Task PatchNewestAsync<T>(
        string what,
        WritableKind<T> kind,
        ObjectKey key,
        Func<Task<T?>> find,
        object patch,
        V1Patch.PatchType type,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var patched = await OverNewestAsync(async () =>
            await find() is { } existing
                ? await ChangeAsync(what, () => kind.PatchAsync(key, new V1Patch(OnlyOver(existing, patch), type), null, cancellationToken))
                : null
        );
        if (patched is not null)
        {
            await _watches.SeeAsync(kind.Copy, key, patched, cancellationToken);
        }
    }

    /// <summary>Adds the version that was read to a patch, so that a newer version gives a conflict.</summary>
    private static string OnlyOver<T>(T existing, object patch)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var node = JsonNode.Parse(KubernetesJson.Serialize(patch))!;
        var metadata = node["metadata"] as JsonObject ?? [];
        metadata["resourceVersion"] = existing.Metadata.ResourceVersion;
        node["metadata"] = metadata;
        return node.ToJsonString();
    }

    /// <summary>
    /// Sends a change. Leadership is checked right before, since the process may have been suspended after it has read the object.
    /// </summary>
    private Task<T> ChangeAsync<T>(string what, Func<Task<T>> call)
    {
        leadership.EnsureLeader();
        return CallAsync(what, call);
    }

    /// <summary>Sends a change that removes an object. An object that is gone already is no error.</summary>
    private async Task EndAsync(string what, Func<Task> call) =>
        await ChangeAsync<object?>(
            what,
            async () =>
            {
                try
                {
                    await call();
                }
                catch (HttpOperationException e) when (e.Response.StatusCode == HttpStatusCode.NotFound)
                {
                    // The object is gone, as desired.
                }

                return null;
            }
        );

    private static async Task<T> CallAsync<T>(string what, Func<Task<T>> call)
    {
        try
        {
            return await call();
        }
        catch (HttpOperationException e)
        {
            throw new KubernetesCallException(what, e);
        }
    }
}
