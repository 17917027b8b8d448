using k8s;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Restarts;

/// <summary>A pod that the StatefulSet controller would create.</summary>
/// <param name="IsGenerated">Returns true for the name of a Secret or ConfigMap that an earlier step of the change creates.</param>
public sealed record NewPod(V1StatefulSet Set, Predicate<string> IsGenerated)
{
    internal static V1Pod Render(V1StatefulSet set)
    {
        var pod = KubernetesJson.Deserialize<V1Pod>(KubernetesJson.Serialize(set.Spec.Template)).Initialize();
        pod.Metadata.Name = $"{set.Name()}-dry-run";
        pod.Metadata.NamespaceProperty = set.Namespace();
        var claims = (set.Spec.VolumeClaimTemplates ?? []).Select(claim => claim.Name()).ToArray();
        pod.Spec.Volumes =
        [
            .. (pod.Spec.Volumes ?? []).Where(volume => !claims.Contains(volume.Name)),
            .. claims.Select(name => new V1Volume
            {
                Name = name,
                PersistentVolumeClaim = new() { ClaimName = $"{name}-{set.Name()}-0" },
            }),
        ];
        return pod;
    }
}
