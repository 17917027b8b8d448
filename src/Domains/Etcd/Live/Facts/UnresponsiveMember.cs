namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>Simulates the observed state of an unresponsive member.</summary>
internal static class UnresponsiveMember
{
    /// <summary>Returns a copy of the member that is unreachable and whose pod is not ready.</summary>
    public static MemberLive MakeUnresponsive(MemberLive member) =>
        member with
        {
            Endpoint = new EndpointLive.Unreachable(false),
            Pod = member.Pod is { } pod ? pod with { Ready = false } : null,
        };

    /// <summary>
    /// Returns a copy of the member that has been unresponsive for longer than the grace period. If Kubernetes is not running the member,
    /// the copy has <c>CannotStart</c> set instead of <c>BeyondGrace</c>.
    /// </summary>
    public static MemberLive MakeUnresponsiveForLong(MemberLive member) =>
        MakeUnresponsive(member) with
        {
            Endpoint = member.Pod is null or { NodeNotReadyReason: not null } or { WaitingReason: not null }
                ? new EndpointLive.Unreachable(false) { CannotStart = true }
                : new EndpointLive.Unreachable(true),
        };
}
