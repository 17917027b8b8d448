using GitOpsOperator.Domains.Etcd.Live.Timers;
using GitOpsOperator.Drift.Cache;

namespace GitOpsOperator.Domains.Etcd.Live.Observing;

// Combines a member's response with information from Kubernetes and from earlier observations.
public sealed partial class EtcdObserver
{
    private async Task<EtcdLive> EvaluateMembersAsync(
        EtcdLive live,
        Observation observation,
        WaitLimits limits,
        CancellationToken cancellationToken
    )
    {
        var readings = await Task.WhenAll(
            live.Members.Select(member => ReadMemberAsync(live.Cluster, member, observation, cancellationToken))
        );

        // The history is not thread-safe, so only the requests run in parallel.
        var evaluatedMembers = new List<MemberLive>();
        foreach (var (member, response, node) in readings)
        {
            var isDefragmenting = live.Record?.Defragmenting == member.Index;
            var memberLimits = isDefragmenting ? limits.ExtendForDefragmentation() : limits;
            evaluatedMembers.Add(EvaluateMember(member, response, node, observation.History, memberLimits));
        }

        return live with
        {
            Members = [.. evaluatedMembers],
        };
    }

    private async Task<MemberReading> ReadMemberAsync(
        ClusterKey cluster,
        MemberLive member,
        Observation observation,
        CancellationToken cancellationToken
    )
    {
        var memberWithRefusal = await WithPodRefusalAsync(cluster, member, observation.History, cancellationToken);
        var response = observation.Responses.GetValueOrDefault(member.Index);
        var node = await ReadNodeIfUnresponsiveAsync(member.Pod, responds: response is not null, cancellationToken);
        return new(memberWithRefusal, response, node);
    }

    private async Task<MemberLive> WithPodRefusalAsync(
        ClusterKey cluster,
        MemberLive member,
        EtcdHistory history,
        CancellationToken cancellationToken
    )
    {
        var isPodMissing = history.Pods.TrackWhetherPodIsMissing(member, options.Settle, time);
        if (!isPodMissing || member.StatefulSet is null)
        {
            return member;
        }

        var refusal = await refusals.ReadLastErrorAsync(cluster.Namespace, member.StatefulSet.Uid, cancellationToken);
        return member with { StatefulSet = member.StatefulSet with { PodRefusal = refusal } };
    }

    /// <summary>
    /// Returns the state of an unresponsive member's node. The node's state indicates whether the member could still be running. Returns
    /// null if the member responds or its pod is not scheduled.
    /// </summary>
    private async Task<NodeState?> ReadNodeIfUnresponsiveAsync(PodLive? pod, bool responds, CancellationToken cancellationToken) =>
        !responds && pod is { Node: { } node } ? await nodes.ReadAsync(node, cancellationToken) : null;

    private MemberLive EvaluateMember(MemberLive member, EndpointLive? response, NodeState? node, EtcdHistory history, WaitLimits limits)
    {
        var pod = EvaluatePod(member, responds: response is not null, node, history.Pods);
        history.ResetTimerIfStatefulSetChanged(member.Index, member.StatefulSet);
        var endpoint = history.ApplyGracePeriod(member.Index, response, EtcdRun.FromPod(pod, node?.Since), limits, time);
        return member with { Pod = pod, Endpoint = endpoint };
    }

    private PodLive? EvaluatePod(MemberLive member, bool responds, NodeState? node, PodHistory podHistory)
    {
        var hasStartedSealed = podHistory.TrackWhetherStartedAfterSeal(member.Index, member.Boot, member.Pod);
        if (member.Pod is not { } pod)
        {
            return null;
        }

        var isUnscheduledForLong = podHistory.TrackWhetherUnscheduledForLong(member.Index, pod, time);
        var isStarting = podHistory.TrackWhetherStillStarting(member.Index, pod, responds);
        var isStuckTerminating = podHistory.TrackWhetherStuckTerminating(member.Index, pod, time);
        return pod with
        {
            IsDataLost = pod.IsDataLost && hasStartedSealed,
            IsStarting = isStarting,
            IsUnscheduledForLong = isUnscheduledForLong,
            IsAwaitingNode = pod.IsAwaitingNode && !isUnscheduledForLong,
            StuckOnNode = isStuckTerminating ? pod.Node : null,
            NodeNotReadyReason = pod.NodeNotReadyReason ?? node?.NotReadyReason,
            OutageId = node?.Outage,
        };
    }

    private sealed record MemberReading(MemberLive Member, EndpointLive? Response, NodeState? Node);
}
