using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

/// <summary>
/// The volume that stores a log file if the manifest specifies a file name without a folder. The logs are deleted with the pod.
/// </summary>
internal static class LogVolume
{
    public static V1Volume Volume => new() { Name = LogFiles.Volume, EmptyDir = new V1EmptyDirVolumeSource() };

    public static V1VolumeMount Mount => new() { Name = LogFiles.Volume, MountPath = LogFiles.Folder };

    public static bool IsNeeded(PrometheusDesired desired)
    {
        var version = PrometheusRendering.GetVersion(desired);
        var logsQueries = IsInFolder("queryLogFile", VersionGates.Global.QueryLogFile) && !desired.IsAgent;
        var writesLogs = logsQueries || IsInFolder("scrapeFailureLogFile", VersionGates.Global.ScrapeFailureLogFile);
        return writesLogs && !LogFiles.IsMounted(desired.Spec, LogFiles.Folder);

        bool IsInFolder(string field, VersionGate gate) =>
            desired.Spec[field].NonEmptyText is { } file && !LogFiles.HasFolder(file) && gate.Supports(version);
    }
}
