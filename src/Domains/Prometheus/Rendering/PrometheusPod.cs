using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Serving;
using k8s.Models;
using static GitOpsOperator.Reconcile.Rendering.KubernetesFields;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

/// <summary>Renders the placement, containers and volumes of a shard's pod.</summary>
/// <param name="selector">The labels that select the shard's pods.</param>
internal sealed class PrometheusPod(PrometheusDesired desired, int shard, Dictionary<string, string> selector)
{
    public const string ShardLabel = "operator.prometheus.io/shard";

    public const string ConfigurationFolder = "/etc/prometheus/config";
    public const string RuleFolder = "/etc/prometheus/rules";

    private readonly ServerContainer _server = new(desired, PrometheusServer.Container);
    private readonly PodFile? _web = PrometheusServer.Web(desired.Spec);

    private V1VolumeMount DataMount => _server.DataMount(PrometheusNames.DataFolder);

    public ServerPod Render()
    {
        var pod = PodFields.Render(desired.Spec, terminationGracePeriod: 600);
        if (ZoneShards.FromSpec(desired.Spec) is { } zones)
        {
            // Schedule the shard in the zone whose targets it scrapes.
            pod.NodeSelector ??= new Dictionary<string, string>();
            pod.NodeSelector[ZoneShards.NodeLabel] = zones.ZoneOf(shard);
        }

        pod.AutomountServiceAccountToken ??= true;
        pod.TopologySpreadConstraints = SpreadConstraints();
        if (desired.OnEachNode)
        {
            var first = NodeConfiguration.First(Container(), ConfigurationFolder, FileMounts());
            pod.InitContainers = [.. ContainerPatches.Apply([first], desired.Spec["initContainers"])];
        }

        pod.Containers = [.. ContainerPatches.Apply(Containers(), desired.Spec["containers"])];
        pod.Volumes = [.. Volumes()];
        return new(pod, PrometheusRendering.VersionOf(desired).ToString(), _web is null ? [] : [_web]);
    }

    private List<V1Container> Containers()
    {
        var prometheus = Container();
        List<V1Container> all = [prometheus];
        if (desired is { ListensLocally: true, OnEachNode: true })
        {
            all.Add(NodeConfiguration.AlwaysLoaded(prometheus, ConfigurationFolder, _server.PathOf("-/reload"), FileMounts()));
        }
        else if (desired.ListensLocally)
        {
            all.Add(
                PrometheusServer.Local.Reloader(
                    prometheus,
                    _server.PathOf("-/reload"),
                    [$"{ConfigurationFolder}/*", $"{RuleFolder}/*/*"],
                    FileMounts()
                )
            );
        }
        else if (desired.OnEachNode)
        {
            all.Add(NodeConfiguration.Always(prometheus, ConfigurationFolder, FileMounts()));
        }

        if (ThanosSidecar.Render(desired, DataMount) is { } sidecar)
        {
            all.Add(sidecar);
        }

        return all;
    }

    private V1Container Container()
    {
        var configuration = $"{(desired.OnEachNode ? NodeConfiguration.Folder : ConfigurationFolder)}/{PrometheusNames.ConfigurationKey}";
        var container = _server.Create($"{PrometheusDocument.DefaultImageRepository}:v{PrometheusRendering.VersionOf(desired)}");
        container.Args = [.. PrometheusArguments.Render(desired, configuration, PrometheusNames.DataFolder)];

        // Prometheus expands POD_NAME in its external labels.
        container.Env = [ServerContainer.PodVariable("POD_NAME", "metadata.name")];
        container.Ports = desired.ListensLocally ? null : [.. _server.WebPorts];
        container.Resources.Claims = Own<List<Corev1ResourceClaim>>(desired.Spec["resources"]["claims"]);

        // Replaying the write-ahead log can be slow. This probe allows the same total startup time as prometheus-operator's probe, but it
        // runs more often.
        var startupSeconds = Math.Max(60, desired.Spec["maximumStartupDurationSeconds"].WholeNumber ?? 900);
        container.StartupProbe = _server.Probe("-/ready", failures: (int)((startupSeconds + 4) / 5));
        container.ReadinessProbe = _server.Probe("-/ready", failures: 3);
        container.LivenessProbe = _server.Probe("-/healthy", failures: 6);
        container.VolumeMounts =
        [
            .. FileMounts(),
            .. desired.OnEachNode ? [NodeConfiguration.Mount(readOnly: true)] : Array.Empty<V1VolumeMount>(),
            .. _web is null ? Array.Empty<V1VolumeMount>() : [_web.Mount(WebConfiguration.VolumeName)],
            DataMount,
            .. LogVolume.IsNeeded(desired) ? [LogVolume.Mount] : Array.Empty<V1VolumeMount>(),
            .. PodFields.Mounts(desired.Spec, "/etc/prometheus"),
        ];
        return container;
    }

    /// <summary>Returns the mounts for the configuration, rules and jobs.</summary>
    private IEnumerable<V1VolumeMount> FileMounts()
    {
        yield return PodFields.ReadOnly("config", ConfigurationFolder);

        // Mount the same Secret again at the path that prometheus-operator uses for certificates.
        yield return PodFields.ReadOnly("config", TlsSettings.AssetFolder);
        for (var index = 0; index < desired.Layout.RuleMaps; index++)
        {
            yield return PodFields.ReadOnly(desired.Names.RuleVolume(index), $"{RuleFolder}/{desired.Names.RuleFolder(index)}");
        }

        if (desired.Layout.JobSecrets > 0)
        {
            yield return PodFields.ReadOnly(PrometheusLayout.JobVolume, JobFiles.Folder);
        }
    }

    private IEnumerable<V1Volume> Volumes()
    {
        var names = desired.Names;
        yield return new()
        {
            Name = "config",
            Secret = new V1SecretVolumeSource { SecretName = names.Configuration(shard) },
        };
        for (var index = 0; index < desired.Layout.RuleMaps; index++)
        {
            yield return new()
            {
                Name = names.RuleVolume(index),
                ConfigMap = new V1ConfigMapVolumeSource { Name = names.Rules(index), Optional = true },
            };
        }

        if (desired.Layout.JobSecrets > 0)
        {
            yield return new()
            {
                Name = PrometheusLayout.JobVolume,
                Projected = new V1ProjectedVolumeSource
                {
                    Sources =
                    [
                        .. Enumerable
                            .Range(0, desired.Layout.JobSecrets)
                            .Select(index => new V1VolumeProjection
                            {
                                Secret = new V1SecretProjection { Name = names.Jobs(shard, index), Optional = true },
                            }),
                    ],
                },
            };
        }

        if (desired.OnEachNode)
        {
            yield return NodeConfiguration.Volume;
        }

        if (_web is not null)
        {
            yield return _web.Volume(WebConfiguration.VolumeName);
        }

        foreach (var volume in _server.DataVolumes)
        {
            yield return volume;
        }

        if (LogVolume.IsNeeded(desired))
        {
            yield return LogVolume.Volume;
        }

        foreach (var volume in PodFields.Volumes(desired.Spec))
        {
            yield return volume;
        }
    }

    /// <summary>
    /// Renders the topology spread constraints. If <c>additionalLabelSelectors</c> is set, the constraint counts only the pods of this
    /// Prometheus or of this shard.
    /// </summary>
    private List<V1TopologySpreadConstraint>? SpreadConstraints()
    {
        var given = desired.Spec["topologySpreadConstraints"];
        var constraints = Own<List<V1TopologySpreadConstraint>>(given);
        foreach (var (constraint, field) in (constraints ?? []).Zip(given.Items))
        {
            if (field["additionalLabelSelectors"].Text is not { } counted)
            {
                continue;
            }

            constraint.LabelSelector ??= new();
            constraint.LabelSelector.MatchLabels ??= new Dictionary<string, string>();
            foreach (var (label, value) in selector.Where(entry => counted == "OnShard" || entry.Key != ShardLabel))
            {
                constraint.LabelSelector.MatchLabels[label] = value;
            }
        }

        return constraints;
    }
}
