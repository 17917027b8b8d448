using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Etcd.Live;

// What Kubernetes and earlier looks add to one member's answer.
public sealed partial class EtcdObserver
{
    /// <summary>Adds why Kubernetes creates no pod, if the member should have one.</summary>
    private async Task<MemberLive> WithRefusalAsync(
        ClusterKey cluster,
        MemberLive member,
        EtcdHistory history,
        CancellationToken cancellationToken
    ) =>
        history.Pods.IsPodMissing(member, options.Settle, time) && member.StatefulSet is { } set
            ? member with
            {
                StatefulSet = set with { PodRefusal = await refusals.ReadAsync(cluster.Namespace, set.Uid, cancellationToken) },
            }
            : member;

    /// <summary>
    /// Returns the state of a silent member's node, which shows whether it could still run. Null if it answers or is on no node.
    /// </summary>
    private async Task<NodeState?> NodeAsync(PodLive? pod, bool answers, CancellationToken cancellationToken) =>
        !answers && pod is { Node: { } node } ? await nodes.ReadAsync(node, cancellationToken) : null;

    private MemberLive Evaluate(MemberLive member, EndpointLive? answer, NodeState? node, EtcdHistory history, TimeSpan grace)
    {
        var startedSealed = history.Pods.IsStartedSealed(member.Index, member.Boot, member.Pod);
        var pod = member.Pod is { } seen
            ? seen with
            {
                DataLost = seen.DataLost && startedSealed,
                StuckOn = history.Pods.IsStuck(member.Index, seen, time) ? seen.Node : null,
                NodeNotReadyReason = seen.NodeNotReadyReason ?? node?.NotReadyReason,
                Outage = node?.Outage,
            }
            : null;
        history.NoteTemplate(member.Index, member.StatefulSet);
        return member with { Pod = pod, Endpoint = history.Evaluate(member.Index, answer, EtcdRun.FromPod(pod, node?.Since), grace, time) };
    }
}
