using System.Net;
using GitOpsOperator.Sandbox.Controllers.StatefulSets;
using GitOpsOperator.Sandbox.Watches;
using k8s;
using k8s.Autorest;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Sandbox.Controllers.DaemonSets;

/// <summary>
/// Manages the pods of DaemonSets through the API. With a real API server, kube-controller-manager replaces this controller.
/// </summary>
internal sealed class DaemonSetController
{
    /// <summary>
    /// If a new pod does not appear in the cache within this time, the controller assumes that it has already been deleted.
    /// </summary>
    private static readonly TimeSpan CacheLag = TimeSpan.FromSeconds(5);

    private readonly IKubernetes _client;
    private readonly ClusterView _view;
    private readonly TimeProvider _time;
    private readonly ControllerLoop<V1DaemonSet> _loop;

    /// <summary>
    /// The last pod created for each DaemonSet and node, with its creation time. The API server generates pod names, so it cannot reject a
    /// duplicate that the controller creates while its cache is stale.
    /// </summary>
    private readonly Dictionary<(string Set, string Node), (string Pod, long At)> _expected = [];

    public DaemonSetController(IKubernetes client, ClusterView view, TimeProvider time, ILogger logger)
    {
        _client = client;
        _view = view;
        _time = time;
        _loop = new ControllerLoop<V1DaemonSet>(view, view.DaemonSets, time, logger)
            .WokenBy(view.Pods)
            .WokenBy(view.Nodes)
            .WokenBy(view.DaemonSets);
    }

    public Task RunAsync(CancellationToken cancellationToken) => _loop.RunAsync(ReconcileAsync, cancellationToken);

    private async Task ReconcileAsync(V1DaemonSet set, CancellationToken cancellationToken)
    {
        // Do not create pods for a DaemonSet that is being deleted. The garbage collector removes its pods.
        if (set.Metadata.DeletionTimestamp is not null)
        {
            return;
        }

        var orphans = _view
            .Pods.All.Where(pod =>
                pod.Metadata.NamespaceProperty == set.Metadata.NamespaceProperty && ControllerPods.MayBeAdopted(set.Spec.Selector, pod)
            )
            .ToList();
        if (orphans.Count > 0)
        {
            foreach (var orphan in orphans)
            {
                await ControllerPods.AdoptAsync(
                    _client,
                    orphan,
                    ControllerPods.Reference("DaemonSet", set.Metadata),
                    () =>
                        _client.AppsV1.ReadNamespacedDaemonSetAsync(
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

        var pods = _view.Pods.All.Where(pod => ControllerPods.IsOwnedBy(pod.Metadata, set.Metadata)).ToList();
        var revision = TemplateRevision.Hash(set.Spec.Template);
        var actions = DaemonSetPlan.Next(set, [.. _view.Nodes.All], pods, revision);
        foreach (var pod in actions.Delete)
        {
            await ControllerPods.DeleteAsync(_client, pod, cancellationToken);
        }

        foreach (var node in actions.Create.Where(node => !IsExpected((set.Metadata.Uid, node), pods)))
        {
            var created = await _client.CoreV1.CreateNamespacedPodAsync(
                DaemonSetPlan.Render(set, node, revision),
                set.Metadata.NamespaceProperty,
                cancellationToken: cancellationToken
            );
            _expected[(set.Metadata.Uid, node)] = (created.Metadata.Uid, _time.GetTimestamp());
        }

        await WriteStatusAsync(set, actions.Nodes, pods, revision, cancellationToken);
    }

    private bool IsExpected((string, string) key, List<V1Pod> pods) =>
        _expected.TryGetValue(key, out var created)
        && pods.TrueForAll(pod => pod.Metadata.Uid != created.Pod)
        && _time.GetElapsedTime(created.At) < CacheLag;

    private async Task WriteStatusAsync(
        V1DaemonSet set,
        IReadOnlyList<string> nodes,
        List<V1Pod> pods,
        string revision,
        CancellationToken cancellationToken
    )
    {
        var live = pods.Where(pod => pod.Metadata.DeletionTimestamp is null).ToList();
        var ready = live.Count(StatefulSetPlan.IsReady);
        var status = new V1DaemonSetStatus
        {
            ObservedGeneration = set.Metadata.Generation,
            DesiredNumberScheduled = nodes.Count,
            CurrentNumberScheduled = live.Count,
            UpdatedNumberScheduled = live.Count(pod => StatefulSetPlan.IsOf(pod, revision)),
            NumberReady = ready,
            NumberAvailable = ready,
            NumberUnavailable = Math.Max(0, nodes.Count - ready),
            NumberMisscheduled = live.Count(pod => !nodes.Contains(DaemonSetPlan.GetNode(pod) ?? "")),
        };
        if (KubernetesJson.Serialize(status) == KubernetesJson.Serialize(set.Status))
        {
            return;
        }

        try
        {
            await _client.AppsV1.PatchNamespacedDaemonSetStatusAsync(
                new V1Patch(new { status }, V1Patch.PatchType.MergePatch),
                set.Metadata.Name,
                set.Metadata.NamespaceProperty,
                cancellationToken: cancellationToken
            );
        }
        catch (HttpOperationException e) when (e.Response.StatusCode is HttpStatusCode.NotFound)
        {
            // The DaemonSet has been deleted.
        }
    }
}
