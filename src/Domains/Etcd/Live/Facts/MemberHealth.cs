namespace GitOpsOperator.Domains.Etcd.Live.Facts;

/// <summary>
/// Pure functions that classify a member's health for rules, steps and reports. A member in an unknown state is not considered healthy.
/// </summary>
public static class MemberHealth
{
    public static MemberState GetState(MemberLive member)
    {
        if (IsUnresponsiveForLong(member))
        {
            return ClassifyLongOutage(member);
        }

        return IsUnresponsive(member) ? MemberState.Starting : MemberState.Responding;
    }

    private static MemberState ClassifyLongOutage(MemberLive member)
    {
        if (IsReadyButUnreachable(member))
        {
            return MemberState.Unreachable;
        }

        var hasNoProcess = HasNoProcess(member);
        if (GetNodeNotReadyReason(member) is not null)
        {
            return hasNoProcess ? MemberState.Unscheduled : MemberState.NodeLost;
        }

        if (GetNotRunningReason(member) is not null)
        {
            return hasNoProcess ? MemberState.CannotStart : MemberState.Stopping;
        }

        return hasNoProcess ? MemberState.Crashing : MemberState.Hung;
    }

    /// <summary>Returns true if the member has been down for a long time and certainly has no process, so a restart is safe.</summary>
    public static bool IsStopped(MemberLive member) =>
        GetState(member) is MemberState.Unscheduled or MemberState.CannotStart or MemberState.Crashing;

    /// <summary>Returns true if the member has been down for a long time because of Kubernetes, and may still have its data.</summary>
    public static bool IsUnrunnable(MemberLive member)
    {
        var isBlockedByKubernetes =
            GetState(member) is MemberState.Unscheduled or MemberState.NodeLost or MemberState.CannotStart or MemberState.Stopping;
        return isBlockedByKubernetes && !IsWiped(member);
    }

    /// <summary>Returns true if the member has been unresponsive for a long time and its pod is not ready either.</summary>
    public static bool IsDown(MemberLive member) =>
        GetState(member) is not (MemberState.Responding or MemberState.Starting or MemberState.Unreachable);

    public static EtcdVersion? GetVersion(MemberLive member) =>
        GetStatus(member) is { } status && EtcdVersion.TryParse(status.Version, out var version) ? version : null;

    public static EndpointStatus? GetStatus(MemberLive member) => (member.Endpoint as EndpointLive.Reachable)?.Status;

    /// <summary>
    /// Returns true if the member is a voter in the etcd member list, responds with its expected ID and serves linearizable reads. A member
    /// with a terminating pod is not healthy, because the member is about to stop responding.
    /// </summary>
    public static bool IsHealthyVoter(MemberLive member) =>
        member is { Entry: { IsLearner: false } memberEntry, Pod: not { Terminating: true } }
        && GetStatus(member) is { ServesLinearizableReads: true, IsLearner: false } status
        && status.MemberId == memberEntry.Id;

    /// <summary>Returns whether the member responds to the operator although the kubelet reports its pod as not ready.</summary>
    public static bool IsUnready(MemberLive member) => IsUp(member) && member.Pod is { Ready: false };

    public static bool IsUnresponsive(MemberLive member) => member.Endpoint is EndpointLive.Unreachable;

    /// <summary>
    /// Returns true if the member (voter or learner) responds and its pod is not terminating. A member with a terminating pod is about to
    /// stop responding.
    /// </summary>
    public static bool IsUp(MemberLive member) => !IsUnresponsive(member) && member.Pod is not { Terminating: true };

    /// <summary>
    /// Returns true if the member has been unresponsive for longer than the grace period, counting only the time during which Kubernetes
    /// was running the member.
    /// </summary>
    public static bool IsUnresponsiveBeyondGrace(MemberLive member) => member.Endpoint is EndpointLive.Unreachable { IsBeyondGrace: true };

    /// <summary>
    /// Returns true if the member has been unresponsive for longer than the grace period, regardless of the cause. The operator reports
    /// such a member, but needs more evidence before replacing it.
    /// </summary>
    public static bool IsUnresponsiveForLong(MemberLive member) =>
        member.Endpoint is EndpointLive.Unreachable { IsBeyondGrace: true } or EndpointLive.Unreachable { CannotStart: true };

    /// <summary>Returns whether the member is starting, and is still within the time limit for loading its database.</summary>
    public static bool IsLoading(MemberLive member) =>
        member.Endpoint is EndpointLive.Unreachable { IsBeyondGrace: false, CannotStart: false }
        && member.Pod is { IsStarting: true, WaitingReason: null, NodeNotReadyReason: null };

    public static bool IsReadyButUnreachable(MemberLive member) =>
        IsUnresponsive(member) && member.Pod is { Ready: true, Terminating: false };

    /// <summary>
    /// Describes the node problem that prevents a member from running, such as an unscheduled pod or an unavailable node. Returns null if
    /// there is no node problem. Also returns null until the member has been unresponsive for longer than the grace period.
    /// </summary>
    public static string? GetNodeNotReadyReason(MemberLive member)
    {
        if (!IsUnresponsiveForLong(member))
        {
            return null;
        }

        return member.Pod switch
        {
            { NodeNotReadyReason: { } reason } => reason,
            { StuckOnNode: { } node } => $"its pod is stuck terminating, because node {node} has not confirmed that the pod stopped",
            _ => null,
        };
    }

    /// <summary>
    /// Returns the reason why Kubernetes is not running the member, including node problems. Returns null if the member is running. Also
    /// returns null until the member has been unresponsive for longer than the grace period.
    /// </summary>
    public static string? GetNotRunningReason(MemberLive member) => GetNodeNotReadyReason(member) ?? GetCannotStartReason(member);

    private static string? GetCannotStartReason(MemberLive member)
    {
        var cannotStart = member.Endpoint is EndpointLive.Unreachable { CannotStart: true };
        return cannotStart ? FindStartObstacle(member) : null;
    }

    private static string? FindStartObstacle(MemberLive member) =>
        member switch
        {
            { Pod: { } pod } => pod.WaitingReason,
            { StatefulSet: null } => "it has no StatefulSet",
            { StatefulSet.Terminating: true } => "its StatefulSet is being deleted",
            { StatefulSet.PodRefusal: { } refusal } => refusal,
            _ => "the StatefulSet controller has not created its pod (check resource quotas, admission policies and "
                + "kube-controller-manager)",
        };

    /// <summary>
    /// Returns true if Kubernetes confirms that the member's etcd process is not running. This is the case if the pod is missing or
    /// unscheduled, or if its container is waiting or crashing. Returns false for a ready pod. Also returns false for a pod on an
    /// unresponsive node, because the process may still be running there.
    /// </summary>
    public static bool HasNoProcess(MemberLive member)
    {
        if (!IsUnresponsive(member))
        {
            return false;
        }

        if (member.Pod is not { } pod)
        {
            return true;
        }

        var isOnUnreadyNode = pod.Node is not null && pod.NodeNotReadyReason is not null;
        var mayStillRun = pod.Terminating || pod.Ready || pod.Phase == PodPhase.Unknown || isOnUnreadyNode;
        if (mayStillRun)
        {
            return false;
        }

        var hasKnownObstacle = pod.WaitingReason is not null || pod.NodeNotReadyReason is not null || pod.Problem is not null;
        return pod.Phase == PodPhase.Pending || hasKnownObstacle;
    }

    public static bool HasObjects(MemberLive member) =>
        member.StatefulSet is not null || member.Boot is not null || member.Pod is not null || member.Claim is not null;

    /// <summary>Returns true if the member has Kubernetes objects but is missing from the etcd member list.</summary>
    public static bool IsUnlisted(MemberLive member) => member.Entry is null && HasObjects(member);

    /// <summary>
    /// Returns true if there is proof that the member's data is lost. One proof is that etcd has exited on a ready node because its volume
    /// is empty. This proof requires a sealed boot ConfigMap, which lists no peers. The other proof is that the member's StatefulSet, pod
    /// and PVC have all been deleted. Unresponsiveness is never sufficient evidence of data loss.
    /// </summary>
    public static bool IsWiped(MemberLive member)
    {
        var hasEmptyVolume = member.Pod is { IsDataLost: true, NodeNotReadyReason: null } && member.Boot is { IsSealed: true };
        var areObjectsDeleted = member is { Entry.Started: true, StatefulSet: null, Pod: null, Claim: null };
        return IsUnresponsive(member) && (hasEmptyVolume || areObjectsDeleted);
    }
}
