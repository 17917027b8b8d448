using System.Collections.Concurrent;
using System.Net;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s.Autorest;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Monitoring.Upstream;

/// <summary>
/// Patches <see cref="PruneProtection"/> into the objects that did not get it on creation. These are the objects of an earlier release, and
/// all PVCs, whose templates are immutable. The patches run outside the reconcile loop, so they also reach a blocked cluster, and a
/// rejected patch does not delay a repair. Pods are left to <see cref="OwnedObjects.ProtectPodFromPruningAsync"/>.
/// </summary>
/// <param name="application">The value of the <c>app.kubernetes.io/name</c> label on the clusters' objects.</param>
public sealed partial class ArgoAnnotator(DomainServices services, KubernetesView view, string application)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(1);

    private readonly WritableKinds _kinds = new(services.Kubernetes, view);
    private readonly ILogger _logger = services.Loggers.CreateLogger<ArgoAnnotator>();
    private readonly ConcurrentDictionary<ClusterKey, (string? Account, ImmutableArray<string> ClaimUids)> _pendingRequestsByCluster = [];
    private readonly ChangeSignal _changes = new();

    /// <summary>The timestamp of the last failed patch, for each object UID.</summary>
    private readonly Dictionary<string, long> _failureTimesByUid = [];

    /// <summary>Queues a check of a cluster's objects. The patches impersonate the caller's account. This method is thread-safe.</summary>
    /// <param name="claimUids">The PVCs of the cluster's replicas. A PVC does not have the operator's labels.</param>
    public void EnqueueCluster(ClusterKey cluster, ImmutableArray<string> claimUids)
    {
        _pendingRequestsByCluster[cluster] = (Impersonation.Account, claimUids);
        _changes.Notify();
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var changeCount = _changes.Count;
            foreach (var cluster in _pendingRequestsByCluster.Keys)
            {
                if (_pendingRequestsByCluster.TryRemove(cluster, out var request))
                {
                    await Impersonation.RunAsync(request.Account, () => AnnotateAsync(cluster, request.ClaimUids, cancellationToken));
                }
            }

            await _changes.WaitAsync(changeCount, cancellationToken);
        }
    }

    /// <summary>Annotates the objects of one cluster. The objects that hold data come first.</summary>
    public async Task AnnotateAsync(ClusterKey cluster, ImmutableArray<string> claimUids, CancellationToken cancellationToken)
    {
        bool BelongsToCluster(V1ObjectMeta metadata) =>
            metadata.Labels is { } labels
            && labels.Contains(new(ObjectLabels.Cluster, cluster.Name))
            && labels.Contains(new(ObjectLabels.Application, application))
            && Ownership.IsOwned(metadata, services.Owner);

        RemoveExpiredFailures();
        await AnnotateKindAsync(cluster, _kinds.Claims, claim => claimUids.Contains(claim.Uid), cancellationToken);
        await AnnotateKindAsync(cluster, _kinds.StatefulSets, BelongsToCluster, cancellationToken);
        await AnnotateKindAsync(cluster, _kinds.Secrets, BelongsToCluster, cancellationToken);
        await AnnotateKindAsync(cluster, _kinds.ConfigMaps, BelongsToCluster, cancellationToken);
        await AnnotateKindAsync(cluster, _kinds.DisruptionBudgets, BelongsToCluster, cancellationToken);
        if (view.DaemonSets is not null)
        {
            await AnnotateKindAsync(cluster, _kinds.DaemonSets, BelongsToCluster, cancellationToken);
        }
    }

    private void RemoveExpiredFailures()
    {
        foreach (var (uid, failedAt) in _failureTimesByUid.ToList())
        {
            if (services.Time.GetElapsedTime(failedAt) >= RetryDelay)
            {
                _failureTimesByUid.Remove(uid);
            }
        }
    }

    private async Task AnnotateKindAsync<T>(
        ClusterKey cluster,
        WritableKind<T> kind,
        Predicate<V1ObjectMeta> isSelected,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        foreach (var (_, resource) in kind.Cache.Objects.ListByPrefix(cluster.Namespace, ""))
        {
            if (isSelected(resource.Metadata) && NeedsPatch(resource) && MayWrite(cluster))
            {
                await AddMissingAnnotationsAsync(cluster, kind, resource, cancellationToken);
            }
        }
    }

    private bool NeedsPatch(IMetadata<V1ObjectMeta> resource) =>
        resource.Metadata.DeletionTimestamp is null
        && PruneProtection.BuildAnnotationUpdates(resource.Metadata.Annotations).Count > 0
        && !_failureTimesByUid.ContainsKey(resource.Metadata.Uid);

    private bool MayWrite(ClusterKey cluster) =>
        services.Leadership.IsLeader && services.ChangeControl.ReserveSlotOrDeny(new(cluster, Disruptive: false, Urgent: false)) is null;

    private async Task AddMissingAnnotationsAsync<T>(
        ClusterKey cluster,
        WritableKind<T> kind,
        T resource,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        bool IsTimeout(Exception exception) => exception is OperationCanceledException && !cancellationToken.IsCancellationRequested;

        // The resource version ensures that the patch changes only the object whose owner was checked.
        var annotations = PruneProtection.BuildAnnotationUpdates(resource.Metadata.Annotations);
        var metadata = new { resourceVersion = resource.Metadata.ResourceVersion, annotations };
        try
        {
            var patch = new V1Patch(new { metadata }, V1Patch.PatchType.MergePatch);
            await kind.PatchAsync(ObjectKey.From(resource), patch, force: null, cancellationToken);
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
        {
            // The object has changed. The change triggers a reconcile pass, which queues the cluster again.
        }
        catch (Exception exception)
            when (exception is HttpOperationException or HttpRequestException or IOException || IsTimeout(exception))
        {
            _failureTimesByUid[resource.Metadata.Uid] = services.Time.GetTimestamp();
            var reason = (exception as HttpOperationException)?.Response.Content ?? exception.Message;
            LogNotAnnotated(cluster, kind.Kind, resource.Metadata.Name, reason, RetryDelay);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Cluster}: cannot annotate {Kind}/{Name} to protect it from pruning by Argo CD: {Reason}. Retrying in {Pause}"
    )]
    private partial void LogNotAnnotated(ClusterKey cluster, string kind, string name, string reason, TimeSpan pause);
}
