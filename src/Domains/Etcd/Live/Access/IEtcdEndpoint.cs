namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <summary>
/// A client for exactly one etcd member. The client connects only to that member's own client URL, so a response can never come from
/// another member. A failed call throws an <see cref="EtcdCallException"/>.
/// </summary>
public interface IEtcdEndpoint : IDisposable
{
    /// <summary>Returns the member's status. <see cref="EndpointStatus.ServesLinearizableReads"/> is always false in the result.</summary>
    Task<EndpointStatus> GetStatusAsync(CancellationToken cancellationToken);

    /// <summary>Performs a linearizable read, which fails if the member cannot reach a quorum.</summary>
    Task ReadLinearizablyAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Returns the current etcd member list, which includes every membership change that etcd acknowledged before this call.
    /// </summary>
    Task<MembershipLive> GetMembershipAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Returns this member's local copy of the etcd member list. The call does not require a quorum, so the copy may be stale.
    /// </summary>
    Task<MembershipLive> GetLocalMembershipAsync(CancellationToken cancellationToken);

    Task<DataHash> GetHashAsync(CancellationToken cancellationToken);

    /// <summary>Returns whether the member stores revisions before the given one, which defaults to the current revision.</summary>
    Task<bool> HasHistoryAsync(long? revision, CancellationToken cancellationToken);

    /// <summary>
    /// Describes the key prefixes that contain the most keys, as in <c>70% match /registry/events/*</c>. Returns null if the prefixes
    /// cannot be determined.
    /// </summary>
    Task<string?> DescribeTopPrefixesAsync(CancellationToken cancellationToken);

    /// <summary>Discards the revisions before the given or current one, and waits until their space can be reused.</summary>
    Task CompactAsync(long? revision, CancellationToken cancellationToken);

    /// <summary>
    /// Releases the unused space in the member's database. The member does not serve requests during defragmentation. Defragmentation
    /// continues even if the caller stops waiting.
    /// </summary>
    Task DefragmentAsync(CancellationToken cancellationToken);

    /// <summary>Disarms an alarm. Has no effect if the alarm is not active.</summary>
    Task DisarmAsync(MemberAlarm alarm, CancellationToken cancellationToken);

    /// <summary>
    /// Enables a downgrade to the previous minor release, so that every member converts its data for that release. New members cannot join
    /// until the downgrade is complete or canceled. Requires etcd 3.6 or later.
    /// </summary>
    Task EnableDowngradeAsync(EtcdVersion targetVersion, CancellationToken cancellationToken);

    /// <summary>Cancels a downgrade. Has no effect if no downgrade is in progress.</summary>
    Task CancelDowngradeAsync(CancellationToken cancellationToken);

    /// <returns>The new learner's entry in the etcd member list.</returns>
    Task<MemberEntry> AddLearnerAsync(string peerUrl, CancellationToken cancellationToken);

    /// <summary>Changes the peer URL at which the other members reach a member.</summary>
    Task UpdatePeerUrlAsync(ulong memberId, string peerUrl, CancellationToken cancellationToken);

    Task PromoteAsync(ulong memberId, CancellationToken cancellationToken);

    Task RemoveAsync(ulong memberId, CancellationToken cancellationToken);

    /// <summary>Transfers leadership to another member. Only the current leader accepts this request.</summary>
    Task MoveLeaderAsync(ulong toMemberId, CancellationToken cancellationToken);

    IEtcdUsers Users { get; }
}
