using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Drift.Comparison;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Rendering;

internal static class RevertedObject
{
    /// <summary>Returns the rendered object, or null if the object is no longer part of the cluster.</summary>
    /// <param name="target">The object's kind and name, as in <see cref="DriftFact.Target"/>.</param>
    /// <param name="index">The index of the member that the object belongs to. Null for a shared object.</param>
    public static IKubernetesObject<V1ObjectMeta>? Render(EtcdTarget effective, EtcdLive live, string target, int? index, int? minAvailable)
    {
        var names = new EtcdNames(live.Cluster);
        var member = live.Members.FirstOrDefault(member => member.Index == index);
        var memberTarget = member is null ? effective : new MemberTarget(effective, live, member.Index, EtcdHashes.Rendered).Current;
        return target.Split('/') switch
        {
            ["Service", var name] when name == names.PeerService => EtcdRendering.RenderPeerService(effective),
            ["Service", var name] when name == names.ClientService => EtcdRendering.RenderClientService(effective),
            ["PodDisruptionBudget", _] when minAvailable is { } minimum => EtcdRendering.RenderDisruptionBudget(effective, minimum),
            ["NetworkPolicy", _] => EtcdRendering.RenderNetworkPolicy(effective),
            ["ConfigMap", _] when member is not null => EtcdRendering.RenderSealedBoot(effective, member.Index, live.Record!.Incarnation),
            ["StatefulSet", _] when member is { StatefulSet: not null } => EtcdRendering.RenderStatefulSet(
                memberTarget,
                member.Index,
                IsVoter(member)
            ),
            ["Pod", var name] when member is { StatefulSet: not null } => ObjectDrift.CreateExpectedPod(
                EtcdRendering.RenderStatefulSet(memberTarget, member.Index, IsVoter(member)),
                name
            ),
            _ => null,
        };
    }

    /// <summary>
    /// Returns true if the member's pod template or pod has the voter label. Both objects are checked, because the label may have been
    /// removed from one of them.
    /// </summary>
    public static bool IsVoter(MemberLive member) => member.StatefulSet is { VoterRole: true } || member.Pod is { VoterRole: true };
}
