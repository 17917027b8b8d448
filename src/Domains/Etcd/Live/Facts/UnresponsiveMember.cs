namespace GitOpsOperator.Domains.Etcd.Live.Facts;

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
        var isRunByKubernetes = member.Pod is { NodeNotReadyReason: null, WaitingReason: null };
        var endpoint = isRunByKubernetes
            ? new EndpointLive.Unreachable(IsBeyondGrace: true)
            : new EndpointLive.Unreachable(IsBeyondGrace: false) { CannotStart = true };
        return MakeUnresponsive(member) with { Endpoint = endpoint };
    }
}
