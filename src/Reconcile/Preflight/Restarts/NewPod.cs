namespace GitOpsOperator.Reconcile.Preflight.Restarts;

/// <summary>A pod that the StatefulSet controller would create.</summary>
/// <param name="IsGenerated">Returns true for the name of a Secret or ConfigMap that an earlier step of the change creates.</param>
public sealed record NewPod(V1StatefulSet Set, Predicate<string> IsGenerated)
{
    /// <summary>Wraps the template of a DaemonSet, so that its pods are checked like all others.</summary>
    internal static V1StatefulSet ToStatefulSet(V1DaemonSet daemonSet) =>
        new()
        {
            Metadata = daemonSet.Metadata,
            Spec = new() { Template = daemonSet.Spec.Template },
        };

    internal static V1Pod Render(V1StatefulSet statefulSet)
    {
        var templateJson = KubernetesJson.Serialize(statefulSet.Spec.Template);
        var pod = KubernetesJson.Deserialize<V1Pod>(templateJson).Initialize();
        pod.Metadata.Name = $"{statefulSet.Name()}-dry-run";
        pod.Metadata.NamespaceProperty = statefulSet.Namespace();

        // A common policy rejects pods without a controller.
        pod.Metadata.OwnerReferences =
        [
            new()
            {
                ApiVersion = "apps/v1",
                Kind = V1StatefulSet.KubeKind,
                Name = statefulSet.Name(),
                Uid = $"{Guid.Empty}",
                Controller = true,
            },
        ];

        var claimTemplateNames = (statefulSet.Spec.VolumeClaimTemplates ?? []).Select(claim => claim.Name()).ToArray();
        var volumes = (pod.Spec.Volumes ?? []).Where(volume => !claimTemplateNames.Contains(volume.Name)).ToList();
        foreach (var templateName in claimTemplateNames)
        {
            volumes.Add(
                new V1Volume
                {
                    Name = templateName,
                    PersistentVolumeClaim = new() { ClaimName = $"{templateName}-{statefulSet.Name()}-0" },
                }
            );
        }

        pod.Spec.Volumes = volumes;
        return pod;
    }
}
