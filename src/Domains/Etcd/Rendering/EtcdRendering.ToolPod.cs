using System.Globalization;
using System.Text.Json;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Owners;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    private const string SnapshotsMount = "/snapshots";

    private static V1VolumeMount ReadOnlySnapshots()
    {
        var mount = Snapshots();
        mount.ReadOnlyProperty = true;
        return mount;
    }

    private static V1VolumeMount Snapshots() => new() { Name = "snapshots", MountPath = SnapshotsMount };

    private static V1Volume Claimed(string name, string claim) =>
        new()
        {
            Name = name,
            PersistentVolumeClaim = new V1PersistentVolumeClaimVolumeSource { ClaimName = claim },
        };

    /// <summary>Returns what opens and restores snapshots. An image without it is tried all the same, and its pod says so.</summary>
    private static string SnapshotTool(EtcdDesired desired, string image, EtcdVersion version) =>
        $"{Programs(desired)}/{EtcdImage.SnapshotTool(image, version) ?? "etcdutl"}";

    /// <summary>
    /// Ends a snapshot that does not come: etcdctl waits for ever for a member that it cannot reach. Whatever the quota lets in can be read
    /// in that time, at 10 MiB a second.
    /// </summary>
    private static string SaveLimit(EtcdSpec spec)
    {
        const long BytesPerMinute = 600 * EtcdVolumeSizing.Mebibyte;
        return string.Create(CultureInfo.InvariantCulture, $"--command-timeout={5 + (EtcdVolumeSizing.QuotaOf(spec) / BytesPerMinute)}m");
    }

    /// <summary>
    /// The flags of a document, for an etcd that only shows whether it starts with them. Those that name files are left out: what pods get
    /// from a template is not in the pod of a tool.
    /// </summary>
    private static IEnumerable<string> FlagsOfTrial(EtcdSpec spec) =>
        spec
            .Options.ExtraFlags.Where(flag => !flag.Value.StartsWith('/') && !flag.Value.Contains("=/", StringComparison.Ordinal))
            .Select(flag => $"--{flag.Key}={flag.Value}");

    /// <summary>A program of etcd's image.</summary>
    private static V1Container Tool(string name, string image, string[] command, params V1VolumeMount[] mounts) =>
        new()
        {
            Name = name,
            Image = image,
            Command = command,
            Env = [new V1EnvVar { Name = "ETCDCTL_API", Value = "3" }],
            VolumeMounts = mounts,
        };

    /// <summary>This operator's own program. It needs as much, whatever etcd may use.</summary>
    /// <param name="store">The object store that it reaches; null for none.</param>
    private static V1Container OwnTool(string name, string image, EtcdObjectStore? store, string[] arguments, V1VolumeMount mount) =>
        new()
        {
            Resources = new V1ResourceRequirements
            {
                Requests = new Dictionary<string, ResourceQuantity> { ["cpu"] = new("50m"), ["memory"] = new("128Mi") },
                Limits = new Dictionary<string, ResourceQuantity> { ["cpu"] = new("1"), ["memory"] = new("256Mi") },
            },
            Name = name,
            Image = image,
            Args = [.. arguments, .. store is null ? Array.Empty<string>() : ["--store", JsonSerializer.Serialize(store)]],
            Env = [new V1EnvVar { Name = "DOTNET_EnableDiagnostics", Value = "0" }],
            EnvFrom = store?.Secret is { } secret ? [new V1EnvFromSource { SecretRef = new V1SecretEnvSource { Name = secret } }] : null,
            VolumeMounts = [mount],
        };

    /// <summary>A pod that runs programs one after the other. etcd's images have no shell, so that the pod's end says all.</summary>
    /// <param name="index">What lets this member's pod on a node lets it, too. It need not keep away from members.</param>
    /// <param name="atLast">Those that run together once all others have ended; none: the last of <paramref name="programs"/>.</param>
    private static V1Pod ToolPod(
        EtcdDesired desired,
        string name,
        int index,
        V1Container[] programs,
        V1Container[] atLast,
        List<V1Volume> volumes
    )
    {
        var metadata = Metadata(desired, name, ToolLabels(desired, name));
        metadata.Labels = new Dictionary<string, string>(Mapping(desired.Spec.Pods.Labels).Concat(metadata.Labels));
        metadata.Annotations = new Dictionary<string, string>(Mapping(desired.Spec.Pods.Annotations).Concat(metadata.Annotations));
        var member = PodSpec(desired, new EtcdNames(desired.Cluster), index);
        var etcd = member.Containers.First(container => container.Name == EtcdContainer);
        foreach (var program in programs.Concat(atLast))
        {
            program.Resources ??= etcd.Resources;
            program.SecurityContext = etcd.SecurityContext;
            program.TerminationMessagePolicy = "FallbackToLogsOnError";
        }

        return new()
        {
            ApiVersion = "v1",
            Kind = "Pod",
            Metadata = metadata,
            Spec = new V1PodSpec
            {
                RestartPolicy = "Never",
                AutomountServiceAccountToken = false,
                EnableServiceLinks = false,
                ServiceAccountName = member.ServiceAccountName,
                RuntimeClassName = member.RuntimeClassName,
                SchedulerName = member.SchedulerName,
                DnsPolicy = member.DnsPolicy,
                DnsConfig = member.DnsConfig,
                HostAliases = member.HostAliases,
                SecurityContext = member.SecurityContext,
                NodeSelector = member.NodeSelector,
                Tolerations = member.Tolerations,
                Affinity = member.Affinity?.NodeAffinity is { } nodes ? new V1Affinity { NodeAffinity = nodes } : null,
                PriorityClassName = member.PriorityClassName,
                ImagePullSecrets = member.ImagePullSecrets,
                InitContainers = atLast.Length == 0 ? programs[..^1] : programs,
                Containers = atLast.Length == 0 ? [programs[^1]] : atLast,
                Volumes = volumes,
            },
        };
    }

    /// <summary>None that a Service, a disruption budget or a StatefulSet selects; the last is what pods are watched by.</summary>
    private static Dictionary<string, string> ToolLabels(EtcdDesired desired, string name) =>
        new(ClusterLabels(desired)) { ["app.kubernetes.io/name"] = "etcd-snapshot", [ObjectLabels.Member] = name };
}
