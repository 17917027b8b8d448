using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Live.Access;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.Rendering;
using GitOpsOperator.Reconcile.Serving;
using k8s.Models;
using static GitOpsOperator.Reconcile.Rendering.KubernetesFields;

namespace GitOpsOperator.Domains.Alertmanager.Rendering;

public static partial class AlertmanagerRendering
{
    private const string ConfigurationVolume = "config-volume";

    private static V1PodSpec PodSpec(AlertmanagerDesired desired)
    {
        var pod = PodFields.Render(desired.Spec, terminationGracePeriod: 120);
        pod.Containers = [.. ContainerPatches.Apply([.. Containers(desired)], desired.Spec["containers"])];
        pod.Volumes = [.. Volumes(desired)];
        return pod;
    }

    /// <summary>Returns the configuration files that Alertmanager reads at startup, each with the name of its volume.</summary>
    internal static IEnumerable<(string Volume, PodFile File)> PodFiles(AlertmanagerDesired desired)
    {
        if (AlertmanagerServer.Web(desired.Spec) is { } web)
        {
            yield return (WebConfiguration.VolumeName, web);
        }

        if (ClusterTls.Render(desired.Spec, desired.Version) is { } gossip)
        {
            yield return (ClusterTls.VolumeName, gossip);
        }
    }

    private static IEnumerable<V1Container> Containers(AlertmanagerDesired desired)
    {
        var alertmanager = Container(desired);
        yield return alertmanager;
        if (desired.ListensLocally)
        {
            yield return AlertmanagerServer.Local.Reloader(
                alertmanager,
                PathOf(desired, "-/reload"),
                [$"{ConfigurationFiles.Folder}/*"],
                [ReadOnly(ConfigurationVolume, ConfigurationFiles.Folder)]
            );
        }
    }

    private static V1Container Container(AlertmanagerDesired desired)
    {
        var spec = desired.Spec;
        return new()
        {
            Name = "alertmanager",
            Image = spec["image"].NonEmptyText ?? $"{AlertmanagerDocument.DefaultImageRepository}:v{desired.Version}",
            ImagePullPolicy = spec["imagePullPolicy"].NonEmptyText,
            Args = [.. AlertmanagerArguments.Render(desired)],
            Env =
            [
                new V1EnvVar
                {
                    Name = "POD_IP",
                    ValueFrom = new V1EnvVarSource { FieldRef = new V1ObjectFieldSelector { FieldPath = "status.podIP" } },
                },
            ],
            Ports =
            [
                .. desired.ListensLocally
                    ? (V1ContainerPort[])[]
                    : [ContainerPort(spec["portName"].NonEmptyText ?? "web", AlertmanagerNames.WebPort, "TCP")],
                ContainerPort("mesh-tcp", AlertmanagerNames.ClusterPort, "TCP"),
                ContainerPort("mesh-udp", AlertmanagerNames.ClusterPort, "UDP"),
            ],
            Resources = new V1ResourceRequirements
            {
                Requests = Quantities(spec["resources"]["requests"]),
                Limits = Quantities(spec["resources"]["limits"]),
            },
            SecurityContext = new V1SecurityContext
            {
                AllowPrivilegeEscalation = false,
                ReadOnlyRootFilesystem = true,
                Capabilities = new V1Capabilities { Drop = ["ALL"] },
            },
            ReadinessProbe = Probe(desired, "-/ready", delay: 3),
            LivenessProbe = Probe(desired, "-/healthy", delay: null),
            TerminationMessagePolicy = "FallbackToLogsOnError",
            VolumeMounts = [.. Mounts(desired)],
        };
    }

    private static V1ContainerPort ContainerPort(string name, int port, string protocol) =>
        new()
        {
            Name = name,
            ContainerPort = port,
            Protocol = protocol,
        };

    private static V1Probe Probe(AlertmanagerDesired desired, string path, int? delay) =>
        new()
        {
            Exec = desired.ListensLocally ? AlertmanagerServer.Local.CreateProbe(PathOf(desired, path)) : null,
            HttpGet = desired.ListensLocally
                ? null
                : new V1HTTPGetAction
                {
                    Path = PathOf(desired, path),
                    Port = AlertmanagerNames.WebPort,
                    Scheme = WebConfiguration.IsEncrypted(desired.Spec) ? "HTTPS" : "HTTP",
                },
            InitialDelaySeconds = delay,
            PeriodSeconds = 5,
            TimeoutSeconds = 3,
            FailureThreshold = 10,
            SuccessThreshold = 1,
        };

    private static string PathOf(AlertmanagerDesired desired, string path) =>
        desired.RoutePrefix.Length == 0 ? $"/{path}" : $"/{desired.RoutePrefix}/{path}";

    /// <summary>
    /// Returns the volume mounts. Only whole directories are mounted, because the kubelet does not update individually mounted files.
    /// </summary>
    private static IEnumerable<V1VolumeMount> Mounts(AlertmanagerDesired desired)
    {
        var spec = desired.Spec;
        yield return ReadOnly(ConfigurationVolume, ConfigurationFiles.Folder);
        foreach (var (volume, file) in PodFiles(desired))
        {
            yield return file.Mount(volume);
        }

        yield return new()
        {
            Name = VolumeName(desired),
            MountPath = AlertmanagerNames.DataFolder,
            SubPath = ClaimOf(desired) is not null && spec["storage"]["disableMountSubPath"].Boolean != true ? "alertmanager-db" : null,
        };
        foreach (var mount in PodFields.Mounts(spec, "/etc/alertmanager"))
        {
            yield return mount;
        }
    }

    private static V1VolumeMount ReadOnly(string volume, string path) =>
        new()
        {
            Name = volume,
            MountPath = path,
            ReadOnlyProperty = true,
        };

    private static IEnumerable<V1Volume> Volumes(AlertmanagerDesired desired)
    {
        var spec = desired.Spec;
        yield return new()
        {
            Name = ConfigurationVolume,
            Secret = new V1SecretVolumeSource { SecretName = desired.Names.Configuration },
        };
        foreach (var (volume, file) in PodFiles(desired))
        {
            yield return file.Volume(volume);
        }

        if (ClaimOf(desired) is null)
        {
            yield return StorageFields.Unclaimed(spec["storage"], VolumeName(desired));
        }

        foreach (var volume in PodFields.Volumes(spec))
        {
            yield return volume;
        }
    }

    private static string VolumeName(AlertmanagerDesired desired) =>
        StorageFields.ClaimName(desired.Spec["storage"], desired.Names.ClaimTemplate);
}
