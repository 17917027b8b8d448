using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Live.Access;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Monitoring.Pods;
using GitOpsOperator.Monitoring.PodSpecs;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Rendering;

internal sealed class AlertmanagerPod(AlertmanagerDesired desired)
{
    private const string ConfigurationVolume = "config-volume";

    private readonly ServerContainer _server = new(desired, AlertmanagerServer.Container);

    private static V1VolumeMount ConfigurationMount => PodFields.MountReadOnly(ConfigurationVolume, ConfigurationFiles.Folder);

    public ServerPod Render()
    {
        var files = ListStartupFiles().ToList();
        var alertmanager = RenderContainer(files.Select(entry => entry.File.RenderMount(entry.Volume)));
        var pod = PodFields.Render(desired.Spec, terminationGracePeriod: 120);
        V1Container[] containers = desired.ListensLocally ? [alertmanager, RenderReloader(alertmanager)] : [alertmanager];
        pod.Containers = [.. ContainerPatches.Apply(containers, desired.Spec["containers"])];
        pod.Containers[0].Resources ??= new();
        RequestMemory(pod.Containers[0].Resources);
        pod.Volumes =
        [
            new()
            {
                Name = ConfigurationVolume,
                Secret = new V1SecretVolumeSource { SecretName = desired.Names.GetSecretName(0) },
            },
            .. files.Select(entry => entry.File.RenderVolume(entry.Volume)),
            .. _server.DataVolumes,
            .. PodFields.RenderVolumes(desired.Spec),
        ];
        return new(pod, desired.Version.ToString(), files.Select(entry => entry.File));
    }

    private IEnumerable<(string Volume, PodFile File)> ListStartupFiles()
    {
        if (AlertmanagerServer.RenderWebConfig(desired.Spec) is { } web)
        {
            yield return (WebConfiguration.VolumeName, web);
        }

        if (ClusterTls.Render(desired.Spec, desired.Version) is { } gossip)
        {
            yield return (ClusterTls.VolumeName, gossip);
        }
    }

    private V1Container RenderContainer(IEnumerable<V1VolumeMount> startupFiles)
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
        container.ReadinessProbe = _server.RenderProbe("-/ready", failures: 10, delay: 3);
        container.LivenessProbe = _server.RenderProbe("-/healthy", failures: 10);
        container.VolumeMounts =
        [
            ConfigurationMount,
            .. startupFiles,
            _server.RenderDataMount(AlertmanagerNames.DataFolder),
            .. PodFields.RenderMounts(desired.Spec, "/etc/alertmanager"),
        ];
        return container;
    }

    /// <summary>Applies prometheus-operator's default. Without a request, the pod is among the first that the kubelet evicts.</summary>
    private static void RequestMemory(V1ResourceRequirements resources)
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
}
