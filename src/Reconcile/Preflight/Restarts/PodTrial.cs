using System.Net;
using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Reconcile.Objects.Pods;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s.Autorest;

namespace GitOpsOperator.Reconcile.Preflight.Restarts;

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
    private (string Uid, long FirstSeenAt)? _lastSeenTrialPod;
    private long _lifetimeStartedAt;

    /// <summary>Advances the trial without waiting for the pod. Returns null if the trial has passed.</summary>
    /// <param name="shouldRestartTrial">Whether to discard an existing result.</param>
    public async Task<PodProblem?> AdvanceAsync(
        PodReplacement replacement,
        V1Pod? currentPod,
        bool shouldRestartTrial,
        CancellationToken cancellationToken
    )
    {
        var trialKey = new ObjectKey(replacement.Cluster.Namespace, TrialPod.GetName(replacement));
        var trialPod = await OwnedObjects.FindAsync(objects.Kinds.Pods, trialKey, cancellationToken);
        if (trialPod is null || shouldRestartTrial || IsOutdated(trialPod, replacement, currentPod))
        {
            await DeleteTrialPodAsync(trialPod, cancellationToken);
            var nodeChoice = await ChooseInitialNodesAsync(currentPod, cancellationToken);
            return await CreateTrialPodAsync(replacement, currentPod, nodeChoice, cancellationToken);
        }

        RecordFirstSeenTime(trialPod);
        if (IsUnschedulableOnCurrentNode(trialPod) && await FindNodesForVolumesAsync(currentPod, cancellationToken) is { } otherNodes)
        {
            await DeleteTrialPodAsync(trialPod, cancellationToken);
            return await CreateTrialPodAsync(replacement, currentPod, otherNodes, cancellationToken);
        }

        var problem = await FindTrialProblemAsync(trialPod, replacement, cancellationToken);
        if (problem is null || !MayAwaitNewNode(trialPod, problem))
        {
            return problem;
        }

        _lifetimeStartedAt = time.GetTimestamp();
        return problem with { Verdict = PodVerdict.Pending, IsProvisioning = true };
    }

    /// <summary>An unschedulable pod makes an autoscaler add a node, which then has to start its network and pull every image.</summary>
    private bool MayAwaitNewNode(V1Pod trialPod, PodProblem problem)
    {
        var isWaiting = problem.Verdict == PodVerdict.Pending || TrialResult.FindSchedulingError(trialPod) is not null;
        var isWithinLimit = _lastSeenTrialPod is { } lastPod && time.GetElapsedTime(lastPod.FirstSeenAt) < PodLimits.Provisioning;
        return isWaiting && isWithinLimit && trialPod.GetAnnotation(MovedAnnotation) is not null;
    }

    private void RecordFirstSeenTime(V1Pod trialPod)
    {
        if (_lastSeenTrialPod?.Uid != trialPod.Uid())
        {
            _lifetimeStartedAt = time.GetTimestamp();
            _lastSeenTrialPod = (trialPod.Uid(), _lifetimeStartedAt);
        }
    }

    private static bool IsUnschedulableOnCurrentNode(V1Pod trialPod)
    {
        var isUnschedulable = TrialResult.FindSchedulingError(trialPod) is not null;
        var isPinnedToCurrentNode = trialPod.GetAnnotation(MovedAnnotation) is null;
        return isUnschedulable && isPinnedToCurrentNode;
    }

    private bool IsOutdated(V1Pod trialPod, PodReplacement replacement, V1Pod? currentPod) =>
        HasExpired(trialPod) || trialPod.GetAnnotation(ObjectLabels.SpecHashAnnotation) != ComputeTrialDigest(replacement, currentPod);

    private async Task<NodeChoice> ChooseInitialNodesAsync(V1Pod? currentPod, CancellationToken cancellationToken)
    {
        if (currentPod?.Spec.NodeName is { } nodeName)
        {
            return new NodeChoice([TrialPlacement.SelectNode(nodeName)], IsCurrentNode: true);
        }

        return await FindNodesForVolumesAsync(currentPod, cancellationToken) ?? new NodeChoice(Selectors: []);
    }

    public async Task DeleteAllAsync(ClusterKey cluster, CancellationToken cancellationToken)
    {
        var clusterId = $"{cluster}";
        var pods = view.Pods.ListWithoutCluster(cluster.Namespace);
        foreach (var pod in pods.Where(pod => pod.GetAnnotation(TrialPod.ClusterAnnotation) == clusterId))
        {
            await DeleteTrialPodAsync(pod, cancellationToken);
        }
    }

    /// <summary>Includes the images, because the live template can contain a container that was added outside Git.</summary>
    private static string ComputeTrialDigest(PodReplacement replacement, V1Pod? currentPod)
    {
        var images = PodImages.List(replacement.Next.Set.Spec.Template.Spec);
        return ContentDigest.Compute([
            replacement.SpecHash,
            $"{replacement.Test?.FilesDigest}",
            $"{currentPod?.Uid()} {currentPod?.Spec.NodeName}",
            .. images,
        ]);
    }

    /// <summary>The pod's creation time comes from another clock.</summary>
    private bool HasExpired(V1Pod pod) => _lastSeenTrialPod?.Uid == pod.Uid() && time.GetElapsedTime(_lifetimeStartedAt) > Lifetime;

    private async Task<PodProblem?> FindTrialProblemAsync(V1Pod trialPod, PodReplacement replacement, CancellationToken cancellationToken)
    {
        if (TrialResult.FindProblem(trialPod, replacement) is not { } problem)
        {
            return FindSkippedCheck(trialPod);
        }

        return problem.Verdict == PodVerdict.Pending ? await AppendMountErrorAsync(problem, trialPod, cancellationToken) : problem;
    }

    private static PodProblem? FindSkippedCheck(V1Pod trialPod)
    {
        var skippedCheck = trialPod.GetAnnotation(MovedAnnotation);
        return string.IsNullOrEmpty(skippedCheck) ? null : new(PodVerdict.Skipped, skippedCheck);
    }

    /// <summary>The kubelet reports a volume that it cannot mount only in an Event.</summary>
    private async Task<PodProblem> AppendMountErrorAsync(PodProblem problem, V1Pod trialPod, CancellationToken cancellationToken)
    {
        var mountError = await _mountErrors.ReadLastErrorAsync(trialPod.Namespace(), trialPod.Uid(), cancellationToken);
        return mountError is null ? problem : problem with { Reason = $"{problem.Reason}: {mountError}" };
    }

    private async Task<PodProblem> CreateTrialPodAsync(
        PodReplacement replacement,
        V1Pod? currentPod,
        NodeChoice nodeChoice,
        CancellationToken cancellationToken
    )
    {
        string? firstRefusal = null;
        foreach (var trialResources in TrialResources.ListSizes(replacement))
        {
            var pod = RenderTrialPod(replacement, currentPod, nodeChoice);
            var releasedPodSpec = nodeChoice.IsCurrentNode ? currentPod?.Spec : null;
            trialResources.ApplyTo(pod.Spec, replacement.Next.Set.Spec.Template.Spec, releasedPodSpec);
            var refusal = await ApplyOrGetRefusalAsync(pod, cancellationToken);
            if (refusal is null)
            {
                return TrialResult.CreatePendingProblem(pod);
            }

            firstRefusal ??= refusal;
        }

        var purpose = nodeChoice.IsCurrentNode ? "" : " for another node, which the new pod's node labels or resources require";
        return new(
            PodVerdict.MayFail,
            $"cannot create a trial pod{purpose}: {firstRefusal}",
            "Correct the manifest, or adjust the quota or policy that the message names"
        );
    }

    private static V1Pod RenderTrialPod(PodReplacement replacement, V1Pod? currentPod, NodeChoice nodeChoice)
    {
        var pod = TrialPod.Render(replacement, currentPod);
        pod.SetAnnotation(ObjectLabels.SpecHashAnnotation, ComputeTrialDigest(replacement, currentPod));
        pod.SetAnnotation(MovedAnnotation, nodeChoice.IsCurrentNode ? null : nodeChoice.SkippedCheck);
        TrialPlacement.RelaxSpreadingAroundCurrentPod(pod.Spec, replacement.PodName);
        nodeChoice.Selectors.ForEach(selector => TrialPlacement.RestrictToNodes(pod.Spec, selector));
        return pod;
    }

    /// <summary>Returns the API server's reason for rejecting the pod, or null if the pod was created.</summary>
    private async Task<string?> ApplyOrGetRefusalAsync(V1Pod pod, CancellationToken cancellationToken)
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
    private async Task<NodeChoice?> FindNodesForVolumesAsync(V1Pod? currentPod, CancellationToken cancellationToken)
    {
        var selectors = new List<V1NodeSelector>();
        var claimNames = (currentPod?.Spec.Volumes ?? []).Select(volume => volume.PersistentVolumeClaim?.ClaimName).OfType<string>();
        foreach (var claimName in claimNames)
        {
            var claim = await OwnedObjects.FindAsync(objects.Kinds.Claims, new(currentPod.Namespace(), claimName), cancellationToken);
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
            catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
            {
                return null;
            }
            catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.Forbidden)
            {
                return new(Selectors: [], $"the nodes of PVC {claimName} were not checked: missing permission to get PersistentVolumes");
            }
            catch (HttpOperationException exception)
            {
                throw new KubernetesCallException($"read the volume of PVC {claimName}", exception);
            }
        }

        return new(selectors);
    }

    /// <summary>A trial has no state, so its successor need not wait for the kubelet.</summary>
    private Task DeleteTrialPodAsync(V1Pod? pod, CancellationToken cancellationToken) =>
        pod is null
            ? Task.CompletedTask
            : objects.DeleteAsync(objects.Kinds.Pods, ObjectKey.From(pod), owner, pod.Uid(), cancellationToken, force: true);

    private sealed record NodeChoice(List<V1NodeSelector> Selectors, string SkippedCheck = "", bool IsCurrentNode = false);
}
