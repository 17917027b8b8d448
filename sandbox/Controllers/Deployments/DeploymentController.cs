using System.Net;
using GitOpsOperator.Sandbox.Controllers.StatefulSets;
using GitOpsOperator.Sandbox.Watches;
using k8s;
using k8s.Autorest;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Sandbox.Controllers.Deployments;

/// <summary>
/// Manages the pods of Deployments through the API. With a real API server, kube-controller-manager replaces this controller.
/// </summary>
internal sealed class DeploymentController
{
    /// <summary>
    /// If a new pod does not appear in the cache within this time, the controller assumes that it has already been deleted.
    /// </summary>
    private static readonly TimeSpan CacheLag = TimeSpan.FromSeconds(5);

    private readonly IKubernetes _client;
    private readonly ClusterView _view;
    private readonly TimeProvider _time;
    private readonly ControllerLoop<V1Deployment> _loop;

    /// <summary>
    /// The last pod created for each Deployment, with its creation time. The API server generates pod names, so it cannot reject a
    /// duplicate that the controller creates while its cache is stale.
    /// </summary>
    private readonly Dictionary<string, (string Pod, long At)> _expected = [];

    public DeploymentController(IKubernetes client, ClusterView view, TimeProvider time, ILogger logger)
    {
        _client = client;
        _view = view;
        _time = time;
        _loop = new ControllerLoop<V1Deployment>(view, view.Deployments, time, logger).WokenBy(view.Pods).WokenBy(view.Deployments);
    }

    public Task RunAsync(CancellationToken cancellationToken) => _loop.RunAsync(ReconcileAsync, cancellationToken);

    private async Task ReconcileAsync(V1Deployment deployment, CancellationToken cancellationToken)
    {
        // Do not create pods for a Deployment that is being deleted. The garbage collector removes its pods.
        if (deployment.Metadata.DeletionTimestamp is not null)
        {
            return;
        }

        var pods = _view.Pods.All.Where(pod => ControllerPods.IsOwnedBy(pod.Metadata, deployment.Metadata)).ToList();
        var hash = TemplateRevision.Hash(deployment.Spec.Template);
        var actions = DeploymentPlan.Next(deployment, pods, hash);
        foreach (var pod in actions.Delete)
        {
            await ControllerPods.DeleteAsync(_client, pod, cancellationToken);
        }

        // Create one pod per reconcile pass. The new pod's watch event triggers the next pass.
        if (actions.Create > 0 && !IsExpected(deployment, pods))
        {
            var created = await _client.CoreV1.CreateNamespacedPodAsync(
                DeploymentPlan.Render(deployment, hash),
                deployment.Metadata.NamespaceProperty,
                cancellationToken: cancellationToken
            );
            _expected[deployment.Metadata.Uid] = (created.Metadata.Uid, _time.GetTimestamp());
        }

        await WriteStatusAsync(deployment, pods, hash, cancellationToken);
    }

    private bool IsExpected(V1Deployment deployment, List<V1Pod> pods) =>
        _expected.TryGetValue(deployment.Metadata.Uid, out var created)
        && pods.TrueForAll(pod => pod.Metadata.Uid != created.Pod)
        && _time.GetElapsedTime(created.At) < CacheLag;

    private async Task WriteStatusAsync(V1Deployment deployment, List<V1Pod> pods, string hash, CancellationToken cancellationToken)
    {
        var live = pods.Where(pod => pod.Metadata.DeletionTimestamp is null).ToList();
        var ready = live.Count(StatefulSetPlan.IsReady);
        var status = new V1DeploymentStatus
        {
            ObservedGeneration = deployment.Metadata.Generation,
            Replicas = live.Count,
            UpdatedReplicas = live.Count(pod => DeploymentPlan.IsOf(pod, hash)),
            ReadyReplicas = ready,
            AvailableReplicas = ready,
            UnavailableReplicas = Math.Max(0, (deployment.Spec.Replicas ?? 1) - ready),
        };
        if (KubernetesJson.Serialize(status) == KubernetesJson.Serialize(deployment.Status ?? new()))
        {
            return;
        }

        try
        {
            await _client.AppsV1.PatchNamespacedDeploymentStatusAsync(
                new V1Patch(new { status }, V1Patch.PatchType.MergePatch),
                deployment.Metadata.Name,
                deployment.Metadata.NamespaceProperty,
                cancellationToken: cancellationToken
            );
        }
        catch (HttpOperationException e) when (e.Response.StatusCode is HttpStatusCode.NotFound)
        {
            // The Deployment has been deleted.
        }
    }
}
