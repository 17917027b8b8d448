using GitOpsOperator.Domains.Alertmanager.Live.Access;
using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.Monitoring.Rendering.Containers;
using GitOpsOperator.Monitoring.Spec.Pods;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Rendering;

internal sealed class AlertmanagerPod(AlertmanagerDesired desired)
{
    private const string ConfigurationVolume = "config-volume";

    private readonly ServerContainer _server = new(desired, AlertmanagerServer.Container);

    private static V1VolumeMount ConfigurationMount => PodFields.MountReadOnly(ConfigurationVolume, ConfigurationFiles.Folder);

    public ServerPod Render()
    {
        var startupFiles = ListStartupFiles().ToList();
        var alertmanager = RenderContainer(startupFiles.Select(startupFile => startupFile.File.RenderMount(startupFile.Volume)));
        var pod = PodFields.Render(desired.Spec, terminationGracePeriod: 120);
        V1Container[] containers = desired.ListensLocally ? [alertmanager, RenderReloader(alertmanager)] : [alertmanager];
        pod.Containers = [.. ContainerPatches.Apply(containers, desired.Spec["containers"])];
        pod.Containers[0].Resources ??= new();
        AddDefaultMemoryRequest(pod.Containers[0].Resources);
        pod.Volumes =
        [
            new()
            {
                Name = ConfigurationVolume,
                Secret = new V1SecretVolumeSource { SecretName = desired.Names.GetSecretName(0) },
            },
            .. startupFiles.Select(startupFile => startupFile.File.RenderVolume(startupFile.Volume)),
            .. _server.DataVolumes,
            .. PodFields.RenderVolumes(desired.Spec),
        ];
        return new(pod, desired.Version.ToString(), startupFiles.Select(startupFile => startupFile.File));
    }

    private IEnumerable<StartupFile> ListStartupFiles()
    {
        if (AlertmanagerServer.RenderWebConfig(desired.Spec) is { } webConfigFile)
        {
            yield return new(WebConfiguration.VolumeName, webConfigFile);
        }

        if (ClusterTls.Render(desired.Spec, desired.Version) is { } clusterTlsFile)
        {
            yield return new(ClusterTls.VolumeName, clusterTlsFile);
        }
    }

    private V1Container RenderContainer(IEnumerable<V1VolumeMount> startupFileMounts)
    {
        var container = _server.Create($"{AlertmanagerManifest.DefaultImageRepository}:v{desired.Version}");

        container.Args = [.. AlertmanagerArguments.Render(desired)];
        container.Env = [ServerContainer.RenderPodVariable("POD_IP", "status.podIP")];
        container.Ports =
        [
            .. _server.WebPorts,
            ServerContainer.RenderPort("mesh-tcp", AlertmanagerNames.ClusterPort, "TCP"),
            ServerContainer.RenderPort("mesh-udp", AlertmanagerNames.ClusterPort, "UDP"),
        ];
        container.ReadinessProbe = _server.RenderProbe("-/ready", failureThreshold: 10, initialDelaySeconds: 3);
        container.LivenessProbe = _server.RenderProbe("-/healthy", failureThreshold: 10);
        container.VolumeMounts =
        [
            ConfigurationMount,
            .. startupFileMounts,
            _server.RenderDataMount(AlertmanagerNames.DataFolder),
            .. PodFields.RenderMounts(desired.Spec, "/etc/alertmanager"),
        ];
        return container;
    }

    /// <summary>Applies prometheus-operator's default. Without a request, the pod is among the first that the kubelet evicts.</summary>
    private static void AddDefaultMemoryRequest(V1ResourceRequirements resources)
    {
        var request = new ResourceQuantity("200Mi");
        var exceedsLimit =
            resources.Limits is { } limits && limits.TryGetValue("memory", out var limit) && limit.ToDecimal() < request.ToDecimal();
        if (!exceedsLimit)
        {
            resources.Requests ??= new Dictionary<string, ResourceQuantity>();
            resources.Requests.TryAdd("memory", request);
        }
    }

    private V1Container RenderReloader(V1Container alertmanager) =>
        AlertmanagerServer.Local.RenderReloader(
            alertmanager,
            _server.GetUrlPath("-/reload"),
            [$"{ConfigurationFiles.Folder}/*"],
            [ConfigurationMount]
        );

    private sealed record StartupFile(string Volume, PodFile File);
}
