namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>A member as it would be seen if it did not answer.</summary>
internal static class SilentMember
{
    /// <summary>Down, which its kubelet sees as well.</summary>
    public static MemberLive Silence(MemberLive member) =>
        member with
        {
            Endpoint = new EndpointLive.Unreachable(false),
            Pod = member.Pod is { } pod ? pod with { Ready = false } : null,
        };

    /// <summary>Silent for longer than its grace. Only what Kubernetes runs has had the time to answer.</summary>
    public static MemberLive ForLong(MemberLive member) =>
        Silence(member) with
        {
            Endpoint = member.Pod is null or { NodeNotReadyReason: not null } or { WaitingReason: not null }
                ? new EndpointLive.Unreachable(false) { CannotStart = true }
                : new EndpointLive.Unreachable(true),
        };
}
