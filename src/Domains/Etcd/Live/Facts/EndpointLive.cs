using System.Text.Json.Serialization;

namespace GitOpsOperator.Domains.Etcd.Live.Facts;

/// <summary>An etcd alarm, which remains active until it is disarmed.</summary>
/// <param name="MemberId">The ID of the affected member, or 0 if etcd cannot identify the member.</param>
/// <param name="Name"><c>NOSPACE</c> or <c>CORRUPT</c>.</param>
public sealed record MemberAlarm(ulong MemberId, string Name)
{
    public const string NoSpace = "NOSPACE";
    public const string Corrupt = "CORRUPT";

    /// <summary>
    /// The alarm that etcd raises when the members' data differs but the corrupt member is unknown. etcd 3.4 and 3.5 never identify the
    /// corrupt member. Later releases identify the member only if a majority of members have matching data.
    /// </summary>
    public static readonly MemberAlarm CorruptSomewhere = new(0, Corrupt);
}

/// <summary>The hash of a member's data, from the last compacted revision to the latest revision.</summary>
public sealed record DataHash(long Revision, long CompactRevision, uint Hash);

/// <summary>The result of querying a member at its own client endpoint.</summary>
[JsonDerivedType(typeof(Unreachable), "unreachable")]
[JsonDerivedType(typeof(Reachable), "reachable")]
[JsonDerivedType(typeof(Closed), "closed")]
public abstract record EndpointLive
{
    /// <param name="IsBeyondGrace">
    /// True if the member has been unresponsive for longer than the grace period. The timer runs only while the member's node is ready and
    /// its etcd container is running or has crashed. The timer starts when the operator first observes that state, and it uses the
    /// monotonic clock.
    /// </param>
    public sealed record Unreachable(bool IsBeyondGrace) : EndpointLive
    {
        /// <summary>
        /// True if the member has been unresponsive for longer than the grace period, but Kubernetes was not running the member for part of
        /// that time. The operator reports this state but does not consider the member lost.
        /// </summary>
        public bool CannotStart { get; init; }
    }

    public sealed record Reachable(EndpointStatus Status) : EndpointLive;

    /// <summary>
    /// The member responds but refuses to report its status, because authentication is enabled and the operator has no etcd user.
    /// </summary>
    /// <param name="HasQuorum">
    /// True if a linearizable read reached etcd's permission check. etcd checks permissions after the quorum read, so reaching that check
    /// proves that the member has quorum.
    /// </param>
    public sealed record Closed(bool HasQuorum) : EndpointLive;
}

/// <param name="LeaderId">The ID of the leader, or 0 if the member does not know of a leader.</param>
/// <param name="ServesLinearizableReads">Whether a linearizable read through this member succeeded. Always false for a learner.</param>
/// <param name="Alarms">The alarms raised for this member, such as <c>NOSPACE</c>.</param>
public sealed record EndpointStatus(
    ulong ClusterId,
    ulong MemberId,
    ulong LeaderId,
    ulong RaftTerm,
    ulong RaftIndex,
    ulong AppliedIndex,
    bool IsLearner,
    bool ServesLinearizableReads,
    string Version,
    long DbSizeBytes,
    ImmutableArray<string> Alarms
)
{
    /// <summary>The alarms that this member reports on behalf of other members.</summary>
    public ImmutableArray<MemberAlarm> OtherAlarms { get; init; } = [];

    /// <summary>The portion of <see cref="DbSizeBytes"/> that contains data. Defragmentation releases the remainder.</summary>
    public long DbSizeInUseBytes { get; init; }

    public long Revision { get; init; }

    /// <summary>The serial number of the certificate that the member presented, or null for a plain-text connection.</summary>
    public string? CertificateSerial { get; init; }

    /// <summary>
    /// True if authentication is enabled and the operator has no etcd user. Without a user, the operator can observe the cluster but cannot
    /// change it.
    /// </summary>
    public bool NeedsUser { get; init; }

    /// <summary>
    /// The minor etcd release whose storage format the member uses. Older releases cannot start with this member's data. Null before etcd
    /// 3.6, or if the data does not record a storage version yet.
    /// </summary>
    public EtcdVersion? StorageVersion { get; init; }

    /// <summary>
    /// The minor release to which the cluster is being downgraded. Null if no downgrade is enabled, and always null before etcd 3.6.
    /// </summary>
    public EtcdVersion? DowngradeTarget { get; init; }
}
