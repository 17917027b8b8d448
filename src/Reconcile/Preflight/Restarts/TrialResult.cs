using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Reconcile.Preflight.Restarts;

/// <summary>Interprets the status of a trial pod.</summary>
internal static class TrialResult
{
    private const int MaxErrorLength = 1000;

    /// <summary>Returns null if the trial has passed. Ignores injected sidecars, which never exit.</summary>
    public static PodProblem? FindProblem(V1Pod trialPod, PodReplacement replacement)
    {
        if (FindSchedulingError(trialPod) is { } error)
        {
            return CreateUnschedulableProblem(error, replacement.Next.Set.Spec.Template.Spec);
        }

        // A pod has a reason if the kubelet has rejected or stopped it.
        if (trialPod.Status?.Reason is { Length: > 0 } reason)
        {
            return new(PodVerdict.MayFail, $"Kubernetes stopped trial pod {trialPod.Name()} ({reason})", SuggestInspection(trialPod));
        }

        var expectedContainers = TrialPod.Render(replacement, currentPod: null).Spec.Containers;
        var problems = expectedContainers
            .Select(container => FindContainerProblem(trialPod, container, replacement.Test))
            .OfType<PodProblem>();
        var mostSevereProblem = problems.MinBy(problem => problem.Verdict);
        return mostSevereProblem;
    }

    public static string? FindSchedulingError(V1Pod pod) =>
        pod
            .Status?.Conditions?.FirstOrDefault(condition =>
                condition is { Type: "PodScheduled", Status: "False", Reason: "Unschedulable" }
            )
            ?.Message;

    public static PodProblem CreatePendingProblem(V1Pod pod) =>
        new(PodVerdict.Pending, $"trial pod {pod.Name()} has not finished", SuggestInspection(pod));

    private static PodProblem? FindContainerProblem(V1Pod pod, V1Container container, ConfigurationTest? test)
    {
        var status = pod.Status?.ContainerStatuses?.FirstOrDefault(candidate => candidate.Name == container.Name);
        if (HasPassed(container, status?.State))
        {
            return null;
        }

        var isTest = container.Name.StartsWith(TrialPod.TestPrefix, StringComparison.Ordinal);
        return status?.State switch
        {
            { Terminated: { } exit } when isTest && test is not null => CreateRejectedConfigurationProblem(exit, test),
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
            _ => CreatePendingProblem(pod),
        };
    }

    private static bool HasPassed(V1Container container, V1ContainerState? containerState)
    {
        // containerd reports a missing command as an exit, and CRI-O as a reason to wait.
        var exit = containerState?.Terminated;
        var hasExitedAsPlanned = exit is not null && container.Command is [TrialPod.AbsentCommand];
        var reportsAbsentCommand = MentionsAbsentCommand(exit?.Message) || MentionsAbsentCommand(containerState?.Waiting?.Message);
        return exit?.ExitCode == 0 || hasExitedAsPlanned || reportsAbsentCommand;
    }

    private static bool MentionsAbsentCommand(string? message) =>
        message is not null && message.Contains(TrialPod.AbsentCommand, StringComparison.Ordinal);

    private static PodProblem CreateRejectedConfigurationProblem(V1ContainerStateTerminated exit, ConfigurationTest test)
    {
        var output = test.MaskSecrets(exit.Message ?? $"exit code {exit.ExitCode} ({exit.Reason})").ReplaceLineEndings(" ").Trim();
        var reason = $"{test.Tool} rejects the configuration: {SecretMask.Shorten(output, MaxErrorLength)}";
        const string Fix = "Correct the configuration, or revert the version. The working pod may not survive an eviction until then";
        return new(PodVerdict.MayFail, reason, Fix) { Rule = test.Rule };
    }

    /// <summary>The scheduler's message does not name the label that no node has.</summary>
    private static PodProblem CreateUnschedulableProblem(string schedulerMessage, V1PodSpec template)
    {
        var nodeLabels = ListRequiredNodeLabels(template);
        var requirement = nodeLabels.Count > 0 ? $" with its node labels ({string.Join(", ", nodeLabels)})" : "";
        return new(
            PodVerdict.MayFail,
            $"the new pod cannot be scheduled{requirement}: {SecretMask.Shorten(schedulerMessage, MaxErrorLength).TrimEnd('.')}",
            "Correct the node labels, tolerations or resources in the manifest, or provide a matching node that can reach the pod's volume"
        );
    }

    private static List<string> ListRequiredNodeLabels(V1PodSpec template)
    {
        var nodeLabels = template.NodeSelector?.Select(label => $"{label.Key}={label.Value}").ToList() ?? [];
        var nodeTerms = template.Affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution?.NodeSelectorTerms ?? [];
        foreach (var expression in nodeTerms.SelectMany(term => term.MatchExpressions ?? []))
        {
            nodeLabels.Add($"{expression.Key} {expression.OperatorProperty} [{string.Join(", ", expression.Values ?? [])}]");
        }

        var podTerms = template.Affinity?.PodAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [];
        nodeLabels.AddRange(podTerms.Select(term => term.TopologyKey));
        nodeLabels.AddRange((template.TopologySpreadConstraints ?? []).Select(constraint => constraint.TopologyKey));
        return nodeLabels;
    }

    private static string SuggestInspection(V1Pod pod) =>
        $"For details, run: kubectl --namespace {pod.Namespace()} describe pod {pod.Name()}";
}
