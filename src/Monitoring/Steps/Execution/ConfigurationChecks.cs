using System.Collections.Concurrent;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Checking;
using GitOpsOperator.Reconcile.Pods;
using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Reconcile.Writing;
using k8s.Models;

namespace GitOpsOperator.Monitoring.Steps;

/// <summary>
/// Runs a <see cref="CheckPod"/> before the only working replica is taken over or restarts with another version. Such a replica has never
/// loaded the files with the new version, and nothing could serve in its place.
/// </summary>
internal sealed class ConfigurationChecks
{
    private const int MaxErrorLength = 1000;

    private readonly ConcurrentDictionary<(ClusterKey Cluster, int Shard), (string Inputs, ToolResult Result)> _results = [];

    /// <summary>Returns the shard that needs a check before the step, or null.</summary>
    public static ShardLive? FindUntestedShard(ServerComparison context, ServerStep step) =>
        context.Live.Shards.FirstOrDefault(shard =>
            step switch
            {
                ServerStep.TakeOver takeOver => takeOver.Shard == shard.Index && FindUntestedReplica(context, shard) is not null,
                ServerStep.Restart restart => restart.PodUid == FindUntestedReplica(context, shard)?.PodUid,
                _ => false,
            }
        );

    /// <summary>Forgets the results, which also depend on mounted files that the operator does not watch.</summary>
    public void Clear() => _results.Clear();

    public PodCheck? FindFailure(ServerComparison context)
    {
        var results =
            from shard in context.Live.Shards
            let result = FindResult(context, shard)
            where result is ToolResult.Invalid && FindUntestedReplica(context, shard) is not null
            select result;
        if (results.FirstOrDefault() is not ToolResult.Invalid invalid)
        {
            return null;
        }

        var reason = $"{context.Messages.Validator} {context.Pods.DesiredVersion} rejects the configuration: {invalid.Error}";
        var remediation =
            "Correct the configuration, or revert the version. The only working replica keeps running, but may not survive an eviction. "
            + DescribeBypass(context);
        return new(new(ServerBlockers.ConfigurationCheckFailed, reason, remediation) { Approval = ComputeApproval(context) }, null);
    }

    /// <summary>Returns null if the step may run, or otherwise the reason to wait.</summary>
    public async Task<StepOutcome?> CheckBeforeStepAsync(ServerStep step, ServerExecution execution, CancellationToken cancellationToken)
    {
        var context = execution.Context;
        if (FindUntestedShard(context, step) is not { } shard)
        {
            return null;
        }

        var result = FindResult(context, shard) ?? await RunCheckPodAsync(execution, shard, cancellationToken);
        if (result is ToolResult.NotChecked pending)
        {
            return new StepOutcome.NotYet(
                $"{context.Messages.Validator} has not checked the configuration yet: {pending.Reason}. {DescribeBypass(context)}"
            );
        }

        _results[(context.Live.Cluster, shard.Index)] = (IdentifyInputs(context), result);
        return result is ToolResult.Valid ? null : new StepOutcome.NotYet($"{context.Messages.Validator} rejects the configuration");
    }

    /// <summary>A replica that does not respond may still work, and its unknown version counts as different.</summary>
    private static ReplicaLive? FindUntestedReplica(ServerComparison context, ShardLive shard)
    {
        var workingReplicas = shard.Replicas.RemoveAll(candidate => ProcessComparison.GetAvailability(candidate) == Availability.Down);
        if (context.Desired.OnEachNode || workingReplicas is not [var replica])
        {
            return null;
        }

        var isVersionUntested =
            replica.Server?.Version != context.Pods.DesiredVersion
            && context.Live.Outcome.Validation is not ToolResult.Valid { IsSameRelease: true }
            && replica.TemplateHash != context.Pods.GetTemplateHash(shard.Index);
        var isUntested = replica.TemplateHash is null || isVersionUntested;
        return isUntested && !context.Desired.Source.Approvals.Contains(ComputeApproval(context)) ? replica : null;
    }

    private static string DescribeBypass(ServerComparison context) =>
        $"To skip the check for this spec, add the annotation {ClusterDocument.ApprovalAnnotation}: \"{ComputeApproval(context)}\"";

    private static string ComputeApproval(ServerComparison context) =>
        ContentDigest.Compute(["unchecked restart", $"{context.Live.Cluster}", context.Pods.DesiredHash]);

    private static string IdentifyInputs(ServerComparison context) =>
        ContentDigest.Compute([context.Pods.DesiredHash, $"{context.Live.PublishedDigest}", $"{context.FilePlan.Desired?.Digest}"]);

    private ToolResult? FindResult(ServerComparison context, ShardLive shard) =>
        _results.TryGetValue((context.Live.Cluster, shard.Index), out var entry) && entry.Inputs == IdentifyInputs(context)
            ? entry.Result
            : null;

    /// <summary>Creates the pod, or reads its result. Deletes a pod that has finished or has outdated inputs.</summary>
    private static async Task<ToolResult> RunCheckPodAsync(ServerExecution execution, ShardLive shard, CancellationToken cancellationToken)
    {
        var context = execution.Context;
        var rendering = execution.Rendering;
        var objects = execution.Objects;
        var inputs = IdentifyInputs(context);
        var commands = rendering.ListCheckCommands(context.FilePlan.ToLoad ?? context.FilePlan.Desired!, shard.Index);
        var desiredPod = CheckPod.Render(
            context.Desired,
            rendering.RenderStatefulSet(shard.Index, 1),
            FindUntestedReplica(context, shard)!,
            commands,
            inputs
        );
        var key = ObjectKey.From(desiredPod);
        var starting = new ToolResult.NotChecked($"pod {key.Name} is starting");
        if (await OwnedObjects.FindAsync(objects.Kinds.Pods, key, cancellationToken) is not { } pod)
        {
            try
            {
                await execution.ApplyAsync(objects.Kinds.Pods, desiredPod, cancellationToken);
                return starting;
            }
            catch (KubernetesCallException exception) when (RefusedWrite.FindBlocker(exception, key.Namespace) is not null)
            {
                return new ToolResult.NotChecked(exception.Message);
            }
        }

        var isCurrent = pod.GetAnnotation(ObjectLabels.SpecHashAnnotation) == inputs && pod.DeletionTimestamp() is null;
        var result = isCurrent ? ReadResult(pod, desiredPod, output => rendering.MaskSecrets(output, shard.Index)) : starting;
        var hasFinished = result is not ToolResult.NotChecked || pod.Status?.Phase == "Failed";
        if (!isCurrent || hasFinished)
        {
            await objects.DeleteAsync(objects.Kinds.Pods, key, execution.Desired.Owner, pod.Uid(), cancellationToken);
        }

        return result;
    }

    /// <summary>Reads the containers instead of the pod's phase, because an injected sidecar never exits.</summary>
    private static ToolResult ReadResult(V1Pod pod, V1Pod desiredPod, Func<string, string> mask)
    {
        var statuses = desiredPod
            .Spec.Containers.Select(container => pod.Status?.ContainerStatuses?.FirstOrDefault(status => status.Name == container.Name))
            .ToList();
        var exits = statuses.ConvertAll(status => status?.State?.Terminated);

        // A pod has a reason if Kubernetes stopped it, for example after its deadline.
        if (exits.Contains(null) || pod.Status.Reason is not null)
        {
            return new ToolResult.NotChecked(
                $"pod {pod.Name()} has not finished ({PodMessages.FindNotReadyReason(pod, statuses[0]) ?? "starting"})"
            );
        }

        if (exits.Find(exit => exit!.ExitCode != 0) is not { } failure)
        {
            return new ToolResult.Valid(desiredPod.Spec.Containers[0].Image, IsSameRelease: true);
        }

        var output = mask(failure.Message ?? $"exit code {failure.ExitCode} ({failure.Reason})");
        return new ToolResult.Invalid(SecretMask.Shorten(output.ReplaceLineEndings(" ").Trim(), MaxErrorLength));
    }
}
