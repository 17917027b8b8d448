using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

/// <summary>
/// The volume that stores a log file if the manifest specifies a file name without a folder. The logs are deleted with the pod.
/// </summary>
internal static class LogVolume
{
    public static V1Volume Volume => new() { Name = LogFiles.Volume, EmptyDir = new V1EmptyDirVolumeSource() };

    public static V1VolumeMount Mount => new() { Name = LogFiles.Volume, MountPath = LogFiles.DefaultLogFolder };

    public static bool IsNeeded(PrometheusDesired desired)
    {
        var spec = desired.Spec;
        var version = PrometheusRendering.GetVersion(desired);
        var logsQueries = !desired.IsAgent && IsBareFileName(spec["queryLogFile"]) && VersionGates.Global.QueryLogFile.Supports(version);
        var logsScrapeFailures = IsBareFileName(spec["scrapeFailureLogFile"]) && VersionGates.Global.ScrapeFailureLogFile.Supports(version);
        var writesToLogFolder = logsQueries || logsScrapeFailures;
        return writesToLogFolder && !LogFiles.IsMounted(spec, LogFiles.DefaultLogFolder);
    }

    private static bool IsBareFileName(SpecNode logFile) => logFile.NonEmptyText is { } path && !LogFiles.HasFolder(path);
}
