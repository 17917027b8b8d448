using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Monitoring.Pods;
using GitOpsOperator.Monitoring.PodSpecs;
using k8s.Models;
using static GitOpsOperator.Monitoring.PodSpecs.KubernetesFields;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

internal sealed class PrometheusPod(PrometheusDesired desired, int shard, Dictionary<string, string> selector)
{
    public const string ShardLabel = "operator.prometheus.io/shard";

    public const string ConfigurationFolder = "/etc/prometheus/config";
    public const string RuleFolder = "/etc/prometheus/rules";

    private readonly ServerContainer _server = new(desired, PrometheusServer.Container);
    private readonly PodFile? _web = PrometheusServer.RenderWebConfig(desired.Spec);

    private V1VolumeMount DataMount => _server.RenderDataMount(PrometheusNames.DataFolder);

    public ServerPod Render()
    {
        var pod = PodFields.Render(desired.Spec, terminationGracePeriod: 600);
        if (ZoneShards.FromSpec(desired.Spec) is { } zones)
        {
            // Schedule the shard in the zone whose targets it scrapes.
            pod.NodeSelector ??= new Dictionary<string, string>();
            pod.NodeSelector[ZoneShards.NodeLabel] = zones.GetZone(shard);
        }

        pod.AutomountServiceAccountToken ??= true;
        pod.TopologySpreadConstraints = RenderSpreadConstraints();
        if (desired.OnEachNode)
        {
            var initContainer = NodeConfiguration.CreateInitContainer(RenderContainer(), ConfigurationFolder, RenderFileMounts());
            pod.InitContainers = [.. ContainerPatches.Apply([initContainer], desired.Spec["initContainers"])];
        }

        pod.Containers = [.. ContainerPatches.Apply(RenderContainers(), desired.Spec["containers"])];
        pod.Volumes = [.. RenderVolumes()];
        return new(pod, PrometheusRendering.GetVersion(desired).ToString(), _web is null ? [] : [_web]);
    }

    private List<V1Container> RenderContainers()
    {
        var prometheus = RenderContainer();
        List<V1Container> containers = [prometheus];
        if (desired is { ListensLocally: true, OnEachNode: true })
        {
            var reloadPath = _server.GetUrlPath("-/reload");
            containers.Add(NodeConfiguration.CreateReloadingSidecar(prometheus, ConfigurationFolder, reloadPath, RenderFileMounts()));
        }
        else if (desired.ListensLocally)
        {
            string[] files = [$"{ConfigurationFolder}/*", $"{RuleFolder}/*/*"];
            containers.Add(PrometheusServer.Local.RenderReloader(prometheus, _server.GetUrlPath("-/reload"), files, RenderFileMounts()));
        }
        else if (desired.OnEachNode)
        {
            containers.Add(NodeConfiguration.CreateSidecar(prometheus, ConfigurationFolder, RenderFileMounts()));
        }

        if (ThanosSidecar.Render(desired, DataMount) is { } sidecar)
        {
            containers.Add(sidecar);
        }

        return containers;
    }

    private V1Container RenderContainer()
    {
        var configuration = $"{(desired.OnEachNode ? NodeConfiguration.Folder : ConfigurationFolder)}/{PrometheusNames.ConfigurationKey}";
        var container = _server.Create($"{PrometheusManifest.DefaultImageRepository}:v{PrometheusRendering.GetVersion(desired)}");
        container.Args = [.. PrometheusArguments.Render(desired, configuration, PrometheusNames.DataFolder)];

        // Prometheus expands POD_NAME in its external labels.
        container.Env = [ServerContainer.RenderPodVariable("POD_NAME", "metadata.name")];
        container.Ports = desired.ListensLocally ? null : [.. _server.WebPorts];
        container.Resources.Claims = ReadAs<List<Corev1ResourceClaim>>(desired.Spec["resources"]["claims"]);

        // Replaying the write-ahead log can be slow. This probe allows the same total startup time as prometheus-operator's probe, but it
        // runs more often.
        var startupSeconds = Math.Max(60, desired.Spec["maximumStartupDurationSeconds"].WholeNumber ?? 900);
        container.StartupProbe = _server.RenderProbe("-/ready", failures: (int)((startupSeconds + 4) / 5));
        container.ReadinessProbe = _server.RenderProbe("-/ready", failures: 3);
        container.LivenessProbe = _server.RenderProbe("-/healthy", failures: 6);
        container.VolumeMounts =
        [
            .. RenderFileMounts(),
            .. desired.OnEachNode ? [NodeConfiguration.CreateMount(readOnly: true)] : Array.Empty<V1VolumeMount>(),
            .. _web is null ? Array.Empty<V1VolumeMount>() : [_web.RenderMount(WebConfiguration.VolumeName)],
            DataMount,
            .. LogVolume.IsNeeded(desired) ? [LogVolume.Mount] : Array.Empty<V1VolumeMount>(),
            .. PodFields.RenderMounts(desired.Spec, "/etc/prometheus"),
        ];
        return container;
    }

    private IEnumerable<V1VolumeMount> RenderFileMounts()
    {
        yield return PodFields.MountReadOnly("config", ConfigurationFolder);

        // Mount the same Secret again at the path that prometheus-operator uses for certificates.
        yield return PodFields.MountReadOnly("config", TlsSettings.AssetFolder);
        for (var index = 0; index < desired.Layout.RuleMaps; index++)
        {
            yield return PodFields.MountReadOnly(desired.Names.GetRuleVolume(index), $"{RuleFolder}/{desired.Names.GetRuleFolder(index)}");
        }

        if (desired.Layout.JobSecrets > 0)
        {
            yield return PodFields.MountReadOnly(PrometheusLayout.JobVolume, JobFiles.Folder);
        }
    }

    private IEnumerable<V1Volume> RenderVolumes()
    {
        var names = desired.Names;
        yield return new()
        {
            Name = "config",
            Secret = new V1SecretVolumeSource { SecretName = names.GetSecretName(shard) },
        };
        for (var index = 0; index < desired.Layout.RuleMaps; index++)
        {
            yield return new()
            {
                Name = names.GetRuleVolume(index),
                ConfigMap = new V1ConfigMapVolumeSource { Name = names.GetRuleMap(index), Optional = true },
            };
        }

        if (desired.Layout.JobSecrets > 0)
        {
            var jobSecrets = Enumerable
                .Range(0, desired.Layout.JobSecrets)
                .Select(index => new V1SecretProjection { Name = names.GetJobSecret(shard, index), Optional = true });
            yield return new()
            {
                Name = PrometheusLayout.JobVolume,
                Projected = new() { Sources = [.. jobSecrets.Select(secret => new V1VolumeProjection { Secret = secret })] },
            };
        }

        if (desired.OnEachNode)
        {
            yield return NodeConfiguration.Volume;
        }

        if (_web is not null)
        {
            yield return _web.RenderVolume(WebConfiguration.VolumeName);
        }

        foreach (var volume in _server.DataVolumes)
        {
            yield return volume;
        }

        if (LogVolume.IsNeeded(desired))
        {
            yield return LogVolume.Volume;
        }

        foreach (var volume in PodFields.RenderVolumes(desired.Spec))
        {
            yield return volume;
        }
    }

    private List<V1TopologySpreadConstraint>? RenderSpreadConstraints()
    {
        var constraintSpecs = desired.Spec["topologySpreadConstraints"];
        var constraints = ReadAs<List<V1TopologySpreadConstraint>>(constraintSpecs);
        foreach (var (constraint, field) in (constraints ?? []).Zip(constraintSpecs.Items))
        {
            if (field["additionalLabelSelectors"].Text is not { } scope)
            {
                continue;
            }

            constraint.LabelSelector ??= new();
            constraint.LabelSelector.MatchLabels ??= new Dictionary<string, string>();
            foreach (var (label, value) in selector.Where(entry => scope == "OnShard" || entry.Key != ShardLabel))
            {
                constraint.LabelSelector.MatchLabels[label] = value;
            }
        }

        return constraints;
    }
}
