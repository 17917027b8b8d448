using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;
using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.Monitoring.Rendering.Containers;
using GitOpsOperator.Monitoring.Spec.Pods;
using k8s.Models;
using static GitOpsOperator.Monitoring.Spec.Pods.KubernetesFields;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

internal sealed class PrometheusPod(PrometheusDesired desired, int shard, Dictionary<string, string> selector)
{
    public const string ShardLabel = "operator.prometheus.io/shard";

    public const string ConfigurationFolder = "/etc/prometheus/config";
    public const string RuleFolder = "/etc/prometheus/rules";

    private readonly ServerContainer _serverContainer = new(desired, PrometheusServer.Container);
    private readonly PodFile? _webConfig = PrometheusServer.RenderWebConfig(desired.Spec);

    private V1VolumeMount DataMount => _serverContainer.RenderDataMount(PrometheusNames.DataFolder);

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
            var initContainer = NodeConfiguration.CreateInitContainer(RenderPrometheusContainer(), ConfigurationFolder, RenderFileMounts());
            pod.InitContainers = [.. ContainerPatches.Apply([initContainer], desired.Spec["initContainers"])];
        }

        pod.Containers = [.. ContainerPatches.Apply(RenderContainers(), desired.Spec["containers"])];
        pod.Volumes = [.. RenderVolumes()];
        var version = PrometheusRendering.GetVersion(desired).ToString();
        return new ServerPod(pod, version, _webConfig is null ? [] : [_webConfig]);
    }

    private List<V1Container> RenderContainers()
    {
        var prometheus = RenderPrometheusContainer();
        List<V1Container> containers = [prometheus];
        if (desired is { ListensLocally: true, OnEachNode: true })
        {
            var reloadPath = _serverContainer.GetUrlPath("-/reload");
            containers.Add(NodeConfiguration.CreateReloadingSidecar(prometheus, ConfigurationFolder, reloadPath, RenderFileMounts()));
        }
        else if (desired.ListensLocally)
        {
            string[] watchedFiles = [$"{ConfigurationFolder}/*", $"{RuleFolder}/*/*"];
            containers.Add(
                PrometheusServer.Local.RenderReloader(prometheus, _serverContainer.GetUrlPath("-/reload"), watchedFiles, RenderFileMounts())
            );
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

    private V1Container RenderPrometheusContainer()
    {
        var configurationFolder = desired.OnEachNode ? NodeConfiguration.Folder : ConfigurationFolder;
        var configurationPath = $"{configurationFolder}/{PrometheusNames.ConfigurationKey}";
        var container = _serverContainer.Create($"{PrometheusManifest.DefaultImageRepository}:v{PrometheusRendering.GetVersion(desired)}");
        container.Args = [.. PrometheusArguments.Render(desired, configurationPath, PrometheusNames.DataFolder)];

        // Prometheus expands POD_NAME in its external labels.
        container.Env = [ServerContainer.RenderPodVariable("POD_NAME", "metadata.name")];
        container.Ports = desired.ListensLocally ? null : [.. _serverContainer.WebPorts];
        container.Resources.Claims = ReadAs<List<Corev1ResourceClaim>>(desired.Spec["resources"]["claims"]);
        container.StartupProbe = _serverContainer.RenderProbe("-/ready", failureThreshold: ComputeStartupFailureThreshold());
        container.ReadinessProbe = _serverContainer.RenderProbe("-/ready", failureThreshold: 3);
        container.LivenessProbe = _serverContainer.RenderProbe("-/healthy", failureThreshold: 6);
        container.VolumeMounts = RenderPrometheusMounts();
        return container;
    }

    /// <summary>
    /// Replaying the write-ahead log can be slow. The startup probe allows the same total time as prometheus-operator's probe, but it runs
    /// more often.
    /// </summary>
    private int ComputeStartupFailureThreshold()
    {
        const int MinStartupSeconds = 60;
        const int DefaultStartupSeconds = 900;
        const int ProbePeriodSeconds = 5;

        var startupSeconds = Math.Max(
            MinStartupSeconds,
            desired.Spec["maximumStartupDurationSeconds"].WholeNumber ?? DefaultStartupSeconds
        );
        var periodsRoundedUp = (startupSeconds + ProbePeriodSeconds - 1) / ProbePeriodSeconds;
        return (int)periodsRoundedUp;
    }

    private List<V1VolumeMount> RenderPrometheusMounts()
    {
        var mounts = RenderFileMounts().ToList();
        if (desired.OnEachNode)
        {
            mounts.Add(NodeConfiguration.CreateMount(readOnly: true));
        }

        if (_webConfig is not null)
        {
            mounts.Add(_webConfig.RenderMount(WebConfiguration.VolumeName));
        }

        mounts.Add(DataMount);
        if (LogVolume.IsNeeded(desired))
        {
            mounts.Add(LogVolume.Mount);
        }

        mounts.AddRange(PodFields.RenderMounts(desired.Spec, "/etc/prometheus"));
        return mounts;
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

        if (_webConfig is not null)
        {
            yield return _webConfig.RenderVolume(WebConfiguration.VolumeName);
        }

        foreach (var volume in _serverContainer.DataVolumes)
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
        foreach (var (constraint, constraintSpec) in (constraints ?? []).Zip(constraintSpecs.Items))
        {
            if (constraintSpec["additionalLabelSelectors"].Text is { } selectorScope)
            {
                AddSelectorLabels(constraint, includesShardLabel: selectorScope == "OnShard");
            }
        }

        return constraints;
    }

    private void AddSelectorLabels(V1TopologySpreadConstraint constraint, bool includesShardLabel)
    {
        constraint.LabelSelector ??= new();
        constraint.LabelSelector.MatchLabels ??= new Dictionary<string, string>();
        foreach (var (labelName, labelValue) in selector.Where(label => includesShardLabel || label.Key != ShardLabel))
        {
            constraint.LabelSelector.MatchLabels[labelName] = labelValue;
        }
    }
}
