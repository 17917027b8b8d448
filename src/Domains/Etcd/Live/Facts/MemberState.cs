namespace GitOpsOperator.Domains.Etcd.Live.Facts;

/// <summary>
/// The state of a member's etcd process. All states after <see cref="Starting"/> mean that the member has been unresponsive for longer than
/// the grace period. Data loss is independent of this state. See <see cref="MemberHealth.IsWiped"/>.
/// </summary>
public enum MemberState
{
    /// <summary>The member responds, although it may not be a healthy voter.</summary>
    Responding,

    /// <summary>The member is unresponsive, but is still within its grace period.</summary>
    Starting,

    /// <summary>The kubelet reports the pod as ready, so the member may be serving clients although the operator cannot reach it.</summary>
    Unreachable,

    Unscheduled,

    /// <summary>The pod's node is not ready or does not confirm the pod's termination. The process may still be running there.</summary>
    NodeLost,

    /// <summary>The pod is missing, or its container has not started.</summary>
    CannotStart,

    /// <summary>The pod is terminating, or the kubelet does not report its status. The process may still be running.</summary>
    Stopping,

    /// <summary>The process is not running, although Kubernetes reports no obstacle.</summary>
    Crashing,

    /// <summary>The process is running, but responds neither to the operator nor to the kubelet.</summary>
    Hung,
}
