using System.Collections.Concurrent;
using System.Net;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Writing;
using k8s;
using k8s.Autorest;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Monitoring.Argo;

/// <summary>
/// Patches <see cref="PruneProtection"/> into the objects that did not get it on creation. These are the objects of an earlier release, and
/// all PVCs, whose templates are immutable. The patches run outside the reconcile loop, so they also reach a blocked cluster, and a
/// rejected patch does not delay a repair. Pods are left to <see cref="OwnedObjects.ProtectPodAsync"/>.
/// </summary>
/// <param name="application">The value of the <c>app.kubernetes.io/name</c> label on the clusters' objects.</param>
public sealed partial class ArgoAnnotator(DomainServices services, KubernetesView view, string application)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(1);

    private readonly WritableKinds _kinds = new(services.Kubernetes, view);
    private readonly ILogger _logger = services.Loggers.CreateLogger<ArgoAnnotator>();
    private readonly ConcurrentDictionary<ClusterKey, (string? Account, ImmutableArray<string> ClaimUids)> _pending = [];
    private readonly ChangeSignal _changes = new();

    /// <summary>The timestamp of the last failed patch, for each object UID.</summary>
    private readonly Dictionary<string, long> _failureTimes = [];

    /// <summary>Queues a check of a cluster's objects. The patches impersonate the caller's account. This method is thread-safe.</summary>
    /// <param name="claimUids">The PVCs of the cluster's replicas. A PVC does not have the operator's labels.</param>
    public void EnqueueCluster(ClusterKey cluster, ImmutableArray<string> claimUids)
    {
        _pending[cluster] = (Impersonation.Account, claimUids);
        _changes.Notify();
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var changeCount = _changes.Count;
            foreach (var cluster in _pending.Keys)
            {
                if (_pending.TryRemove(cluster, out var check))
                {
                    await Impersonation.RunAsync(check.Account, () => AnnotateAsync(cluster, check.ClaimUids, cancellationToken));
                }
            }

            await _changes.WaitAsync(changeCount, cancellationToken);
        }
    }

    /// <summary>Annotates the objects of one cluster. The objects that hold data come first.</summary>
    public async Task AnnotateAsync(ClusterKey cluster, ImmutableArray<string> claimUids, CancellationToken cancellationToken)
    {
        foreach (var (uid, _) in _failureTimes.Where(failure => services.Time.GetElapsedTime(failure.Value) >= RetryDelay).ToList())
        {
            _failureTimes.Remove(uid);
        }

        await PatchAllAsync(_kinds.Claims, claim => claimUids.Contains(claim.Uid));
        await PatchAllAsync(_kinds.StatefulSets, BelongsToCluster);
        await PatchAllAsync(_kinds.Secrets, BelongsToCluster);
        await PatchAllAsync(_kinds.ConfigMaps, BelongsToCluster);
        await PatchAllAsync(_kinds.DisruptionBudgets, BelongsToCluster);
        if (view.DaemonSets is not null)
        {
            await PatchAllAsync(_kinds.DaemonSets, BelongsToCluster);
        }

        bool BelongsToCluster(V1ObjectMeta metadata) =>
            metadata.Labels is { } labels
            && labels.Contains(new(ObjectLabels.Cluster, cluster.Name))
            && labels.Contains(new(ObjectLabels.Application, application))
            && Ownership.IsOwned(metadata, services.Owner);

        async Task PatchAllAsync<T>(WritableKind<T> kind, Predicate<V1ObjectMeta> isSelected)
            where T : class, IKubernetesObject<V1ObjectMeta>
        {
            foreach (var (_, item) in kind.Cache.Objects.ListByPrefix(cluster.Namespace, ""))
            {
                if (isSelected(item.Metadata) && NeedsPatch(item) && MayWrite(cluster))
                {
                    await PatchAsync(cluster, kind, item, cancellationToken);
                }
            }
        }
    }

    private bool NeedsPatch(IMetadata<V1ObjectMeta> item) =>
        item.Metadata.DeletionTimestamp is null
        && PruneProtection.FindMissing(item.Metadata.Annotations).Count > 0
        && !_failureTimes.ContainsKey(item.Metadata.Uid);

    private bool MayWrite(ClusterKey cluster) =>
        services.Leadership.IsLeader && services.ChangeControl.FindDenial(new(cluster, Disruptive: false, Urgent: false)) is null;

    private async Task PatchAsync<T>(ClusterKey cluster, WritableKind<T> kind, T item, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        // The resource version ensures that the patch changes only the object whose owner was checked.
        var annotations = PruneProtection.FindMissing(item.Metadata.Annotations);
        var metadata = new { resourceVersion = item.Metadata.ResourceVersion, annotations };
        try
        {
            var patch = new V1Patch(new { metadata }, V1Patch.PatchType.MergePatch);
            await kind.PatchAsync(ObjectKey.From(item), patch, force: null, cancellationToken);
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
        {
            // The object has changed. The change triggers a reconcile pass, which queues the cluster again.
        }
        catch (Exception exception)
            when (exception is HttpOperationException or HttpRequestException or IOException || IsTimeout(exception))
        {
            _failureTimes[item.Metadata.Uid] = services.Time.GetTimestamp();
            var reason = (exception as HttpOperationException)?.Response.Content ?? exception.Message;
            LogNotAnnotated(cluster, kind.Kind, item.Metadata.Name, reason, RetryDelay);
        }

        bool IsTimeout(Exception exception) => exception is OperationCanceledException && !cancellationToken.IsCancellationRequested;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Cluster}: cannot annotate {Kind}/{Name} to protect it from pruning by Argo CD: {Reason}. Retrying in {Pause}"
    )]
    private partial void LogNotAnnotated(ClusterKey cluster, string kind, string name, string reason, TimeSpan pause);
}
