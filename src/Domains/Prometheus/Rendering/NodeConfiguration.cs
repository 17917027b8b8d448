using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Reconcile.Serving;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

/// <summary>
/// The configuration of agents on each node, which find the pods of their own node alone. All have the same file, and Prometheus reads no
/// variable there: as with prometheus-operator, a second container puts the node's name in. It has a shell of Prometheus' own image.
/// </summary>
internal static class NodeConfiguration
{
    /// <summary>The folder from which Prometheus reads the configuration, the same as prometheus-operator's.</summary>
    public const string Folder = "/etc/prometheus/config_out";

    private const string VolumeName = "config-out";
    private const string Variable = "NODE_NAME";

    /// <summary>The volume of the configuration. It is in memory, since it may contain passwords.</summary>
    public static V1Volume Volume =>
        new()
        {
            Name = VolumeName,
            EmptyDir = new V1EmptyDirVolumeSource { Medium = "Memory" },
        };

    public static V1VolumeMount Mount(bool readOnly) =>
        new()
        {
            Name = VolumeName,
            MountPath = Folder,
            ReadOnlyProperty = readOnly ? true : null,
        };

    public static V1EnvVar NodeName =>
        new()
        {
            Name = Variable,
            ValueFrom = new V1EnvVarSource { FieldRef = new V1ObjectFieldSelector { FieldPath = "spec.nodeName" } },
        };

    /// <summary>
    /// A file takes the place of the one before as a whole. The dollar stands in brackets, since Kubernetes would put the name in here.
    /// </summary>
    /// <param name="folder">Where the file of all nodes is.</param>
    public static string Command(string folder) =>
        $"sed \"s/[$]{KubernetesDiscovery.NodePlaceholder[1..]}/${Variable}/g\" {folder}/{PrometheusNames.ConfigurationKey} "
        + $"> {Folder}/new && mv -f {Folder}/new {Folder}/{PrometheusNames.ConfigurationKey}";

    /// <summary>Once, before Prometheus starts.</summary>
    public static V1Container First(V1Container prometheus, string folder, IEnumerable<V1VolumeMount> mounts) =>
        Container(prometheus, $"init-{LocalServer.ReloaderName}", Command(folder), mounts);

    /// <summary>As long as it runs. The operator has Prometheus load it, as everywhere, and sees whether it was the new one.</summary>
    public static V1Container Always(V1Container prometheus, string folder, IEnumerable<V1VolumeMount> mounts) =>
        Container(
            prometheus,
            LocalServer.ReloaderName,
            // A shell that is a container's first process ends on no signal that it does not ask for.
            $"trap 'exit 0' TERM\nwhile true; do\n  {Command(folder)}\n  sleep 2 & wait $!\ndone\n",
            mounts
        );

    /// <summary>The same where nobody outside the pod can have Prometheus load it.</summary>
    /// <param name="reload">Path of the request for that.</param>
    public static V1Container AlwaysLoaded(V1Container prometheus, string folder, string reload, IEnumerable<V1VolumeMount> mounts)
    {
        string[] files = [$"{Folder}/{PrometheusNames.ConfigurationKey}"];
        var container = PrometheusServer.Local.Reloader(prometheus, reload, files, [.. mounts, Mount(readOnly: false)], Command(folder));
        container.Env = [NodeName];
        return container;
    }

    private static V1Container Container(V1Container prometheus, string name, string script, IEnumerable<V1VolumeMount> mounts) =>
        new()
        {
            Name = name,
            Image = prometheus.Image,
            ImagePullPolicy = prometheus.ImagePullPolicy,
            Command = ["sh", "-c", script],
            Env = [NodeName],
            SecurityContext = prometheus.SecurityContext,
            TerminationMessagePolicy = prometheus.TerminationMessagePolicy,
            VolumeMounts = [.. mounts, Mount(readOnly: false)],
        };
}
