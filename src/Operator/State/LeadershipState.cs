using System.Security.Cryptography;
using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Operator.State;

/// <summary>
/// Tracks which replica is active, as seen by this replica. This replica's leadership expires if the Lease is not renewed in time, as
/// measured on the monotonic clock.
/// </summary>
/// <param name="identity">This replica's identity in the leader election, or null if leader election is disabled.</param>
/// <param name="renewDeadline">How long this replica remains active after it sends a successful renewal.</param>
internal sealed class LeadershipState(string? identity, TimeSpan renewDeadline, TimeProvider time) : ILeadership
{
    private const long Never = long.MinValue;

    private long _renewalSentAt = Never;
    private volatile string? _otherHolder;
    private volatile bool _hasBeenLeader;
    private volatile Uri? _otherHolderUrl;

    public static LeadershipState CreateAlwaysActive(TimeProvider time) => new(null, TimeSpan.Zero, time);

    /// <summary>
    /// The state of a second Lease that this replica must also hold, such as the Lease that all shards share. Null if only one Lease is
    /// required.
    /// </summary>
    public LeadershipState? SharedLeaseState { get; init; }

    /// <summary>
    /// True if this replica is active. The renew deadline is measured from when the last successful renewal was sent, so network latency
    /// cannot extend the leadership.
    /// </summary>
    public bool IsLeader => HoldsOwnLease && SharedLeaseState is null or { IsLeader: true };

    private bool HoldsOwnLease
    {
        get
        {
            if (IsElectionDisabled)
            {
                return true;
            }

            var renewalSentAt = Interlocked.Read(ref _renewalSentAt);
            return renewalSentAt != Never && time.GetElapsedTime(renewalSentAt) < renewDeadline;
        }
    }

    private bool IsElectionDisabled => identity is null;

    private bool HasSeenOwnLeaseHolder => IsElectionDisabled || _hasBeenLeader || _otherHolder is not null;

    /// <summary>The identity of the last known active replica. Null if no leader has been seen or leader election is disabled.</summary>
    public string? Holder => IsLeader ? identity : _otherHolder;

    /// <summary>True if this replica has ever been active or has ever detected another active replica.</summary>
    public bool HasSeenLeader => HasSeenOwnLeaseHolder && SharedLeaseState is null or { HasSeenLeader: true };

    /// <summary>
    /// The address of the active replica's web UI and webhooks. Null if this replica is active or the address is unknown.
    /// </summary>
    public Uri? HolderUrl => IsLeader ? null : _otherHolderUrl;

    /// <summary>
    /// Admits a request to this replica's web UI if no viewers are configured. The leader publishes its key in the Lease. Standby replicas
    /// and commands in a pod already read the Lease, so they can connect directly without another permission.
    /// </summary>
    public string AccessKey { get; } = RandomNumberGenerator.GetHexString(64);

    /// <summary>The <see cref="AccessKey"/> of the replica at <see cref="HolderUrl"/>, or null if it is unknown.</summary>
    public string? HolderAccessKey { get; set; }

    /// <param name="sentAt">The monotonic timestamp from just before the successful renewal was sent.</param>
    public void RecordRenewal(long sentAt)
    {
        Interlocked.Exchange(ref _renewalSentAt, sentAt);
        _hasBeenLeader = true;
    }

    /// <returns>False if this replica was not the leader.</returns>
    public bool EndLeadership() => Interlocked.Exchange(ref _renewalSentAt, Never) != Never;

    public void SetOtherHolder(string holder) => _otherHolder = holder;

    /// <param name="url">The other replica's address, or null if it does not publish an address.</param>
    public void SetOtherHolderUrl(Uri? url) => _otherHolderUrl = url;
}
