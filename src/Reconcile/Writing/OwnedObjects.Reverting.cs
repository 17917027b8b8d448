using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Writing;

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
        var isContentChanged = differences.Any(fact => fact.Path == ContentPath);
        return rendered switch
        {
            V1Service service => RevertObjectAsync(Kinds.Services, service),
            V1PodDisruptionBudget budget => RevertObjectAsync(Kinds.DisruptionBudgets, budget),
            V1NetworkPolicy policy => RevertObjectAsync(Kinds.NetworkPolicies, policy),
            V1ConfigMap configMap => RevertObjectAsync(Kinds.ConfigMaps, configMap),
            V1Secret secret => RevertObjectAsync(Kinds.Secrets, secret),
            V1StatefulSet statefulSet => RevertObjectAsync(Kinds.StatefulSets, statefulSet),
            V1DaemonSet daemonSet => RevertObjectAsync(Kinds.DaemonSets, daemonSet),

            // Pods are created by their StatefulSet or DaemonSet controller, so revert only their labels.
            V1Pod pod => RevertFieldsAsync(Kinds.Pods, pod, new { metadata = new { labels = pod.Metadata.Labels } }, paths: null),
            _ => throw new NotSupportedException($"Cannot revert objects of kind {rendered.Kind}"),
        };

        async Task RevertFieldsAsync<T>(WritableKind<T> kind, T desired, object patch, IReadOnlySet<string>? paths)
            where T : class, IKubernetesObject<V1ObjectMeta>
        {
            var key = ObjectKey.From(desired);
            if (await PatchOwnedAsync(kind, key, owner.Label, patch, V1Patch.PatchType.MergePatch, cancellationToken) is { } stored)
            {
                await RecordAdmissionAsync(kind, desired, stored, paths, cancellationToken);
            }
        }

        async Task RevertObjectAsync<T>(WritableKind<T> kind, T desired)
            where T : class, IKubernetesObject<V1ObjectMeta>
        {
            var key = ObjectKey.From(desired);
            if (await FindOwnedAsync(kind, key, owner.Label, cancellationToken) is { } live)
            {
                var patchPaths = differences
                    .Where(fact => fact is { Reverts: true, RevertsByPatch: true })
                    .Select(fact => fact.Path)
                    .ToHashSet();
                if (patchPaths.Count > 0)
                {
                    await RevertFieldsAsync(kind, desired, RevertPatch.Create(desired, live, patchPaths), patchPaths);
                    return;
                }

                desired = differences.Any(fact => fact.IsOlderRendering) ? LastApplied.Revert(desired, live) : desired;
                if (ApplyPreparation.BuildPatch(desired, live) is { } patch)
                {
                    await SendWriteAsync(
                        $"patch {kind.Kind}/{key}",
                        () => kind.PatchAsync(key, new V1Patch(patch.ToJsonString(), V1Patch.PatchType.JsonPatch), null, cancellationToken)
                    );
                }
            }

            if (isContentChanged)
            {
                await RemoveAddedKeysAsync(kind, desired, owner, cancellationToken);
            }

            await ApplyAsync(kind, desired, cancellationToken);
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
        var addedKeys = ListDataKeys(live).Except(ListDataKeys(rendered)).ToDictionary(name => name, _ => (string?)null);
        if (addedKeys.Count > 0)
        {
            await PatchAsync(kind, key, owner, new { data = addedKeys }, cancellationToken);
        }
    }

    private static IEnumerable<string> ListDataKeys<T>(T? item) =>
        item switch
        {
            V1ConfigMap { Data: { } data } => data.Keys,
            V1Secret { Data: { } data } => data.Keys,
            _ => [],
        };
}
