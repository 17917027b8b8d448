namespace GitOpsOperator.Domains.Etcd.Steps.Writes;

/// <summary>
/// A request to etcd, or a check that must pass before the next write. Each request first checks the age of the observation, unless its
/// summary states otherwise.
/// </summary>
internal closed record EtcdWrite : Write.ToServer
{
    /// <summary>
    /// Stops the step if the observation is too old. A paused operator could otherwise delete a PVC or stop a member long after the quorum
    /// that it observed has been lost.
    /// </summary>
    public sealed record ConfirmFresh : EtcdWrite;

    /// <summary>Stops the step if the member has become the leader, or if its data is too new for the version.</summary>
    public sealed record ConfirmRestart(int Index, EtcdVersion To) : EtcdWrite;

    /// <summary>Stops the step if the member's PVC has been deleted, because only the running pod then preserves the data.</summary>
    public sealed record ConfirmClaim(int Index) : EtcdWrite;

    /// <summary>Stops the step after a voter failure or an election, and then stores <paramref name="Original"/> again.</summary>
    public sealed record ConfirmVoters(EtcdRecord Original) : EtcdWrite;

    public sealed record ConfirmOperatorImage : EtcdWrite;

    /// <summary>Stops the step until the DNS name of a joining member's pod has had time to be published.</summary>
    public sealed record AwaitDns(int Index) : EtcdWrite;

    /// <summary>Always stops the step, which cannot complete in the observed state.</summary>
    public sealed record Postpone(string Reason) : EtcdWrite;

    public sealed record AddLearner(int Index) : EtcdWrite;

    public sealed record Promote(int Index, ulong MemberId) : EtcdWrite;

    public sealed record RemoveMember(int Index, ulong MemberId) : EtcdWrite;

    public sealed record RemoveForeignMember(ulong MemberId) : EtcdWrite;

    public sealed record RemoveUnknownMember(ulong MemberId, string PeerUrl) : EtcdWrite;

    /// <summary>Follows a <see cref="ConfirmFresh"/>, and has no check of its own.</summary>
    public sealed record UpdatePeerUrl(int Index, MemberEntry Entry) : EtcdWrite;

    /// <param name="LeaderUrl">The client URL of the current leader.</param>
    public sealed record MoveLeader(string LeaderUrl, ulong ToId) : EtcdWrite;

    public sealed record EnableDowngrade(EtcdVersion To) : EtcdWrite;

    public sealed record CancelDowngrade : EtcdWrite;

    public sealed record Compact(long? Revision) : EtcdWrite;

    /// <summary>Follows a <see cref="ConfirmVoters"/>. A consistently slow API server would always exceed an age limit.</summary>
    public sealed record Defragment(int Index) : EtcdWrite;

    public sealed record Disarm(MemberAlarm Alarm) : EtcdWrite;

    public sealed record ApplyRole(EtcdRole Role) : EtcdWrite;

    public sealed record ApplyUser(EtcdUser User) : EtcdWrite;

    public sealed record RemoveRole(string Name) : EtcdWrite;

    public sealed record RemoveUser(string Name) : EtcdWrite;

    public sealed record SwitchAuthentication(bool IsEnabled) : EtcdWrite;
}
