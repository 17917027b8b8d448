using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Monitoring.Live;

/// <summary>
/// Distinguishes a pod that will not recover by itself from a pod that is being rescheduled or is slow to start. A running server never
/// fails merely because it is not ready, since Prometheus can replay its data for a long time. The result depends only on the pod's status,
/// because <c>sync</c> and <c>plan</c> may observe a pod only once.
/// </summary>
public static class FailingPods
{
    /// <summary>The termination reason that the kubelet reports after a node reboot.</summary>
    private const string RebootReason = "Unknown";

    /// <summary>The time for which a crash explains why a server is not ready.</summary>
    private static readonly TimeSpan RecentCrashWindow = TimeSpan.FromHours(1);

    /// <summary>The limit for a container that has exited or cannot be started, for example because its image cannot be pulled.</summary>
    private static readonly TimeSpan ErrorLimit = TimeSpan.FromMinutes(1);

    public static bool IsFailing(V1Pod pod, string containerName, DateTime now)
    {
        var serverStatus = pod.Status?.ContainerStatuses?.FirstOrDefault(status => status.Name == containerName);
        if (serverStatus is { Ready: true } || pod.Metadata.DeletionTimestamp is not null || PodMessages.IsNodeUnresponsive(pod))
        {
            return false;
        }

        if (IsInCrashLoop(serverStatus, now))
        {
            return true;
        }

        var timeWithoutProgress = now - FindLastProgressTime(pod);
        return timeWithoutProgress >= FindTimeLimit(pod, serverStatus);
    }

    private static bool IsInCrashLoop(V1ContainerStatus? serverStatus, DateTime now) =>
        serverStatus is { RestartCount: >= PodMessages.CrashLoopRestarts }
        && GetLastExit(serverStatus) is { Reason: not RebootReason } exit
        && now - exit.FinishedAt < RecentCrashWindow;

    /// <summary>Returns the time at which the pod last made progress or stopped being ready.</summary>
    private static DateTime? FindLastProgressTime(V1Pod pod)
    {
        var conditions = (pod.Status?.Conditions ?? []).Where(condition => condition.Type is "PodScheduled" or "Initialized" or "Ready");
        return conditions.Select(condition => condition.LastTransitionTime).Append(pod.Metadata.CreationTimestamp).Max();
    }

    /// <summary>Returns how long the pod's current problem may last, or null if the pod shows no problem.</summary>
    private static TimeSpan? FindTimeLimit(V1Pod pod, V1ContainerStatus? serverStatus)
    {
        if (serverStatus?.State?.Running is not null)
        {
            return null;
        }

        var initStatuses = pod.Status?.InitContainerStatuses ?? [];
        var hasError = serverStatus?.State?.Terminated is not null || initStatuses.Append(serverStatus).Any(HasError);
        if (hasError && GetLastExit(serverStatus)?.Reason != RebootReason)
        {
            return ErrorLimit;
        }

        // A running init container is making progress. A native sidecar runs all the time, so it shows nothing about the server.
        var isInitializing = initStatuses.Any(status => status.State?.Running is not null && !PodContainers.IsNativeSidecar(pod, status));
        return isInitializing ? null : PodLimits.Provisioning;
    }

    private static V1ContainerStateTerminated? GetLastExit(V1ContainerStatus? status) =>
        status?.State?.Terminated ?? status?.LastState?.Terminated;

    private static bool HasError(V1ContainerStatus? status) =>
        status?.State is { Terminated.ExitCode: not 0 } or { Waiting.Reason: not (null or "ContainerCreating" or "PodInitializing") };
}
