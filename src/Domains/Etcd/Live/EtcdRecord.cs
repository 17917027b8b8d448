using System.Text.Json.Serialization;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// The persistent state that the operator needs in addition to a cluster's live objects. The record is stored in one ConfigMap and is
/// written with compare-and-swap before each change to etcd. It is a cache of intent, not a source of truth.
/// </summary>
public sealed record EtcdRecord
{
    /// <summary>The number of consecutive failed joins after which the operator backs off before adding another member.</summary>
    internal const int JoinsBeforePause = 3;

    /// <summary>The upper limit of the failed join counter.</summary>
    internal const int MaxFailedJoins = 1_000;

    /// <summary>
    /// The maximum number of consecutive voter restarts to restore peer connections. After that, the operator requires manual intervention.
    /// </summary>
    internal const int MaxReconnects = 3;

    public required string OwnerId { get; init; }

    /// <summary>
    /// The unique ID of this incarnation of the cluster. It is also etcd's initial-cluster-token, which keeps members of different
    /// incarnations apart.
    /// </summary>
    public required string Incarnation { get; init; }

    /// <summary>
    /// The etcd cluster ID, recorded when the seed member first responds. The operator stops changing the cluster if it later observes a
    /// different ID.
    /// </summary>
    public ulong? ClusterId { get; init; }

    /// <summary>The index of the next member to create. Indexes are never reused.</summary>
    public required int NextIndex { get; init; }

    /// <summary>
    /// The number of voters after the last join or intentional scale-down. If the cluster has fewer voters, lost members have not been
    /// replaced yet.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Voters { get; init; }

    /// <summary>The desired state that was last accepted from Git.</summary>
    public AcceptedSpec? Accepted { get; init; }

    /// <summary>The members that have not been updated to <see cref="Accepted"/> yet, or null if no member is waiting.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WaitingMembers? Waiting { get; init; }

    /// <summary>
    /// Whether a manifest was accepted in <c>report</c> mode and is not fully applied yet. This flag distinguishes a change in Git, which
    /// the operator applies, from drift, which it only reports.
    /// </summary>
    public bool Unreached { get; init; }

    /// <summary>
    /// Whether the operator has started but not finished restarting or removing members for the accepted manifest. A started rollout
    /// continues even after the maintenance window closes.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasBegun { get; init; }

    /// <summary>Whether the operator has enabled etcd authentication or was about to enable it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasAuth { get; init; }

    /// <summary>
    /// A reviewed change that is on hold because its plan has become riskier since the review. Null if no change is on hold.
    /// </summary>
    public HeldChange? Held { get; init; }

    /// <summary>The change that the operator was about to perform when it last wrote the record.</summary>
    public EtcdIntent? Intent { get; init; }

    /// <summary>Whether an accepted version change or hibernation still needs a recent snapshot before it can begin.</summary>
    public bool SnapshotDue { get; init; }

    /// <summary>The most recently stored snapshot.</summary>
    public KeptSnapshot? Snapshot { get; init; }

    /// <summary>The older snapshots that still exist, newest first. Null if there are no older snapshots.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EarlierSnapshots? Earlier { get; init; }

    /// <summary>The result of the last snapshot request, or null if no snapshot has been requested.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AnsweredSnapshot? Answered { get; init; }

    /// <summary>The result of the last scheduled snapshot, or null before the first scheduled snapshot.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ScheduledSnapshot? Scheduled { get; init; }

    /// <summary>Whether the manifest suspends all changes. Null if an older operator wrote the record without this field.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Suspended { get; init; }

    /// <summary>
    /// The members whose peer URLs use TLS according to etcd's member list, or null if this was not recorded. The operator needs this
    /// information for members that are stopped, hibernating, or deleted with their volumes retained.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MemberIndexes? Encrypted { get; init; }

    /// <summary>Whether the members are stopped for hibernation or are about to be stopped.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Hibernates { get; init; }

    /// <summary>The scheduled time of the last completed maintenance, or null before the first maintenance.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Maintained { get; init; }

    /// <summary>
    /// The index of the member that is being defragmented, or null if no defragmentation is pending. A healthy member can be unresponsive
    /// during defragmentation.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Defragmenting { get; init; }

    /// <summary>
    /// The members on which defragmentation has been attempted since the last completed maintenance. Each member gets one attempt. Null if
    /// there has been no attempt.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MemberIndexes? Defragmented { get; init; }

    /// <summary>
    /// The members and volumes that a tombstone has deleted or is about to delete. Null if the cluster is not being deleted.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DeletedCluster? Deleted { get; init; }

    /// <summary>The history that a user has chosen to discard after the cluster diverged. Null if no history is being discarded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DiscardedHistory? Discarded { get; init; }

    /// <summary>
    /// The volumes of replaced members, which are kept until the replacements become voters. Null if no volumes are retained.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RetainedVolumes? Retained { get; init; }

    /// <summary>The incarnation that will replace the current one, or null if no replacement is pending.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SuccessorCluster? Successor { get; init; }

    /// <summary>The volumes of earlier incarnations, or null if there are no such volumes. The operator never deletes them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RetainedVolumes? Former { get; init; }

    /// <summary>
    /// The release from which the cluster is being downgraded to an older minor release. Null if no downgrade is in progress.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FormerRelease? DowngradedFrom { get; init; }

    /// <summary>The cluster that is being imported. Null if there is no import, or after the last original member has left.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImportedCluster? Import { get; init; }

    /// <summary>The cluster's Raft log position when the record was written, or null if no leader has been observed yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LogPosition? Reached { get; init; }

    /// <summary>
    /// The number of consecutive new members that failed to join and were removed. A successful join or a newly accepted manifest resets
    /// it. The count drives a backoff, without which a broken image would be retried continuously with a new index each time.
    /// </summary>
    public int FailedJoins { get; init; }

    /// <summary>
    /// The number of consecutive voter restarts to restore a peer connection that was blocking a new member. A successful join or a newly
    /// accepted manifest resets it. The count limits these restarts, because they cannot fix a network partition.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Reconnects { get; init; }

    /// <summary>
    /// Returns whether accepting a manifest would leave the cluster unchanged. This is true if the manifest equals the accepted spec,
    /// suspends the cluster, or requests a hibernation or deletion that is already recorded.
    /// </summary>
    internal bool IsCarriedOut(EtcdClusterDocument document) =>
        document.Spec.Suspend
        || (document.Spec.Hibernate && Hibernates)
        || (Deleted is { BeginsAnew: false } && document.Tombstone == Incarnation)
        || document.Spec == Accepted?.Spec;
}

/// <summary>
/// A new incarnation of a cluster that is restored from a snapshot while the previous incarnation still exists. The operator stops the
/// previous members only after the restore is complete, and it keeps their volumes.
/// </summary>
/// <param name="Incarnation">The value of <see cref="EtcdRecord.Incarnation"/> after the switch to the successor.</param>
/// <param name="Seed">The index of the successor's first member.</param>
/// <param name="Approval">
/// The digest that a user approved. Withdrawing the approval before the data is restored cancels the restore.
/// </param>
/// <param name="Accepted">The manifest from which the successor is created.</param>
public sealed record SuccessorCluster(string Incarnation, int Seed, string Approval, AcceptedSpec Accepted)
{
    /// <summary>The snapshot from which the successor starts. Null until the snapshot of <see cref="Survivor"/> has been taken.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdRestore? From { get; init; }

    /// <summary>The index of the surviving member that provides the data, or null if an existing snapshot is used.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Survivor { get; init; }

    /// <summary>Whether the successor is a recovery from quorum loss. Such a recovery is canceled if the quorum returns.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool OnlyWithoutQuorum { get; init; }

    /// <summary>Whether the successor's data has been restored, so that the previous incarnation can be stopped.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRestored { get; init; }
}

/// <summary>
/// The position up to which a leader's log is known to be replicated. Neither number ever decreases within one history of a cluster. A
/// leader with a lower position is therefore running on an older copy of the data (https://raft.github.io/raft.pdf, section 5.4 and figure
/// 2).
/// </summary>
/// <param name="Term">The Raft term.</param>
/// <param name="Index">The Raft commit index.</param>
public sealed record LogPosition(ulong Term, ulong Index)
{
    /// <summary>Returns the position of the leader whose member list is trusted. Null if no leader is seen.</summary>
    public static LogPosition? FromCluster(EtcdLive live) =>
        live
            .Voters.Where(member => live.OtherLists.All(other => other.Index != member.Index))
            .Select(MemberHealth.Status)
            .FirstOrDefault(status => status is { LinearizableRead: true } && status.LeaderId == status.MemberId)
            is { } leader
            ? FromStatus(leader)
            : null;

    public static LogPosition FromStatus(EndpointStatus status) => new(status.RaftTerm, status.RaftIndex);

    public bool IsBehind(LogPosition other) => Term < other.Term || Index < other.Index;
}

/// <param name="Indexes">The member indexes in ascending order.</param>
public sealed record MemberIndexes(IReadOnlyList<int> Indexes)
{
    public bool Equals(MemberIndexes? other) => other is not null && Indexes.SequenceEqual(other.Indexes);

    /// <summary>Returns a copy that includes the specified index.</summary>
    public MemberIndexes With(int index) => new([.. Indexes.Append(index).Distinct().Order()]);

    public override int GetHashCode() => Indexes.Count;
}

/// <summary>A change from Git that is on hold, together with the plan that reviewers saw.</summary>
public sealed record HeldChange(EtcdSpec Spec, ReviewedPlan Reviewed)
{
    /// <summary>The last commit that had changed the manifest when the hold began. Null if an older operator wrote the record.</summary>
    public string? Commit { get; init; }
}

/// <summary>An accepted spec and its origin. <paramref name="Commit"/> is the last commit that changed the manifest.</summary>
public sealed record AcceptedSpec(string Commit, string Path, int Line, string BlobId, EtcdSpec Spec)
{
    /// <summary>
    /// Returns a copy that contains only the accepted portion of the manifest. A partially accepted spec does not match any Git blob, so
    /// its blob ID is empty.
    /// </summary>
    public AcceptedSpec InPart(EtcdSpec spec) => spec == Spec ? this : this with { BlobId = "", Spec = spec };
}
