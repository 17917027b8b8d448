using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <summary>
/// One member, spoken to at its own client URL and at no other: what it says of itself is worth nothing if another member may have
/// answered. A call that does not succeed throws an <see cref="EtcdCallException"/>.
/// </summary>
public interface IEtcdEndpoint : IDisposable
{
    /// <summary>What the member says of itself; <see cref="EndpointStatus.LinearizableRead"/> is left false.</summary>
    Task<EndpointStatus> StatusAsync(CancellationToken cancellationToken);

    /// <summary>Reads through quorum. Throws unless the member could.</summary>
    Task ReadLinearizablyAsync(CancellationToken cancellationToken);

    /// <summary>The member list as of now: every change that was acknowledged before is in it.</summary>
    Task<MembershipLive> MembershipAsync(CancellationToken cancellationToken);

    /// <summary>The member list as the member itself has it, which may be behind. It needs no quorum.</summary>
    Task<MembershipLive> OwnListAsync(CancellationToken cancellationToken);

    /// <summary>The hash of all that the member has stored.</summary>
    Task<DataHash> HashAsync(CancellationToken cancellationToken);

    /// <summary>Whether values are kept that were written over since; compaction drops them.</summary>
    Task<bool> HasHistoryAsync(CancellationToken cancellationToken);

    /// <summary>Returns the prefix with most keys, as in <c>70 % are /registry/events/*</c>. Null if it cannot be determined.</summary>
    Task<string?> MostKeysAsync(CancellationToken cancellationToken);

    /// <summary>Drops all values that were written over, and returns once their room is free for others.</summary>
    Task CompactAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Gives room back that the member's data does not need. It serves nobody meanwhile, and goes on with it where nobody waits any more.
    /// </summary>
    Task DefragmentAsync(CancellationToken cancellationToken);

    /// <summary>Takes an alarm back; one that is not raised is taken back already.</summary>
    Task DisarmAsync(MemberAlarm alarm, CancellationToken cancellationToken);

    /// <summary>
    /// Has the cluster go back to the minor release before its own: every member makes its data ready for it. Until all run it, or this is
    /// cancelled, no new member can join. Of etcd 3.6 and later.
    /// </summary>
    Task EnableDowngradeAsync(EtcdVersion to, CancellationToken cancellationToken);

    /// <summary>Has the cluster go back no further; one that does not go back is left as it is.</summary>
    Task CancelDowngradeAsync(CancellationToken cancellationToken);

    /// <returns>The entry of the new learner.</returns>
    Task<MemberEntry> AddLearnerAsync(string peerUrl, CancellationToken cancellationToken);

    /// <summary>Has the others find a member at another address.</summary>
    Task UpdateAsync(ulong memberId, string peerUrl, CancellationToken cancellationToken);

    Task PromoteAsync(ulong memberId, CancellationToken cancellationToken);

    Task RemoveAsync(ulong memberId, CancellationToken cancellationToken);

    /// <summary>Only the leader takes this.</summary>
    Task MoveLeaderAsync(ulong toMemberId, CancellationToken cancellationToken);

    /// <summary>Who may read and write what, by etcd's own authentication.</summary>
    IEtcdUsers Users { get; }
}
