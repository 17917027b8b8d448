using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Loop;
using GitOpsOperator.Reconcile.Writing;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>
/// Adds the <see cref="PruneProtection"/> annotations to existing objects. These are the objects of earlier operator releases, and the PVCs
/// that StatefulSets create from their immutable templates. This is not a planner step, because the objects of suspended clusters, of
/// clusters without a manifest and of deleted clusters need the protection too. Pods are left to
/// <see cref="OwnedObjects.ProtectPodAsync"/>.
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
    private readonly Dictionary<string, object> _protectedSnapshots = [];

    /// <summary>The time of each recent patch, keyed by the object's UID.</summary>
    private readonly Dictionary<string, long> _patchTimes = [];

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
        foreach (var uid in _patchTimes.Where(entry => time.GetElapsedTime(entry.Value) >= RetryDelay).Select(entry => entry.Key).ToList())
        {
            _patchTimes.Remove(uid);
        }

        var kinds = objects.Kinds;
        await ProtectAsync(kinds.Claims, cancellationToken);
        if (view.Secrets is not null)
        {
            await ProtectAsync(kinds.Secrets, cancellationToken);
        }

        await ProtectAsync(kinds.StatefulSets, cancellationToken);
        await ProtectAsync(kinds.ConfigMaps, cancellationToken);
        await ProtectAsync(kinds.Services, cancellationToken);
        await ProtectAsync(kinds.DisruptionBudgets, cancellationToken);
        if (view.NetworkPolicies is not null)
        {
            await ProtectAsync(kinds.NetworkPolicies, cancellationToken);
        }
    }

    private async Task ProtectAsync<T>(WritableKind<T> kind, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var snapshot = kind.Cache.Objects;
        if (ReferenceEquals(_protectedSnapshots.GetValueOrDefault(kind.Kind), snapshot))
        {
            return;
        }

        var unprotectedItems = snapshot.Values.Where(item => IsUnprotected(item)).ToList();
        if (unprotectedItems.Count == 0)
        {
            _protectedSnapshots[kind.Kind] = snapshot;
        }

        foreach (var item in unprotectedItems)
        {
            var cluster = item.GetLabel(ObjectLabels.Cluster) ?? item.GetLabel(ObjectLabels.Instance) ?? "";
            var request = new StepRequest(new("etcd", item.Metadata.NamespaceProperty, cluster), Disruptive: false, Urgent: false);
            var isPermitted = changeControl.FindDenial(request) is null;
            if (isPermitted && !_patchTimes.ContainsKey(item.Metadata.Uid))
            {
                _patchTimes[item.Metadata.Uid] = time.GetTimestamp();
                await PatchAsync(kind, item, cancellationToken);
            }
        }
    }

    /// <summary>
    /// The record ConfigMap is never exposed, because it has no label by which Argo CD could track it. It must not be patched either,
    /// because a change from outside the reconcile loop would look like a second operator.
    /// </summary>
    private bool IsUnprotected(IKubernetesObject<V1ObjectMeta> item) =>
        item.Metadata.DeletionTimestamp is null
        && item.GetLabel(ObjectLabels.Application) is EtcdLabels.Application or EtcdLabels.ToolApplication
        && PruneProtection.FindMissing(item.Metadata.Annotations).Count > 0
        && Ownership.IsOwned(item.Metadata, owner);

    private async Task PatchAsync<T>(WritableKind<T> kind, T item, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var key = ObjectKey.From(item);
        var annotations = PruneProtection.FindMissing(item.Metadata.Annotations);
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
