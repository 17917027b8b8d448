using System.Net;
using System.Security.Cryptography;
using System.Text;
using GitOpsOperator.Sandbox.Watches;
using k8s;
using k8s.Autorest;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Sandbox.Controllers.StatefulSets;

/// <summary>
/// Manages the pods and PVCs of StatefulSets through the API. With a real API server, kube-controller-manager replaces this controller.
/// </summary>
internal sealed class StatefulSetController
{
    private readonly IKubernetes _client;
    private readonly ClusterView _view;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly ControllerLoop<V1StatefulSet> _loop;
    private readonly HashSet<string> _reportedForeign = [];

    public StatefulSetController(IKubernetes client, ClusterView view, TimeProvider time, ILogger logger)
    {
        _client = client;
        _view = view;
        _time = time;
        _logger = logger;
        _loop = new ControllerLoop<V1StatefulSet>(view, view.StatefulSets, time, logger).WokenBy(view.Pods).WokenBy(view.StatefulSets);
    }

    public Task RunAsync(CancellationToken cancellationToken) => _loop.RunAsync(ReconcileAsync, cancellationToken);

    private async Task ReconcileAsync(V1StatefulSet set, CancellationToken cancellationToken)
    {
        // Do not create pods for a StatefulSet that is being deleted. The garbage collector removes its pods.
        if (set.Metadata.DeletionTimestamp is not null)
        {
            return;
        }

        var revision = TemplateRevision.Of(set);
        var pods = _view.Pods.All.Where(pod => pod.Metadata.NamespaceProperty == set.Metadata.NamespaceProperty).ToList();
        if (pods.Where(pod => MayBeAdopted(set, pod)).ToList() is { Count: > 0 } orphans)
        {
            foreach (var orphan in orphans)
            {
                await ControllerPods.AdoptAsync(
                    _client,
                    orphan,
                    ControllerPods.Reference("StatefulSet", set.Metadata),
                    () =>
                        _client.AppsV1.ReadNamespacedStatefulSetAsync(
                            set.Metadata.Name,
                            set.Metadata.NamespaceProperty,
                            cancellationToken: cancellationToken
                        ),
                    cancellationToken
                );
            }

            // Continue when the watch delivers the adopted pods with their new owner.
            return;
        }

        var actions = StatefulSetPlan.Next(set, pods, revision);
        foreach (var foreign in actions.Foreign.Where(name => _reportedForeign.Add($"{set.Metadata.NamespaceProperty}/{name}")))
        {
            _logger.LogWarning(
                "StatefulSet {Namespace}/{Name} cannot create pod {Pod}: a pod of that name exists and belongs to another "
                    + "owner. Delete the existing pod",
                set.Metadata.NamespaceProperty,
                set.Metadata.Name,
                foreign
            );
        }

        foreach (var pod in actions.Delete)
        {
            await ControllerPods.DeleteAsync(_client, pod, cancellationToken);
        }

        foreach (var ordinal in actions.Create)
        {
            await CreateAsync(set, ordinal, revision, cancellationToken);
        }

        await WriteStatusAsync(
            set,
            [.. pods.Where(pod => ControllerPods.IsOwnedBy(pod.Metadata, set.Metadata))],
            revision,
            cancellationToken
        );
    }

    /// <summary>Checks whether a pod can be adopted. Its name must also match the StatefulSet's naming pattern.</summary>
    private static bool MayBeAdopted(V1StatefulSet set, V1Pod pod) =>
        SetPod.Ordinal(set, pod.Metadata.Name) is not null && ControllerPods.MayBeAdopted(set.Spec.Selector, pod);

    private async Task CreateAsync(V1StatefulSet set, int ordinal, string revision, CancellationToken cancellationToken)
    {
        var @namespace = set.Metadata.NamespaceProperty;
        foreach (var template in set.Spec.VolumeClaimTemplates ?? [])
        {
            if (_view.Claims.Get(@namespace, SetPod.ClaimName(set, template, ordinal)) is null)
            {
                await CreateIfMissingAsync(() =>
                    _client.CoreV1.CreateNamespacedPersistentVolumeClaimAsync(
                        SetPod.RenderClaim(set, template, ordinal),
                        @namespace,
                        cancellationToken: cancellationToken
                    )
                );
            }
        }

        var pod = SetPod.Render(set, ordinal, revision);
        try
        {
            await CreateIfMissingAsync(() =>
                _client.CoreV1.CreateNamespacedPodAsync(pod, @namespace, cancellationToken: cancellationToken)
            );
        }
        catch (HttpOperationException e) when (e.Response.StatusCode == HttpStatusCode.Forbidden)
        {
            await ReportRefusalAsync(set, pod, e, cancellationToken);
            throw;
        }
    }

    /// <summary>
    /// Reports a rejected pod in an Event, as Kubernetes does, because the StatefulSet's status has no field for the error. Identical
    /// errors share one Event.
    /// </summary>
    private Task ReportRefusalAsync(V1StatefulSet set, V1Pod pod, HttpOperationException refusal, CancellationToken cancellationToken)
    {
        var reason = KubernetesJson.Deserialize<V1Status>(refusal.Response.Content).Message;
        var message = $"create Pod {pod.Metadata.Name} in StatefulSet {set.Metadata.Name} failed error: {reason}";
        var now = _time.GetUtcNow().UtcDateTime;
        var digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(set.Metadata.Uid + message)))[..16];
        var failureEvent = new Corev1Event
        {
            Metadata = new() { Name = $"{set.Metadata.Name}.{digest}", NamespaceProperty = set.Metadata.NamespaceProperty },
            InvolvedObject = new()
            {
                ApiVersion = "apps/v1",
                Kind = "StatefulSet",
                NamespaceProperty = set.Metadata.NamespaceProperty,
                Name = set.Metadata.Name,
                Uid = set.Metadata.Uid,
            },
            Type = "Warning",
            Reason = "FailedCreate",
            Message = message,
            Source = new() { Component = "statefulset-controller" },
            FirstTimestamp = now,
            LastTimestamp = now,
            Count = 1,
        };
        return CreateIfMissingAsync(() =>
            _client.CoreV1.CreateNamespacedEventAsync(failureEvent, set.Metadata.NamespaceProperty, cancellationToken: cancellationToken)
        );
    }

    private async Task WriteStatusAsync(V1StatefulSet set, List<V1Pod> pods, string revision, CancellationToken cancellationToken)
    {
        var live = pods.Where(pod => pod.Metadata.DeletionTimestamp is null).ToList();
        var updated = live.Count(pod => StatefulSetPlan.IsOf(pod, revision));
        var current = set.Status?.CurrentRevision ?? revision;

        // Kubernetes advances the current revision only when a rolling update completes. With OnDelete, the first revision remains current.
        if (set.Spec.UpdateStrategy?.Type != "OnDelete" && updated == live.Count)
        {
            current = revision;
        }

        var ready = live.Count(StatefulSetPlan.IsReady);
        var status = new V1StatefulSetStatus
        {
            ObservedGeneration = set.Metadata.Generation,
            Replicas = live.Count,
            ReadyReplicas = ready,
            AvailableReplicas = ready,
            UpdatedReplicas = updated,
            CurrentReplicas = live.Count(pod => StatefulSetPlan.IsOf(pod, current)),
            CurrentRevision = current,
            UpdateRevision = revision,
            CollisionCount = 0,
        };
        if (KubernetesJson.Serialize(status) == KubernetesJson.Serialize(set.Status))
        {
            return;
        }

        try
        {
            await _client.AppsV1.PatchNamespacedStatefulSetStatusAsync(
                new V1Patch(new { status }, V1Patch.PatchType.MergePatch),
                set.Metadata.Name,
                set.Metadata.NamespaceProperty,
                cancellationToken: cancellationToken
            );
        }
        catch (HttpOperationException e) when (e.Response.StatusCode is HttpStatusCode.NotFound)
        {
            // The StatefulSet has been deleted.
        }
    }

    // The cache can lag behind the controller's last write. Names are deterministic, so a conflict means that the object already exists.
    private static async Task CreateIfMissingAsync<T>(Func<Task<T>> create)
    {
        try
        {
            await create();
        }
        catch (HttpOperationException e) when (e.Response.StatusCode == HttpStatusCode.Conflict) { }
    }
}
