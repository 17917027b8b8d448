using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Objects.Pods;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Backups.Scheduling;

/// <summary>The state of the pod that runs one attempt. The attempt is in progress while it has neither a result nor an error.</summary>
/// <param name="Settings">The digest of the settings that the pod was created from.</param>
public sealed record BackupPod(string Uid, DateTimeOffset StartedAt, string? Settings)
{
    /// <summary>The name of the pod's last container, which runs <see cref="StoreBackupCommand"/>.</summary>
    public const string StoreContainer = "store";

    /// <summary>The name of the init container that verifies the file. Its termination message is the number of keys.</summary>
    public const string CheckContainer = "check";

    private const string RequestAnnotation = "gitops-operator.dev/backup-request";
    private const string StartAnnotation = "gitops-operator.dev/backup-started";
    private const string SettingsAnnotation = "gitops-operator.dev/backup-settings";
    private const int MaxOutputLength = 400;

    public StoredBackup? Result { get; init; }

    public string? Error { get; init; }

    /// <summary>The request that existed when the attempt started, or null.</summary>
    public string? Request { get; init; }

    public static Dictionary<string, string> RenderAnnotations(BackupAction.Start attempt)
    {
        var annotations = new Dictionary<string, string>
        {
            [StartAnnotation] = attempt.At.ToString("O", CultureInfo.InvariantCulture),
            [SettingsAnnotation] = attempt.Settings,
        };
        if (attempt.Request is { } request)
        {
            annotations[RequestAnnotation] = request;
        }

        return annotations;
    }

    internal static BackupPod Read(V1Pod pod, DateTimeOffset now, BackupLimits limits)
    {
        if (!DateTimeOffset.TryParse(pod.GetAnnotation(StartAnnotation), CultureInfo.InvariantCulture, out var startedAt))
        {
            return new(pod.Uid(), now, Settings: null);
        }

        // The pod's phase proves nothing, because the proxy of a service mesh never exits.
        var storeStatus = pod.Status?.ContainerStatuses?.FirstOrDefault(status => status.Name == StoreContainer);
        var attempt = new BackupPod(pod.Uid(), startedAt, pod.GetAnnotation(SettingsAnnotation))
        {
            Request = pod.GetAnnotation(RequestAnnotation),
        };
        if (storeStatus?.State?.Terminated is not { ExitCode: 0 } successfulExit)
        {
            var error = FindFailureMessage(pod, storeStatus) ?? FindTimeoutMessage(pod, storeStatus, now - startedAt, limits);
            return attempt with { Error = error };
        }

        if (SnapshotRequest.IsDeletion(attempt.Request))
        {
            return attempt with { Result = new(File: null, Object: null) };
        }

        var storedBackup = StoredJson.TryDeserialize<StoredBackup>(successfulExit.Message);
        if (storedBackup?.File is null)
        {
            return attempt with { Error = $"container {StoreContainer} has reported no result" };
        }

        return attempt with
        {
            Result = storedBackup with { Keys = ReadKeyCount(pod) },
        };
    }

    private static long? ReadKeyCount(V1Pod pod)
    {
        var checkStatus = pod.Status.InitContainerStatuses?.FirstOrDefault(status => status.Name == CheckContainer);
        return long.TryParse(checkStatus?.State?.Terminated?.Message, CultureInfo.InvariantCulture, out var keyCount) ? keyCount : null;
    }

    private static string? FindFailureMessage(V1Pod pod, V1ContainerStatus? storeStatus)
    {
        var failedContainer = ListRequiredContainerStatuses(pod, storeStatus)
            .FirstOrDefault(status => status.State?.Terminated is { ExitCode: not 0 });
        if (pod.Status is { Phase: "Failed", Message.Length: > 0 })
        {
            return pod.Status.Message.Trim().TrimEnd('.');
        }

        if (failedContainer?.State.Terminated is { } exit)
        {
            return $"container {failedContainer.Name}: {DescribeExit(exit)}";
        }

        return pod.Status?.Phase == "Failed" ? "the pod has failed" : null;
    }

    private static string? FindTimeoutMessage(V1Pod pod, V1ContainerStatus? storeStatus, TimeSpan age, BackupLimits limits)
    {
        if (IsStartOverdue(pod, storeStatus, age, limits))
        {
            var reason = PodMessages.FindNotReadyReason(pod, storeStatus) ?? "check its events";
            return $"the pod cannot start: {reason}".TrimEnd('.');
        }

        return age > limits.Total ? $"the pod has not finished within {Duration.Format(limits.Total)}" : null;
    }

    private static bool IsStartOverdue(V1Pod pod, V1ContainerStatus? storeStatus, TimeSpan age, BackupLimits limits)
    {
        var containerStatuses = ListRequiredContainerStatuses(pod, storeStatus).ToList();
        var hasStartError = containerStatuses.Exists(status =>
            status.State?.Waiting?.Reason is not (null or "PodInitializing" or "ContainerCreating")
        );
        if (hasStartError && age > limits.Grace)
        {
            return true;
        }

        var hasStarted = containerStatuses.Exists(status => status.State is { Running: not null } or { Terminated: not null });
        return !hasStarted && age > PodLimits.Provisioning;
    }

    /// <summary>An injected init container counts, because the later containers wait for it. An injected sidecar does not.</summary>
    private static IEnumerable<V1ContainerStatus> ListRequiredContainerStatuses(V1Pod pod, V1ContainerStatus? storeStatus) =>
        (pod.Status?.InitContainerStatuses ?? [])
            .Where(status => !PodContainers.IsNativeSidecar(pod, status))
            .Append(storeStatus)
            .OfType<V1ContainerStatus>();

    private static string DescribeExit(V1ContainerStateTerminated exit)
    {
        if (exit is { Reason: "OOMKilled" } or { Message: null or "" })
        {
            return $"exit code {exit.ExitCode} ({exit.Reason})";
        }

        var output = exit.Message.Trim().TrimEnd('.').ReplaceLineEndings(" ");
        return output.Length > MaxOutputLength ? $"...{output[^MaxOutputLength..]}" : output;
    }
}
