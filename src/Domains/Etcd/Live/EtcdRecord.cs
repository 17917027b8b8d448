using System.Text.Json.Serialization;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// The memory that a cluster needs beside its live objects, kept in one ConfigMap and written by compare-and-swap before a mutation
/// of etcd. It is a cache of intent, not a source of truth.
/// </summary>
public sealed record EtcdRecord
{
    /// <summary>So many new members in a row are tried at once; after that, the next one only after a pause.</summary>
    internal const int JoinsBeforePause = 3;

    /// <summary>Failed joins are counted up to here.</summary>
    internal const int MaxFailedJoins = 1_000;

    /// <summary>So many voters in a row are restarted for the sake of their connections; after that, people are asked.</summary>
    internal const int MaxReconnects = 3;

    public required string OwnerId { get; init; }

    /// <summary>Unique to this life of the cluster; also etcd's initial-cluster-token, so that two lives never mix.</summary>
    public required string Incarnation { get; init; }

    /// <summary>etcd's cluster id, latched once the seed has answered; any other id seen later stops the operator.</summary>
    public ulong? ClusterId { get; init; }

    /// <summary>Index of the next member to be created; indexes are never used twice.</summary>
    public required int NextIndex { get; init; }

    /// <summary>
    /// Voters that the cluster had when the last of them joined, or left as desired: fewer than that, and some are lost and not replaced.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Voters { get; init; }

    /// <summary>The desired state last accepted from git.</summary>
    public AcceptedSpec? Accepted { get; init; }

    /// <summary>Members that wait for <see cref="Accepted"/>, and what they run until then; null where none does.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WaitingMembers? Waiting { get; init; }

    /// <summary>
    /// Accepted in mode <c>report</c> and not carried out yet. Once it is, that mode changes nothing more, so this is what tells a change
    /// of git, which is carried out, from a change of the live cluster, which is only reported.
    /// </summary>
    public bool Unreached { get; init; }

    /// <summary>
    /// Members were restarted or removed as the accepted document says, and others are still to be: that is finished, also after a
    /// maintenance window.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasBegun { get; init; }

    /// <summary>This operator has switched etcd's authentication on, or was about to.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasAuth { get; init; }

    /// <summary>A change that was reviewed and is not accepted, since its plan has become worse; null where there is none.</summary>
    public HeldChange? Held { get; init; }

    /// <summary>What was about to be done when the record was last written.</summary>
    public EtcdIntent? Intent { get; init; }

    /// <summary>Another version or a hibernation was accepted, and no recent snapshot has been taken before it.</summary>
    public bool SnapshotDue { get; init; }

    /// <summary>The snapshot that was kept last.</summary>
    public KeptSnapshot? Snapshot { get; init; }

    /// <summary>Those that were kept before it and are still there, the newest first; null where there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EarlierSnapshots? Earlier { get; init; }

    /// <summary>What became of the snapshot that somebody asked for last; null where nobody did.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AnsweredSnapshot? Answered { get; init; }

    /// <summary>What became of the snapshot that was last due by the schedule; null before the first.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ScheduledSnapshot? Scheduled { get; init; }

    /// <summary>
    /// Git says that nothing may be changed. Null in a record that an operator has written which did not note it.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Suspended { get; init; }

    /// <summary>
    /// The members whose addresses for each other are encrypted, as etcd lists them. It tells how members are reached that are stopped,
    /// asleep or deleted with their volumes kept. Null where that was not noted.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MemberIndexes? Encrypted { get; init; }

    /// <summary>The members are stopped since git says so, or about to be.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Hibernates { get; init; }

    /// <summary>The time of the schedule that members were last maintained at; null before the first.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Maintained { get; init; }

    /// <summary>
    /// Index of a member that was about to be defragmented. Until that is over it may answer nobody, though nothing is wrong with it. Null
    /// where there is none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Defragmenting { get; init; }

    /// <summary>
    /// Members that were defragmented, or could not be, since the last maintenance was done: each gets its turn once. Null where none was.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MemberIndexes? Defragmented { get; init; }

    /// <summary>What was about to be deleted by a tombstone, and by now is or soon will be; null where the cluster is to live.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DeletedCluster? Deleted { get; init; }

    /// <summary>Whom a person has chosen to discard, of a cluster with two histories; null where there is one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DiscardedHistory? Discarded { get; init; }

    /// <summary>Volumes of members that were replaced, kept until the members in their places vote; null where there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RetainedVolumes? Retained { get; init; }

    /// <summary>The life of the cluster that takes the place of this one; null where none is to.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SuccessorCluster? Successor { get; init; }

    /// <summary>Volumes of the lives of the cluster before this one. Only people delete them; null where there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RetainedVolumes? Former { get; init; }

    /// <summary>
    /// The release that the cluster goes back from to an older minor; null where it does not, and once all members have.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FormerRelease? DowngradedFrom { get; init; }

    /// <summary>The cluster that this one takes over, until the last of its own members has left; null where there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImportedCluster? Import { get; init; }

    /// <summary>How far the cluster had come when the record was written; null where no leader was seen yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LogPosition? Reached { get; init; }

    /// <summary>
    /// New members in a row that never joined and were removed again; 0 after one that did join or a newly accepted document.
    /// It spaces the attempts: without it a bad image would be tried without a pause, each time under a new index.
    /// </summary>
    public int FailedJoins { get; init; }

    /// <summary>
    /// Voters in a row that were restarted since none took a new member for want of a connection to another; 0 after a member that did
    /// join or a newly accepted document. It bounds them: where the network is cut, no restart helps.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Reconnects { get; init; }

    /// <summary>
    /// Returns whether taking a document over would change nothing of the cluster: it says what was accepted last, or that the cluster is
    /// to be as it is, suspended, asleep or deleted.
    /// </summary>
    internal bool IsCarriedOut(EtcdClusterDocument document) =>
        document.Spec.Suspend
        || (document.Spec.Hibernate && Hibernates)
        || (Deleted is { BeginsAnew: false } && document.Tombstone == Incarnation)
        || document.Spec == Accepted?.Spec;
}

/// <summary>
/// A new life of a cluster, made from a snapshot while the one before still stands: nothing of that is stopped before the data of the new
/// one has been restored, and its volumes are kept.
/// </summary>
/// <param name="Incarnation">As <see cref="EtcdRecord.Incarnation"/>, once it has taken over.</param>
/// <param name="Seed">Index of its first member.</param>
/// <param name="Approval">What a person has approved. Taken back before the data is restored, it has all been for nothing.</param>
/// <param name="Accepted">The document that it is made by.</param>
public sealed record SuccessorCluster(string Incarnation, int Seed, string Approval, AcceptedSpec Accepted)
{
    /// <summary>The snapshot that it begins with; null until that of <see cref="Survivor"/> is taken.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdRestore? From { get; init; }

    /// <summary>Index of the member whose data it goes on with; null where that is of a snapshot that was there before.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Survivor { get; init; }

    /// <summary>It takes over since a majority is lost, and not where that is back.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool OnlyWithoutQuorum { get; init; }

    /// <summary>Its data is there, so that the life before it may end.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRestored { get; init; }
}

/// <summary>
/// How far a leader's log is known to be replicated. Neither number ever goes back in one history of a cluster: a leader that is further
/// back runs on an older copy of the data (https://raft.github.io/raft.pdf, 5.4 and figure 2).
/// </summary>
/// <param name="Term">raft's term.</param>
/// <param name="Index">raft's commit index.</param>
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

/// <param name="Indexes">In ascending order.</param>
public sealed record MemberIndexes(IReadOnlyList<int> Indexes)
{
    public bool Equals(MemberIndexes? other) => other is not null && Indexes.SequenceEqual(other.Indexes);

    /// <summary>Returns the same with another member.</summary>
    public MemberIndexes With(int index) => new([.. Indexes.Append(index).Distinct().Order()]);

    public override int GetHashCode() => Indexes.Count;
}

/// <summary>What git says and is held back, with what was shown of it.</summary>
public sealed record HeldChange(EtcdSpec Spec, ReviewedPlan Reviewed)
{
    /// <summary>The last commit that changed the document then. Null if an earlier release has written the record.</summary>
    public string? Commit { get; init; }
}

/// <summary>An accepted spec and its origin. <paramref name="Commit"/> is the last commit that changed the document.</summary>
public sealed record AcceptedSpec(string Commit, string Path, int Line, string BlobId, EtcdSpec Spec)
{
    /// <summary>Returns the document as far as it is accepted. Unless that is all of it, git has it under no blob's id.</summary>
    public AcceptedSpec InPart(EtcdSpec spec) => spec == Spec ? this : this with { BlobId = "", Spec = spec };
}
