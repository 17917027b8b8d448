using GitOpsOperator.Domains.Etcd.Spec.Pods;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Engine.Loop;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Domains.Etcd.Steps.Execution;

/// <summary>
/// Adds the <see cref="PruneProtection"/> annotations to existing objects. These are the objects of earlier operator releases, and the PVCs
/// that StatefulSets create from their immutable templates. This is not a planner step, because the objects of suspended clusters, of
/// clusters without a manifest and of deleted clusters need the protection too. Pods are left to
/// <see cref="OwnedObjects.ProtectPodFromPruningAsync"/>.
/// </summary>
internal sealed partial class PruneProtector(
    OwnedObjects objects,
    KubernetesView view,
    OwnerId owner,
    IChangeControl changeControl,
    TimeProvider time,
    ILogger logger
)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    /// <summary>The minimum time between two patches of one object, in case a policy rejects or undoes the patch.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(5);

    /// <summary>The last snapshot of each cache in which all objects were protected. An unchanged cache is not searched again.</summary>
    private readonly Dictionary<string, object> _fullyProtectedCacheByKind = [];

    /// <summary>The time of each recent patch, keyed by the object's UID.</summary>
    private readonly Dictionary<string, long> _patchTimesByUid = [];

    public async Task RunAsync(ILeadership leadership, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Period, time, cancellationToken);
            if (leadership.IsLeader)
            {
                await ProtectAllAsync(cancellationToken);
            }
        }
    }

    /// <summary>Patches every object that lacks the annotations, starting with the objects that cannot be recreated.</summary>
    public async Task ProtectAllAsync(CancellationToken cancellationToken)
    {
        var retryableUids = _patchTimesByUid.Keys.Where(uid => time.GetElapsedTime(_patchTimesByUid[uid]) >= RetryDelay).ToList();
        foreach (var uid in retryableUids)
        {
            _patchTimesByUid.Remove(uid);
        }

        var kinds = objects.Kinds;
        await ProtectObjectsOfKindAsync(kinds.Claims, cancellationToken);
        if (view.Secrets is not null)
        {
            await ProtectObjectsOfKindAsync(kinds.Secrets, cancellationToken);
        }

        await ProtectObjectsOfKindAsync(kinds.StatefulSets, cancellationToken);
        await ProtectObjectsOfKindAsync(kinds.ConfigMaps, cancellationToken);
        await ProtectObjectsOfKindAsync(kinds.Services, cancellationToken);
        await ProtectObjectsOfKindAsync(kinds.DisruptionBudgets, cancellationToken);
        if (view.NetworkPolicies is not null)
        {
            await ProtectObjectsOfKindAsync(kinds.NetworkPolicies, cancellationToken);
        }
    }

    private async Task ProtectObjectsOfKindAsync<T>(WritableKind<T> kind, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var cachedObjects = kind.Cache.Objects;
        if (ReferenceEquals(_fullyProtectedCacheByKind.GetValueOrDefault(kind.Kind), cachedObjects))
        {
            return;
        }

        var unprotectedResources = cachedObjects.Values.Where(resource => IsUnprotected(resource)).ToList();
        if (unprotectedResources.Count == 0)
        {
            _fullyProtectedCacheByKind[kind.Kind] = cachedObjects;
        }

        foreach (var resource in unprotectedResources)
        {
            var clusterName = resource.GetLabel(ObjectLabels.Cluster) ?? resource.GetLabel(ObjectLabels.Instance) ?? "";
            var request = new StepRequest(new("etcd", resource.Metadata.NamespaceProperty, clusterName), Disruptive: false, Urgent: false);
            var isPermitted = changeControl.ReserveSlotOrDeny(request) is null;
            if (isPermitted && !WasPatchedRecently(resource))
            {
                _patchTimesByUid[resource.Metadata.Uid] = time.GetTimestamp();
                await AddMissingAnnotationsAsync(kind, resource, cancellationToken);
            }
        }
    }

    private bool WasPatchedRecently(IKubernetesObject<V1ObjectMeta> resource) => _patchTimesByUid.ContainsKey(resource.Metadata.Uid);

    /// <summary>
    /// The record ConfigMap is never exposed, because it has no label by which Argo CD could track it. It must not be patched either,
    /// because a change from outside the reconcile loop would look like a second operator.
    /// </summary>
    private bool IsUnprotected(IKubernetesObject<V1ObjectMeta> resource) =>
        resource.Metadata.DeletionTimestamp is null
        && resource.GetLabel(ObjectLabels.Application) is EtcdLabels.Application or EtcdLabels.ToolApplication
        && PruneProtection.BuildAnnotationUpdates(resource.Metadata.Annotations).Count > 0
        && Ownership.IsOwned(resource.Metadata, owner);

    private async Task AddMissingAnnotationsAsync<T>(WritableKind<T> kind, T resource, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var key = ObjectKey.From(resource);
        var annotations = PruneProtection.BuildAnnotationUpdates(resource.Metadata.Annotations);
        try
        {
            await objects.PatchAsync(kind, key, owner, new { metadata = new { annotations } }, cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            // A failed request must neither end this task nor leave the remaining objects unprotected.
            LogNotProtected(kind.Kind, key, error.Message, RetryDelay);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Cannot add the annotations that stop Argo CD from pruning {Kind}/{Key}: {Reason}. Retrying in {Pause}"
    )]
    private partial void LogNotProtected(string kind, ObjectKey key, string reason, TimeSpan pause);
}
