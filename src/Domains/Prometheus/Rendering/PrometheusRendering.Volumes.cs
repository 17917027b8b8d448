using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Reconcile.Serving;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

public static partial class PrometheusRendering
{
    /// <summary>
    /// Returns the mounts for the configuration, rules and jobs. Whole folders are mounted, because the kubelet does not update
    /// individually mounted files.
    /// </summary>
    private static IEnumerable<V1VolumeMount> FileMounts(PrometheusDesired desired)
    {
        var names = desired.Names;
        yield return new()
        {
            Name = "config",
            MountPath = ConfigurationFolder,
            ReadOnlyProperty = true,
        };

        // Mount the same Secret again at the path that prometheus-operator uses for certificates.
        yield return new()
        {
            Name = "config",
            MountPath = TlsSettings.AssetFolder,
            ReadOnlyProperty = true,
        };
        for (var index = 0; index < desired.Layout.RuleMaps; index++)
        {
            yield return new()
            {
                Name = names.RuleVolume(index),
                MountPath = $"{RuleFolder}/{names.RuleFolder(index)}",
                ReadOnlyProperty = true,
            };
        }

        if (desired.Layout.JobSecrets > 0)
        {
            yield return new()
            {
                Name = PrometheusLayout.JobVolume,
                MountPath = JobFiles.Folder,
                ReadOnlyProperty = true,
            };
        }
    }

    private static IEnumerable<V1VolumeMount> Mounts(PrometheusDesired desired)
    {
        var spec = desired.Spec;
        foreach (var mount in FileMounts(desired))
        {
            yield return mount;
        }

        if (desired.OnEachNode)
        {
            yield return NodeConfiguration.Mount(readOnly: true);
        }

        if (PrometheusServer.Web(spec) is { } web)
        {
            yield return web.Mount(WebConfiguration.VolumeName);
        }

        yield return DataMount(desired);
        if (LogVolume.IsNeeded(desired))
        {
            yield return LogVolume.Mount;
        }

        foreach (var mount in PodFields.Mounts(spec, "/etc/prometheus"))
        {
            yield return mount;
        }
    }

    private static V1VolumeMount DataMount(PrometheusDesired desired) =>
        new()
        {
            Name = ClaimName(desired),
            MountPath = DataFolder,
            SubPath =
                ClaimTemplateOf(desired) is not null && desired.Spec["storage"]["disableMountSubPath"].Boolean != true
                    ? "prometheus-db"
                    : null,
        };

    private static IEnumerable<V1Volume> Volumes(PrometheusDesired desired, int shard)
    {
        var names = desired.Names;
        var spec = desired.Spec;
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

        if (PrometheusServer.Web(spec) is { } web)
        {
            yield return web.Volume(WebConfiguration.VolumeName);
        }

        if (ClaimTemplateOf(desired) is null)
        {
            yield return StorageFields.Unclaimed(spec["storage"], ClaimName(desired));
        }

        if (LogVolume.IsNeeded(desired))
        {
            yield return LogVolume.Volume;
        }

        foreach (var volume in PodFields.Volumes(spec))
        {
            yield return volume;
        }
    }
}
