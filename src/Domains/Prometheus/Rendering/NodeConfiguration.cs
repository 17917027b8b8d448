using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;
using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.Monitoring.Rendering.Containers;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

/// <summary>
/// Produces the per-node configuration for DaemonSet agents. Each agent discovers only the pods of its own node. However, all agents mount
/// the same file, and Prometheus does not expand variables in selectors. A second container therefore inserts the node name into the file,
/// as in prometheus-operator. That container runs a shell from the Prometheus image.
/// </summary>
internal static class NodeConfiguration
{
    /// <summary>The folder from which Prometheus reads the configuration. prometheus-operator uses the same path.</summary>
    public const string Folder = "/etc/prometheus/config_out";

    private const string VolumeName = "config-out";
    private const string NodeNameVariableName = "NODE_NAME";

    /// <summary>
    /// The volume that holds the per-node configuration. The volume is backed by memory, because the configuration may contain passwords.
    /// </summary>
    public static V1Volume Volume =>
        new()
        {
            Name = VolumeName,
            EmptyDir = new V1EmptyDirVolumeSource { Medium = "Memory" },
        };

    public static V1VolumeMount CreateMount(bool readOnly) =>
        new()
        {
            Name = VolumeName,
            MountPath = Folder,
            ReadOnlyProperty = readOnly ? true : null,
        };

    public static V1EnvVar NodeNameVariable => ServerContainer.RenderPodVariable(NodeNameVariableName, "spec.nodeName");

    /// <summary>
    /// Returns a shell command that substitutes the node name and atomically replaces the output file. The dollar sign is in brackets so
    /// that Kubernetes does not expand the placeholder in the command itself.
    /// </summary>
    /// <param name="sharedFolder">The folder that contains the configuration shared by all nodes.</param>
    public static string RenderNodeNameSubstitutionCommand(string sharedFolder) =>
        $"sed \"s/[$]{KubernetesDiscovery.NodePlaceholder[1..]}/${NodeNameVariableName}/g\" "
        + $"{sharedFolder}/{PrometheusNames.ConfigurationKey} > {Folder}/new "
        + $"&& mv -f {Folder}/new {Folder}/{PrometheusNames.ConfigurationKey}";

    public static V1Container CreateInitContainer(V1Container prometheus, string sharedFolder, IEnumerable<V1VolumeMount> mounts) =>
        CreateContainer(prometheus, $"init-{LocalServer.ReloaderName}", RenderNodeNameSubstitutionCommand(sharedFolder), mounts);

    /// <summary>
    /// Returns the sidecar that keeps the configuration up to date. The operator triggers the reload and verifies that the new
    /// configuration was loaded.
    /// </summary>
    public static V1Container CreateSidecar(V1Container prometheus, string sharedFolder, IEnumerable<V1VolumeMount> mounts) =>
        CreateContainer(
            prometheus,
            LocalServer.ReloaderName,
            // A shell that runs as PID 1 ignores SIGTERM unless it installs a handler.
            $"trap 'exit 0' TERM\nwhile true; do\n  {RenderNodeNameSubstitutionCommand(sharedFolder)}\n  sleep 2 & wait $!\ndone\n",
            mounts
        );

    /// <summary>
    /// Returns a sidecar that keeps the configuration up to date and also triggers the reload. This sidecar is used if Prometheus listens
    /// only on loopback.
    /// </summary>
    /// <param name="reloadPath">The URL path of the reload request.</param>
    public static V1Container CreateReloadingSidecar(
        V1Container prometheus,
        string sharedFolder,
        string reloadPath,
        IEnumerable<V1VolumeMount> mounts
    )
    {
        string[] watchedFiles = [$"{Folder}/{PrometheusNames.ConfigurationKey}"];
        var container = PrometheusServer.Local.RenderReloader(
            prometheus,
            reloadPath,
            watchedFiles,
            [.. mounts, CreateMount(readOnly: false)],
            RenderNodeNameSubstitutionCommand(sharedFolder)
        );
        container.Env = [NodeNameVariable];
        return container;
    }

    private static V1Container CreateContainer(V1Container prometheus, string name, string script, IEnumerable<V1VolumeMount> mounts) =>
        new()
        {
            Name = name,
            Image = prometheus.Image,
            ImagePullPolicy = prometheus.ImagePullPolicy,
            Command = ["sh", "-c", script],
            Env = [NodeNameVariable],
            SecurityContext = prometheus.SecurityContext,
            TerminationMessagePolicy = prometheus.TerminationMessagePolicy,
            VolumeMounts = [.. mounts, CreateMount(readOnly: false)],
        };
}
