using GitOpsOperator.Reconcile.Checking;
using GitOpsOperator.Reconcile.Pods;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Restarts;

/// <summary>Interprets the status of a trial pod.</summary>
internal static class TrialResult
{
    private const int MaxErrorLength = 1000;

    /// <summary>Returns null if the trial has passed. Ignores injected sidecars, which never exit.</summary>
    public static PodProblem? Read(V1Pod pod, PodReplacement replacement)
    {
        if (FindSchedulingError(pod) is { } error)
        {
            return DescribeUnschedulable(error, replacement.Next.Set.Spec.Template.Spec);
        }

        // A pod has a reason if the kubelet has rejected or stopped it.
        if (pod.Status?.Reason is { Length: > 0 } reason)
        {
            return new(PodVerdict.MayFail, $"Kubernetes stopped trial pod {pod.Name()} ({reason})", SuggestInspection(pod));
        }

        return TrialPod
            .Render(replacement, current: null)
            .Spec.Containers.Select(container => ReadContainer(pod, container, replacement.Test))
            .OfType<PodProblem>()
            .MinBy(problem => problem.Verdict);
    }

    public static string? FindSchedulingError(V1Pod pod) =>
        pod
            .Status?.Conditions?.FirstOrDefault(condition =>
                condition is { Type: "PodScheduled", Status: "False", Reason: "Unschedulable" }
            )
            ?.Message;

    public static PodProblem DescribePending(V1Pod pod) =>
        new(PodVerdict.Pending, $"trial pod {pod.Name()} has not finished", SuggestInspection(pod));

    private static PodProblem? ReadContainer(V1Pod pod, V1Container container, ConfigurationTest? test)
    {
        var status = pod.Status?.ContainerStatuses?.FirstOrDefault(candidate => candidate.Name == container.Name);
        var isTest = container.Name.StartsWith(TrialPod.TestPrefix, StringComparison.Ordinal);
        return status?.State switch
        {
            { Terminated.ExitCode: 0 } => null,
            { Terminated.Message: { } output } when output.Contains(TrialPod.AbsentCommand, StringComparison.Ordinal) => null,

            // containerd reports a missing command as an exit, and CRI-O as a reason to wait.
            { Terminated: not null } when container.Command is [TrialPod.AbsentCommand] => null,
            { Waiting.Message: { } message } when message.Contains(TrialPod.AbsentCommand, StringComparison.Ordinal) => null,
            { Terminated: { } exit } when isTest && test is not null => DescribeRejectedFiles(exit, test),
            { Waiting.Reason: "ErrImagePull" or "ImagePullBackOff" or "InvalidImageName" or "ErrImageNeverPull" } => new(
                PodVerdict.Fails,
                $"cannot pull image {container.Image}",
                $"Correct the image, the version or the pull Secret, or restore access to the registry. {SuggestInspection(pod)}"
            ),
            { Terminated: not null } or { Waiting.Reason: not (null or "ContainerCreating" or "PodInitializing") } => new(
                PodVerdict.MayFail,
                $"container {container.Name} cannot start in trial pod {pod.Name()}: {PodMessages.FindNotReadyReason(pod, status)}",
                $"Correct the manifest. {SuggestInspection(pod)}"
            ),
            _ => DescribePending(pod),
        };
    }

    private static PodProblem DescribeRejectedFiles(V1ContainerStateTerminated exit, ConfigurationTest test)
    {
        var output = test.MaskSecrets(exit.Message ?? $"exit code {exit.ExitCode} ({exit.Reason})").ReplaceLineEndings(" ").Trim();
        var reason = $"{test.Tool} rejects the configuration: {SecretMask.Shorten(output, MaxErrorLength)}";
        const string Fix = "Correct the configuration, or revert the version. The working pod may not survive an eviction until then";
        return new(PodVerdict.MayFail, reason, Fix) { Rule = test.Rule };
    }

    /// <summary>The scheduler's message does not name the label that no node has.</summary>
    private static PodProblem DescribeUnschedulable(string error, V1PodSpec template)
    {
        var nodeTerms = template.Affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution?.NodeSelectorTerms ?? [];
        var podTerms = template.Affinity?.PodAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [];
        string[] labels =
        [
            .. template.NodeSelector?.Select(label => $"{label.Key}={label.Value}") ?? [],
            .. from term in nodeTerms
            from rule in term.MatchExpressions ?? []
            select $"{rule.Key} {rule.OperatorProperty} [{string.Join(", ", rule.Values ?? [])}]",
            .. podTerms.Select(term => term.TopologyKey),
            .. (template.TopologySpreadConstraints ?? []).Select(constraint => constraint.TopologyKey),
        ];
        var requirement = labels.Length > 0 ? $" with its node labels ({string.Join(", ", labels)})" : "";
        return new(
            PodVerdict.MayFail,
            $"the new pod cannot be scheduled{requirement}: {SecretMask.Shorten(error, MaxErrorLength).TrimEnd('.')}",
            "Correct the node labels, tolerations or resources in the manifest, or provide a matching node that can reach the pod's volume"
        );
    }

    private static string SuggestInspection(V1Pod pod) =>
        $"For details, run: kubectl --namespace {pod.Namespace()} describe pod {pod.Name()}";
}
