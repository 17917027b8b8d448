using System.Collections.Immutable;
using System.Text.Json.Serialization;
using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>An alarm as etcd keeps it, until somebody disarms it.</summary>
/// <param name="MemberId">0 where etcd does not know whose it is.</param>
/// <param name="Name"><c>NOSPACE</c> or <c>CORRUPT</c>.</param>
public sealed record MemberAlarm(ulong MemberId, string Name)
{
    public const string NoSpace = "NOSPACE";
    public const string Corrupt = "CORRUPT";

    /// <summary>
    /// The members' data differs, and etcd does not say who is wrong: 3.4 and 3.5 never do, and later ones only where a majority agrees.
    /// </summary>
    public static readonly MemberAlarm CorruptSomewhere = new(0, Corrupt);
}

/// <summary>What a member has stored, from its compaction to its newest revision.</summary>
public sealed record DataHash(long Revision, long CompactRevision, uint Hash);

/// <summary>What the member's own client endpoint answered.</summary>
[JsonDerivedType(typeof(Unreachable), "unreachable")]
[JsonDerivedType(typeof(Reachable), "reachable")]
[JsonDerivedType(typeof(Closed), "closed")]
public abstract record EndpointLive
{
    /// <param name="BeyondGrace">
    /// It has not answered for longer than the grace period, and for all of that time its container ran or had ended by itself, on a node
    /// that is ready. Measured on a monotonic clock from when that was first seen.
    /// </param>
    public sealed record Unreachable(bool BeyondGrace) : EndpointLive
    {
        /// <summary>
        /// It has not answered for longer than the grace period, but could not have for all of it, since Kubernetes did not run it.
        /// People are told; nothing is concluded from it about the member.
        /// </summary>
        public bool CannotStart { get; init; }
    }

    public sealed record Reachable(EndpointStatus Status) : EndpointLive;

    /// <summary>
    /// It answers, and tells only who has a user of etcd how it is: authentication is on, and this operator has no user.
    /// </summary>
    /// <param name="HasQuorum">A linearizable read came as far as to that question, which is asked after it.</param>
    public sealed record Closed(bool HasQuorum) : EndpointLive;
}

/// <param name="LeaderId">0: the member knows no leader.</param>
/// <param name="LinearizableRead">A linearizable read through this member succeeded; always false for a learner.</param>
/// <param name="Alarms">Alarms raised for this member, such as <c>NOSPACE</c>.</param>
public sealed record EndpointStatus(
    ulong ClusterId,
    ulong MemberId,
    ulong LeaderId,
    ulong RaftTerm,
    ulong RaftIndex,
    ulong AppliedIndex,
    bool IsLearner,
    bool LinearizableRead,
    string Version,
    long DbSizeBytes,
    ImmutableArray<string> Alarms
)
{
    /// <summary>Alarms of other members, as far as this one has heard of them.</summary>
    public ImmutableArray<MemberAlarm> OtherAlarms { get; init; } = [];

    /// <summary>So much of <see cref="DbSizeBytes"/> holds data; the rest is given back where the member is defragmented.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long DbSizeInUseBytes { get; init; }

    /// <summary>etcd's revision, as the member has it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Revision { get; init; }

    /// <summary>Serial number of the certificate that it showed; null where it was asked in plain text.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Certificate { get; init; }

    /// <summary>etcd's authentication is on, and this operator has no user: it may look and change nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NeedsUser { get; init; }

    /// <summary>
    /// The minor release that the member's data is made for, which no older one starts on; null before 3.6, and where nothing of that is in
    /// the data yet.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdVersion? StorageVersion { get; init; }

    /// <summary>
    /// The minor release that the cluster goes back to, since somebody has enabled a downgrade; null where nobody has, and before 3.6.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdVersion? DowngradeTarget { get; init; }
}
