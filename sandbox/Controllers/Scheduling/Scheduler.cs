using System.Net;
using GitOpsOperator.Sandbox.Watches;
using k8s;
using k8s.Autorest;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Sandbox.Controllers.Scheduling;

/// <summary>Assigns unscheduled pods and their volumes to nodes. Like kube-scheduler, it uses only the Kubernetes API.</summary>
internal sealed class Scheduler
{
    private readonly IKubernetes _client;
    private readonly ClusterView _view;
    private readonly TimeProvider _time;
    private readonly ControllerLoop<V1Pod> _loop;

    // Assignments that the watch has not delivered yet. They matter when two pods with anti-affinity are created at the same time.
    private readonly Dictionary<string, string> _bound = [];

    // Pods that are waiting for a volume. As in Kubernetes, a pod is bound to its node only after all of its PVCs are bound.
    private readonly HashSet<string> _waiting = [];

    public Scheduler(IKubernetes client, ClusterView view, TimeProvider time, ILogger logger)
    {
        _client = client;
        _view = view;
        _time = time;
        _loop = new ControllerLoop<V1Pod>(view, view.Pods, time, logger).WokenBy(view.Pods).WokenBy(view.Claims).WokenBy(view.Nodes);
    }

    public Task RunAsync(CancellationToken cancellationToken) => _loop.RunAsync(ScheduleAsync, cancellationToken);

    private async Task ScheduleAsync(V1Pod pod, CancellationToken cancellationToken)
    {
        if (!string.IsNullOrEmpty(pod.Spec.NodeName))
        {
            _bound.Remove(pod.Metadata.Uid);
            _waiting.Remove(pod.Metadata.Uid);
            return;
        }

        if (pod.Metadata.DeletionTimestamp is not null || (_bound.ContainsKey(pod.Metadata.Uid) && !_waiting.Contains(pod.Metadata.Uid)))
        {
            return;
        }

        // A waiting pod keeps its node. A second placement would count the pod as its own neighbor.
        var placement = _waiting.Contains(pod.Metadata.Uid)
            ? new(_bound[pod.Metadata.Uid], null)
            : Placement.Of(pod, [.. _view.Nodes.All], Placed(), claim => _view.Claims.Get(pod.Metadata.NamespaceProperty, claim));
        try
        {
            await (
                placement.Node is { } node
                    ? BindAsync(pod, node, cancellationToken)
                    : RefuseAsync(pod, placement.Reason!, cancellationToken)
            );
        }
        catch (HttpOperationException e) when (e.Response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
        {
            // The pod was deleted or is already bound. The watch will deliver that change.
        }
    }

    private List<PlacedPod> Placed()
    {
        var nodes = _view.Nodes.All.ToDictionary(node => node.Metadata.Name, StringComparer.Ordinal);
        return
        [
            .. _view
                .Pods.All.Where(pod => pod.Status?.Phase is not ("Succeeded" or "Failed"))
                .Select(pod =>
                    (Pod: pod, Node: pod.Spec.NodeName is { Length: > 0 } name ? name : _bound.GetValueOrDefault(pod.Metadata.Uid))
                )
                .Where(entry => entry.Node is not null && nodes.ContainsKey(entry.Node))
                .Select(entry => new PlacedPod(entry.Pod, nodes[entry.Node!])),
        ];
    }

    private async Task BindAsync(V1Pod pod, string node, CancellationToken cancellationToken)
    {
        var claims = Placement.Claims(pod).Select(name => _view.Claims.Get(pod.Metadata.NamespaceProperty, name)).ToList();
        _bound[pod.Metadata.Uid] = node;
        _waiting.Add(pod.Metadata.Uid);
        foreach (var claim in claims.OfType<V1PersistentVolumeClaim>().Where(claim => Placement.Home(claim) is null))
        {
            await _client.CoreV1.PatchNamespacedPersistentVolumeClaimAsync(
                new V1Patch(
                    new
                    {
                        metadata = new
                        {
                            uid = claim.Metadata.Uid,
                            annotations = new Dictionary<string, string> { [Placement.SelectedNode] = node },
                        },
                    },
                    V1Patch.PatchType.MergePatch
                ),
                claim.Metadata.Name,
                claim.Metadata.NamespaceProperty,
                cancellationToken: cancellationToken
            );
        }

        if (claims.Exists(claim => claim?.Status?.Phase != "Bound"))
        {
            return;
        }

        await _client.CoreV1.CreateNamespacedPodBindingAsync(
            new V1Binding
            {
                ApiVersion = "v1",
                Kind = "Binding",
                Metadata = new V1ObjectMeta
                {
                    Name = pod.Metadata.Name,
                    NamespaceProperty = pod.Metadata.NamespaceProperty,
                    Uid = pod.Metadata.Uid,
                },
                Target = new V1ObjectReference
                {
                    ApiVersion = "v1",
                    Kind = "Node",
                    Name = node,
                },
            },
            pod.Metadata.Name,
            pod.Metadata.NamespaceProperty,
            cancellationToken: cancellationToken
        );
        _waiting.Remove(pod.Metadata.Uid);
    }

    private async Task RefuseAsync(V1Pod pod, string reason, CancellationToken cancellationToken)
    {
        if (
            pod.Status?.Conditions?.Any(condition => condition is { Type: "PodScheduled", Status: "False" } && condition.Message == reason)
            == true
        )
        {
            return;
        }

        var condition = new V1PodCondition
        {
            Type = "PodScheduled",
            Status = "False",
            Reason = "Unschedulable",
            Message = reason,
            LastTransitionTime = _time.GetUtcNow().UtcDateTime,
        };
        await _client.CoreV1.PatchNamespacedPodStatusAsync(
            new V1Patch(new { status = new { conditions = new[] { condition } } }, V1Patch.PatchType.StrategicMergePatch),
            pod.Metadata.Name,
            pod.Metadata.NamespaceProperty,
            cancellationToken: cancellationToken
        );
    }
}
