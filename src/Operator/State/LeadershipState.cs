using GitOpsOperator.Reconcile.Writing;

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

    private long _renewalSent = Never;
    private volatile string? _other;
    private volatile bool _hasHeld;
    private volatile Uri? _otherPage;

    /// <summary>Returns the state for an operator that has leader election disabled. That replica is always active.</summary>
    public static LeadershipState Unconditional(TimeProvider time) => new(null, TimeSpan.Zero, time);

    /// <summary>
    /// The state of a second Lease that this replica must also hold, such as the Lease that all shards share. Null if only one Lease is
    /// required.
    /// </summary>
    public LeadershipState? Beside { get; init; }

    /// <summary>
    /// True if this replica is active. The renew deadline is measured from when the last successful renewal was sent, so network latency
    /// cannot extend the leadership.
    /// </summary>
    public bool IsLeader => LeadsAlone && Beside is not { IsLeader: false };

    private bool LeadsAlone =>
        identity is null || (Interlocked.Read(ref _renewalSent) is var sent and not Never && time.GetElapsedTime(sent) < renewDeadline);

    /// <summary>The identity of the last known active replica. Null if no leader has been seen or leader election is disabled.</summary>
    public string? Holder => IsLeader ? identity : _other;

    /// <summary>True if this replica has ever been active or has ever detected another active replica.</summary>
    public bool WasAnySeen => (identity is null || _hasHeld || _other is not null) && Beside is not { WasAnySeen: false };

    /// <summary>
    /// The address of the active replica's web UI and webhooks. Null if this replica is active or the address is unknown.
    /// </summary>
    public Uri? HolderPage => IsLeader ? null : _otherPage;

    /// <param name="sent">The monotonic timestamp from just before the successful renewal was sent.</param>
    public void Renewed(long sent)
    {
        Interlocked.Exchange(ref _renewalSent, sent);
        _hasHeld = true;
    }

    /// <summary>Ends this replica's leadership.</summary>
    /// <returns>False if this replica was not the leader.</returns>
    public bool End() => Interlocked.Exchange(ref _renewalSent, Never) != Never;

    public void SeeOther(string holder) => _other = holder;

    /// <param name="page">The other replica's address, or null if it does not publish an address.</param>
    public void SeeOtherPage(Uri? page) => _otherPage = page;
}
