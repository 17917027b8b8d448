using GitOpsOperator.Sandbox.Controllers.DaemonSets;
using GitOpsOperator.Sandbox.Controllers.StatefulSets;

namespace GitOpsOperator.Operator.Tests.KubernetesValidation;

/// <summary>
/// Renders the pods and PVCs that Kubernetes creates for a StatefulSet or DaemonSet. The API server does not validate these objects until a
/// controller creates them.
/// </summary>
internal static class ControllerWrites
{
    /// <summary>The longest revision hash that Kubernetes generates, which is a 32-bit number in decimal.</summary>
    private const string RevisionHash = "4294967295";

    public static IEnumerable<IKubernetesObject<V1ObjectMeta>> Of(IKubernetesObject<V1ObjectMeta> item)
    {
        // An object from a dry run has no UID, but the owner references of its pods require one.
        item.Metadata.Uid ??= "shown";
        var revision = $"{item.Metadata.Name}-{RevisionHash}";
        switch (item)
        {
            case V1StatefulSet { Spec.Replicas: > 0 } set:
                var last = set.Spec.Replicas.Value - 1;
                foreach (var template in set.Spec.VolumeClaimTemplates ?? [])
                {
                    yield return SetPod.RenderClaim(set, template, last);
                }

                yield return SetPod.Render(set, last, revision);
                break;
            case V1DaemonSet set:
                yield return DaemonSetPlan.Render(set, "node-1", RevisionHash);
                break;
        }
    }
}
