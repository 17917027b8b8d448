using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Serving;
using k8s.Models;
using static GitOpsOperator.Reconcile.Rendering.KubernetesFields;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

public static partial class PrometheusRendering
{
    private const string ConfigurationFolder = "/etc/prometheus/config";
    private const string RuleFolder = "/etc/prometheus/rules";
    internal const string DataFolder = PrometheusNames.DataFolder;

    /// <summary>
    /// Returns the Prometheus version to deploy. This is the version in the manifest if one is set, otherwise the running version,
    /// otherwise the default version. Because the running version takes precedence over the default, changing the operator version never
    /// changes the Prometheus version. An accidental downgrade could leave Prometheus unable to read its stored data.
    /// </summary>
    public static PrometheusVersion VersionOf(PrometheusDesired desired) =>
        PrometheusVersion.TryParse(desired.Spec["version"].Text, out var version)
            ? version
            : desired.Running ?? SelectedObjects.DefaultVersion;

    private static V1PodSpec PodSpec(PrometheusDesired desired, int shard)
    {
        var pod = PodFields.Render(desired.Spec, terminationGracePeriod: 600);
        if (ZoneShards.FromSpec(desired.Spec) is { } zones)
        {
            // Schedule the shard in the zone whose targets it scrapes.
            pod.NodeSelector ??= new Dictionary<string, string>();
            pod.NodeSelector[ZoneShards.NodeLabel] = zones.ZoneOf(shard);
        }

        pod.AutomountServiceAccountToken ??= true;
        pod.TopologySpreadConstraints = SpreadConstraints(desired, shard);
        if (desired.OnEachNode)
        {
            var first = NodeConfiguration.First(Container(desired), ConfigurationFolder, FileMounts(desired));
            pod.InitContainers = [.. ContainerPatches.Apply([first], desired.Spec["initContainers"])];
        }

        pod.Containers = [.. ContainerPatches.Apply(Containers(desired), desired.Spec["containers"])];
        pod.Volumes = [.. Volumes(desired, shard)];
        return pod;
    }

    private static List<V1Container> Containers(PrometheusDesired desired)
    {
        var prometheus = Container(desired);
        List<V1Container> all = [prometheus];
        if (desired is { ListensLocally: true, OnEachNode: true })
        {
            all.Add(NodeConfiguration.AlwaysLoaded(prometheus, ConfigurationFolder, PathOf(desired, "-/reload"), FileMounts(desired)));
        }
        else if (desired.ListensLocally)
        {
            all.Add(
                PrometheusServer.Local.Reloader(
                    prometheus,
                    PathOf(desired, "-/reload"),
                    [$"{ConfigurationFolder}/*", $"{RuleFolder}/*/*"],
                    FileMounts(desired)
                )
            );
        }
        else if (desired.OnEachNode)
        {
            all.Add(NodeConfiguration.Always(prometheus, ConfigurationFolder, FileMounts(desired)));
        }

        if (ThanosSidecar.Render(desired, DataMount(desired)) is { } sidecar)
        {
            all.Add(sidecar);
        }

        return all;
    }

    private static V1Container Container(PrometheusDesired desired)
    {
        var spec = desired.Spec;
        var budget = Math.Max(60, spec["maximumStartupDurationSeconds"].WholeNumber ?? 900);
        return new()
        {
            Name = "prometheus",
            Image = spec["image"].NonEmptyText ?? $"{PrometheusDocument.DefaultImageRepository}:v{VersionOf(desired)}",
            ImagePullPolicy = spec["imagePullPolicy"].NonEmptyText,
            Args =
            [
                .. PrometheusArguments.Render(
                    desired,
                    $"{(desired.OnEachNode ? NodeConfiguration.Folder : ConfigurationFolder)}/{PrometheusNames.ConfigurationKey}",
                    PrometheusNames.DataFolder
                ),
            ],

            // Prometheus expands POD_NAME in its external labels.
            Env =
            [
                new V1EnvVar
                {
                    Name = "POD_NAME",
                    ValueFrom = new V1EnvVarSource { FieldRef = new V1ObjectFieldSelector { FieldPath = "metadata.name" } },
                },
            ],
            Ports = desired.ListensLocally
                ? null
                :
                [
                    new V1ContainerPort
                    {
                        Name = spec["portName"].NonEmptyText ?? "web",
                        ContainerPort = PrometheusNames.WebPort,
                        Protocol = "TCP",
                    },
                ],
            Resources = new V1ResourceRequirements
            {
                Requests = Quantities(spec["resources"]["requests"]),
                Limits = Quantities(spec["resources"]["limits"]),
                Claims = Own<List<Corev1ResourceClaim>>(spec["resources"]["claims"]),
            },
            SecurityContext = new V1SecurityContext
            {
                AllowPrivilegeEscalation = false,
                ReadOnlyRootFilesystem = true,
                Capabilities = new V1Capabilities { Drop = ["ALL"] },
            },

            // Replaying the write-ahead log can be slow. This probe allows the same total startup time as prometheus-operator's probe, but
            // it runs more often.
            StartupProbe = Probe(desired, "-/ready", period: 5, failures: (int)((budget + 4) / 5)),
            ReadinessProbe = Probe(desired, "-/ready", period: 5, failures: 3),
            LivenessProbe = Probe(desired, "-/healthy", period: 5, failures: 6),
            TerminationMessagePolicy = "FallbackToLogsOnError",
            VolumeMounts = [.. Mounts(desired)],
        };
    }

    private static V1Probe Probe(PrometheusDesired desired, string path, int period, int failures) =>
        new()
        {
            Exec = desired.ListensLocally ? PrometheusServer.Local.CreateProbe(PathOf(desired, path)) : null,
            HttpGet = desired.ListensLocally
                ? null
                : new V1HTTPGetAction
                {
                    Path = PathOf(desired, path),
                    Port = PrometheusNames.WebPort,
                    Scheme = WebConfiguration.IsEncrypted(desired.Spec) ? "HTTPS" : "HTTP",
                },
            PeriodSeconds = period,
            TimeoutSeconds = 3,
            FailureThreshold = failures,
            SuccessThreshold = 1,
        };

    private static string PathOf(PrometheusDesired desired, string path) =>
        desired.RoutePrefix.Length == 0 ? $"/{path}" : $"/{desired.RoutePrefix}/{path}";
}
