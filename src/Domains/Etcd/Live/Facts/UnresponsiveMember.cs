namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>Simulates the observed state of an unresponsive member.</summary>
internal static class UnresponsiveMember
{
    public static MemberLive MakeUnresponsive(MemberLive member) =>
        member with
        {
            Endpoint = new EndpointLive.Unreachable(IsBeyondGrace: false),
            Pod = member.Pod is { } pod ? pod with { Ready = false } : null,
        };

    public static MemberLive MakeUnresponsiveForLong(MemberLive member)
    {
        var cannotStart = member.Pod is null or { NodeNotReadyReason: not null } or { WaitingReason: not null };
        var endpoint = new EndpointLive.Unreachable(IsBeyondGrace: !cannotStart) { CannotStart = cannotStart };
        return MakeUnresponsive(member) with { Endpoint = endpoint };
    }
}
