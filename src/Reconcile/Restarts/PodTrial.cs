using System.Net;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Writing;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Restarts;

/// <summary>
/// Creates and deletes the trial pods of one cluster. A trial first runs on the current pod's node, where the volume is known to work. The
/// pod itself stores the result, so a restart of the operator loses no progress.
/// </summary>
internal sealed class PodTrial(IKubernetes client, KubernetesView view, OwnedObjects objects, OwnerId owner, TimeProvider time)
{
    /// <summary>Marks a trial on any suitable node. The value is a check that the trial omits, or is empty.</summary>
    private const string MovedAnnotation = "gitops-operator.dev/trial-on-any-node";

    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(5);

    private readonly PodRefusals _mountErrors = new(client, time, "FailedMount");
    private (string Uid, long FirstSeenAt)? _lastPod;

    /// <summary>Advances the trial without waiting for the pod. Returns null if the trial has passed.</summary>
    /// <param name="startsAgain">Whether to discard an existing result.</param>
    public async Task<PodProblem?> AdvanceAsync(
        PodReplacement replacement,
        V1Pod? current,
        bool startsAgain,
        CancellationToken cancellationToken
    )
    {
        var key = new ObjectKey(replacement.Cluster.Namespace, TrialPod.GetName(replacement));
        var pod = await OwnedObjects.FindAsync(objects.Kinds.Pods, key, cancellationToken);
        if (
            pod is null
            || startsAgain
            || HasExpired(pod)
            || pod.GetAnnotation(ObjectLabels.SpecHashAnnotation) != Identify(replacement, current)
        )
        {
            await DeleteAsync(pod, cancellationToken);
            var nodes = current?.Spec.NodeName is { } node
                ? new NodeChoice([TrialPlacement.SelectNode(node)], IsCurrentNode: true)
                : await FindNodesForVolumesAsync(current, cancellationToken);
            return await CreateAsync(replacement, current, nodes ?? new([]), cancellationToken);
        }

        if (_lastPod?.Uid != pod.Uid())
        {
            _lastPod = (pod.Uid(), time.GetTimestamp());
        }

        var mustMove = TrialResult.FindSchedulingError(pod) is not null && pod.GetAnnotation(MovedAnnotation) is null;
        if (mustMove && await FindNodesForVolumesAsync(current, cancellationToken) is { } otherNodes)
        {
            await DeleteAsync(pod, cancellationToken);
            return await CreateAsync(replacement, current, otherNodes, cancellationToken);
        }

        return await ReadResultAsync(pod, replacement, cancellationToken);
    }

    public async Task DeleteAllAsync(ClusterKey cluster, CancellationToken cancellationToken)
    {
        var name = $"{cluster}";
        var pods = view.Pods.Objects.ListByPrefix(cluster.Namespace, "").Select(entry => entry.Value);
        foreach (var pod in pods.Where(pod => pod.GetAnnotation(TrialPod.ClusterAnnotation) == name))
        {
            await DeleteAsync(pod, cancellationToken);
        }
    }

    /// <summary>Includes the images, because the live template can contain a container that was added outside Git.</summary>
    private static string Identify(PodReplacement replacement, V1Pod? current)
    {
        var template = replacement.Next.Set.Spec.Template.Spec;
        var images = template.Containers.Concat(template.InitContainers ?? []).Select(container => container.Image);
        return ContentDigest.Compute([
            replacement.SpecHash,
            $"{replacement.Test?.FilesDigest}",
            $"{current?.Uid()} {current?.Spec.NodeName}",
            .. images,
        ]);
    }

    /// <summary>The pod's creation time comes from another clock.</summary>
    private bool HasExpired(V1Pod pod) =>
        _lastPod is var (uid, firstSeenAt) && uid == pod.Uid() && time.GetElapsedTime(firstSeenAt) > Lifetime;

    private async Task<PodProblem?> ReadResultAsync(V1Pod pod, PodReplacement replacement, CancellationToken cancellationToken)
    {
        var problem = TrialResult.Read(pod, replacement);
        if (problem is null)
        {
            return pod.GetAnnotation(MovedAnnotation) is { Length: > 0 } omission ? new(PodVerdict.Skipped, omission) : null;
        }

        // The kubelet reports a volume that it cannot mount only in an Event.
        return
            problem.Verdict == PodVerdict.Pending
            && await _mountErrors.ReadAsync(pod.Namespace(), pod.Uid(), cancellationToken) is { } error
            ? problem with
            {
                Reason = $"{problem.Reason}: {error}",
            }
            : problem;
    }

    private async Task<PodProblem> CreateAsync(
        PodReplacement replacement,
        V1Pod? current,
        NodeChoice nodes,
        CancellationToken cancellationToken
    )
    {
        string? firstRefusal = null;
        foreach (var size in TrialResources.Sizes)
        {
            var pod = Render(replacement, current, nodes);
            size.ApplyTo(pod.Spec, replacement.Next.Set.Spec.Template.Spec, released: nodes.IsCurrentNode ? current?.Spec : null);
            if (await TryApplyAsync(pod, cancellationToken) is not { } refusal)
            {
                return TrialResult.DescribePending(pod);
            }

            firstRefusal ??= refusal;
        }

        var purpose = nodes.IsCurrentNode ? "" : " for another node, which the new pod's node labels or resources require";
        return new(
            PodVerdict.MayFail,
            $"cannot create a trial pod{purpose}: {firstRefusal}",
            "Correct the manifest, or adjust the quota or policy that the message names"
        );
    }

    private static V1Pod Render(PodReplacement replacement, V1Pod? current, NodeChoice nodes)
    {
        var pod = TrialPod.Render(replacement, current);
        pod.SetAnnotation(ObjectLabels.SpecHashAnnotation, Identify(replacement, current));
        pod.SetAnnotation(MovedAnnotation, nodes.IsCurrentNode ? null : nodes.Omission);
        TrialPlacement.IgnoreCurrentPod(pod.Spec, replacement.PodName);
        nodes.Selectors.ForEach(selector => TrialPlacement.RestrictToNodes(pod.Spec, selector));
        return pod;
    }

    /// <summary>Returns the API server's reason for rejecting the pod, or null if the pod was created.</summary>
    private async Task<string?> TryApplyAsync(V1Pod pod, CancellationToken cancellationToken)
    {
        try
        {
            await objects.ApplyAsync(objects.Kinds.Pods, pod, cancellationToken);
            return null;
        }
        catch (KubernetesCallException error)
            when (!PodProblem.IsMissingPermission(error) && RefusedWrite.FindBlocker(error, pod.Namespace()) is not null)
        {
            return error.Message;
        }
    }

    /// <summary>Returns the nodes that can reach the pod's volumes, or null if a PVC has no PersistentVolume that states them.</summary>
    private async Task<NodeChoice?> FindNodesForVolumesAsync(V1Pod? current, CancellationToken cancellationToken)
    {
        var selectors = new List<V1NodeSelector>();
        foreach (var name in (current?.Spec.Volumes ?? []).Select(volume => volume.PersistentVolumeClaim?.ClaimName).OfType<string>())
        {
            var claim = await OwnedObjects.FindAsync(objects.Kinds.Claims, new(current.Namespace(), name), cancellationToken);
            if (string.IsNullOrEmpty(claim?.Spec.VolumeName))
            {
                return null;
            }

            try
            {
                var volume = await client.CoreV1.ReadPersistentVolumeAsync(claim.Spec.VolumeName, cancellationToken: cancellationToken);
                if (volume.Spec.NodeAffinity?.Required is { } selector)
                {
                    selectors.Add(selector);
                }
            }
            catch (HttpOperationException response)
            {
                return response.Response.StatusCode switch
                {
                    HttpStatusCode.NotFound => null,
                    HttpStatusCode.Forbidden => new(
                        [],
                        $"the nodes of PVC {name} were not checked: missing permission to get PersistentVolumes"
                    ),
                    _ => throw new KubernetesCallException($"read the volume of PVC {name}", response),
                };
            }
        }

        return new(selectors);
    }

    /// <summary>A trial has no state, so its successor need not wait for the kubelet.</summary>
    private Task DeleteAsync(V1Pod? pod, CancellationToken cancellationToken) =>
        pod is null
            ? Task.CompletedTask
            : objects.DeleteAsync(objects.Kinds.Pods, ObjectKey.From(pod), owner, pod.Uid(), cancellationToken, force: true);

    private sealed record NodeChoice(List<V1NodeSelector> Selectors, string Omission = "", bool IsCurrentNode = false);
}
