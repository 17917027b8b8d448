using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Live;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Monitoring.Rendering;

/// <summary>Renders the pod that runs promtool or amtool with a server's image and files, but without its data or sidecars.</summary>
internal static class CheckPod
{
    private const int DeadlineSeconds = 300;

    /// <summary>
    /// Admission policies may require the user's labels. The server's own labels are omitted, so that no Service selects the pod. The
    /// replica owns the pod, so Kubernetes eventually deletes the pod even if the change is abandoned.
    /// </summary>
    /// <param name="inputsDigest">Identifies the manifest and the files that the pod checks.</param>
    public static V1Pod Render(
        ServersDesired desired,
        V1StatefulSet set,
        ReplicaLive replica,
        IEnumerable<string[]> commands,
        string inputsDigest
    )
    {
        var template = set.Spec.Template.Spec;
        var server = template.Containers[0];
        var volumes = template
            .Volumes.Where(volume => volume is { PersistentVolumeClaim: null, Ephemeral: null })
            .IntersectBy(server.VolumeMounts.Select(mount => mount.Name), volume => volume.Name)
            .ToList();
        return new V1Pod
        {
            Metadata = new()
            {
                Name = $"{set.Name()}-check",
                NamespaceProperty = set.Namespace(),
                Labels = new Dictionary<string, string>(
                    ReadMetadata("labels").ExceptBy(set.Spec.Selector.MatchLabels.Keys, label => label.Key)
                )
                {
                    [ObjectLabels.Owner] = set.GetLabel(ObjectLabels.Owner),
                },
                Annotations = new Dictionary<string, string>(ReadMetadata("annotations"))
                {
                    [ObjectLabels.SpecHashAnnotation] = inputsDigest,
                },
                OwnerReferences =
                [
                    new()
                    {
                        ApiVersion = "v1",
                        Kind = V1Pod.KubeKind,
                        Name = $"{set.Name()}-{replica.Ordinal}",
                        Uid = replica.PodUid,
                    },
                ],
            },
            Spec = new()
            {
                RestartPolicy = "Never",
                ActiveDeadlineSeconds = DeadlineSeconds,
                TerminationGracePeriodSeconds = 1,
                AutomountServiceAccountToken = false,
                ServiceAccountName = template.ServiceAccountName,
                ImagePullSecrets = template.ImagePullSecrets,
                SecurityContext = template.SecurityContext,
                NodeSelector = template.NodeSelector,
                Affinity = template.Affinity?.NodeAffinity is { } affinity ? new() { NodeAffinity = affinity } : null,
                Tolerations = template.Tolerations,
                Volumes = volumes,
                Containers = [.. commands.Select((command, index) => RenderContainer($"check-{index}", command, server, volumes))],
            },
        }.Initialize();

        IEnumerable<KeyValuePair<string, string>> ReadMetadata(string name) =>
            desired.Spec["podMetadata"][name].Fields.Select(entry => KeyValuePair.Create(entry.Key, entry.Value.Text ?? ""));
    }

    private static V1Container RenderContainer(string name, string[] command, V1Container server, List<V1Volume> volumes) =>
        new()
        {
            Name = name,
            Image = server.Image,
            ImagePullPolicy = server.ImagePullPolicy,
            Command = command,
            SecurityContext = server.SecurityContext,
            TerminationMessagePolicy = "FallbackToLogsOnError",
            VolumeMounts =
            [
                .. server.VolumeMounts.Where(mount => mount.SubPathExpr is null && volumes.Exists(volume => volume.Name == mount.Name)),
            ],
            Resources = new()
            {
                Requests = new Dictionary<string, ResourceQuantity> { ["cpu"] = new("50m"), ["memory"] = new("64Mi") },
                Limits = new Dictionary<string, ResourceQuantity> { ["cpu"] = new("500m"), ["memory"] = new("512Mi") },
            },
        };
}
