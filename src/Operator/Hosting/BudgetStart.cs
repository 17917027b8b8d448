using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Specs.Values;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// Initializes the disk and memory budgets with values that are available only at run time. It runs before the first repository is read.
/// </summary>
internal sealed partial class BudgetStart(
    OperatorConfiguration configuration,
    RepositoryBudgets budgets,
    IReadOnlyDictionary<string, RepositoryMemory> memoryByRepository,
    ApiConnection api,
    ILogger<BudgetStart> logger
)
{
    public async Task InitializeBudgetsAsync(CancellationToken cancellationToken)
    {
        ConfigurationTool.SharedMemory = budgets.ChildMemory;
        if (await FindDiskBytesAsync(cancellationToken) is { } diskBytes)
        {
            budgets.LimitDisk(diskBytes);
        }

        foreach (var memory in memoryByRepository.Values)
        {
            memory.ReserveForRunningClusters();
        }

        try
        {
            foreach (var memory in memoryByRepository.Values)
            {
                await memory.RestoreReservationAsync(cancellationToken);
            }
        }
        catch (Exception exception) when (exception is IOException || IsTimeout(exception, cancellationToken))
        {
            LogSizesUnread(exception.Message);
        }
    }

    /// <summary>Returns the <c>sizeLimit</c> of the volume that holds a folder, or null if the volume has no limit.</summary>
    internal static long? FindSizeLimit(V1Pod pod, string folder)
    {
        var enclosingMounts = pod
            .Spec.Containers.SelectMany(container => container.VolumeMounts ?? [])
            .Where(mount => $"{folder}/".StartsWith($"{mount.MountPath.TrimEnd('/')}/", StringComparison.Ordinal));
        var innermostMount = enclosingMounts.MaxBy(mount => mount.MountPath.Length);
        var mountedVolume = pod.Spec.Volumes?.FirstOrDefault(volume => volume.Name == innermostMount?.Name);
        var sizeLimit = mountedVolume?.EmptyDir?.SizeLimit?.ToString();
        return Quantity.TryParse(sizeLimit, out var size) && size.IsPositive ? (long)size.Approximate : null;
    }

    private async Task<long?> FindDiskBytesAsync(CancellationToken cancellationToken)
    {
        if (configuration.Limits.DiskBytes > 0)
        {
            return configuration.Limits.DiskBytes;
        }

        if (configuration.PodNamespace is not { } @namespace)
        {
            return FindFileSystemBytes();
        }

        try
        {
            // The kubelet evicts a pod that exceeds the sizeLimit, but the limit is not visible inside the container. Read the limit from
            // the pod's spec. The pod's name is the container's host name.
            var podName = Environment.MachineName;
            var pod = await api.Client.CoreV1.ReadNamespacedPodAsync(podName, @namespace, cancellationToken: cancellationToken);
            return FindSizeLimit(pod, Path.GetFullPath(configuration.StateDirectory)) ?? FindFileSystemBytes();
        }
        catch (Exception exception)
            when (exception is HttpOperationException or HttpRequestException || IsTimeout(exception, cancellationToken))
        {
            var assumedBytes = ComputeDefaultVolumeBytes();
            var reason = (exception as HttpOperationException)?.Response.StatusCode.ToString() ?? exception.Message;
            LogPodUnread(assumedBytes, reason);
            return assumedBytes;
        }
    }

    /// <summary>Returns the volume size that the Helm chart sets.</summary>
    private long ComputeDefaultVolumeBytes()
    {
        const long Gibibyte = 1L << 30;
        const long Pebibyte = 1L << 50;
        const int HeadroomFactor = 2;
        var totalMirrorBytes = configuration.Repositories.Sum(repository => Math.Min(repository.Limits.MaxMirrorBytes, Pebibyte));
        return HeadroomFactor * Math.Max(totalMirrorBytes, Gibibyte);
    }

    private static bool IsTimeout(Exception error, CancellationToken cancellationToken) =>
        error is OperationCanceledException && !cancellationToken.IsCancellationRequested;

    /// <summary>Returns the size of the state directory's file system, or null if the file system does not report it.</summary>
    private long? FindFileSystemBytes()
    {
        var folder = new DirectoryInfo(configuration.StateDirectory);
        while (folder is { Exists: false, Parent: { } parent })
        {
            folder = parent;
        }

        var drive = new DriveInfo(folder.FullName);
        if (!drive.IsReady)
        {
            return null;
        }

        var totalBytes = drive.TotalSize;
        var isPlausible = totalBytes is > 0 and < long.MaxValue / 2;
        return isPlausible ? totalBytes : null;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Cannot read the operator's own pod ({Error}). Assuming that stateDirectory has a capacity of {Bytes} bytes. "
            + "Set limits.diskBytes to the actual capacity"
    )]
    private partial void LogPodUnread(long bytes, string error);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Cannot reserve memory for manifests until their repository has been read: {Error}")]
    private partial void LogSizesUnread(string error);
}
