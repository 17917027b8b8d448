namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>Simulates the observed state of an unresponsive member.</summary>
internal static class UnresponsiveMember
{
    public static MemberLive MakeUnresponsive(MemberLive member) =>
        member with
        {
            Endpoint = new EndpointLive.Unreachable(false),
            Pod = member.Pod is { } pod ? pod with { Ready = false } : null,
        };

    public static MemberLive MakeUnresponsiveForLong(MemberLive member) =>
        MakeUnresponsive(member) with
        {
            Endpoint = member.Pod is null or { NodeNotReadyReason: not null } or { WaitingReason: not null }
                ? new EndpointLive.Unreachable(false) { CannotStart = true }
                : new EndpointLive.Unreachable(true),
        };
}
