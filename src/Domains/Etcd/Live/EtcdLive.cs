using System.Collections.Immutable;
using System.Text.Json.Serialization;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// One cluster as observed at one moment: plain facts, no clients, no clock. What could not be observed is unknown (null), which is
/// neither healthy nor absent.
/// </summary>
public sealed record EtcdLive
{
    public required ClusterKey Cluster { get; init; }

    /// <summary>Null where the record does not exist.</summary>
    public EtcdRecord? Record { get; init; }

    /// <summary>resourceVersion of the record's ConfigMap, for compare-and-swap.</summary>
    public string? RecordVersion { get; init; }

    /// <summary>
    /// A record that was there at an earlier look of this life of the operator, and is not any more; null where none was.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public GoneRecord? RecordGone { get; init; }

    /// <summary>Why the record could not be read, though it exists.</summary>
    public string? RecordFault { get; init; }

    /// <summary>Another operator that writes the record in turn with this one; null where there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public OtherOperator? OtherWriter { get; init; }

    /// <summary>There is nothing of the cluster, nor a namespace to create it in.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NamespaceMissing { get; init; }

    /// <summary>Objects that have our names but not our owner label, as <c>Kind/name</c>.</summary>
    public ImmutableArray<string> Foreign { get; init; } = [];

    /// <summary>
    /// An object of somebody else that is called as the cluster itself, as <c>Kind/name</c>. Ours never are, and those of other etcd
    /// operators always. Null where there is none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Namesake { get; init; }

    public SharedObjectsLive Shared { get; init; } = new(null, null, null);

    /// <summary>Whether the API server has PodDisruptionBudgets of policy/v1 at all; Kubernetes before 1.21 has not.</summary>
    public bool ServesDisruptionBudgets { get; init; } = true;

    /// <summary>Who may connect to members, as Kubernetes has it; null where this operator makes no NetworkPolicies.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NetworkPolicyLive? NetworkPolicy { get; init; }

    /// <summary>etcd's member list by a linearizable read; null where none succeeded.</summary>
    public MembershipLive? Membership { get; init; }

    /// <summary>
    /// The list as one member has it, where none can reach a majority and addresses are encrypted, or on their way to it or back. It says
    /// how members find each other, and not who is one. Null at any other time.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MembershipLive? ListOfOne { get; init; }

    /// <summary>
    /// Members that serve linearizable reads and do not confirm <see cref="Membership"/>, each asked by itself; all others that serve
    /// them do.
    /// </summary>
    public ImmutableArray<OtherListLive> OtherLists { get; init; } = [];

    /// <summary>Every member that Kubernetes or etcd knows, by index.</summary>
    public ImmutableArray<MemberLive> Members { get; init; } = [];

    /// <summary>The running cluster that this one takes over; null where there is none, or it has been.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImportLive? Import { get; init; }

    /// <summary>Voters that belong to the cluster that is taken over. They count as any others do.</summary>
    [JsonIgnore]
    public ImmutableArray<ForeignMemberLive> ForeignVoters => Import?.Members ?? [];

    /// <summary>The members of this cluster that <see cref="Membership"/> lists as voters, healthy or not.</summary>
    [JsonIgnore]
    public IEnumerable<MemberLive> Voters => Members.Where(member => member.Entry is { IsLearner: false });

    /// <summary>What members that were replaced have stored, and the record retains.</summary>
    public ImmutableArray<RetainedVolumeLive> RetainedVolumes { get; init; } = [];

    /// <summary>What the members of the cluster's lives before this one have stored, and only people delete.</summary>
    public ImmutableArray<RetainedVolumeLive> FormerVolumes { get; init; } = [];

    /// <summary>
    /// Entries of the member list whose peer URL this cluster never gave out: foreign ones, and its own of an index that is not used yet.
    /// </summary>
    public ImmutableArray<MemberEntry> UnknownEntries { get; init; } = [];

    /// <summary>What differs from git, as compared with the rendering; filled in by who can render, not by the observer.</summary>
    public ImmutableArray<DriftFact> Drifts { get; init; } = [];

    /// <summary>The pod that takes a snapshot; null while there is none.</summary>
    public SnapshotLive? Snapshot { get; init; }

    /// <summary>The pod that restores a snapshot, as if it took one; null while there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SnapshotLive? Restore { get; init; }

    /// <summary>The snapshot that was kept last is too old to be the way back from a change.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsSnapshotOld { get; init; }

    /// <summary>What <see cref="Restore"/> has restored was read as long ago.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRestoreOld { get; init; }

    /// <summary>What the cluster's Secrets hold of certificates; null where this operator does not look at Secrets.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CertificatesLive? Certificates { get; init; }

    /// <summary>
    /// etcd's own authentication. It is asked for if git or the record speaks of it, or if there is no record. Null otherwise, and if no
    /// member says.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AuthLive? Auth { get; init; }

    /// <summary>The claim that snapshots are kept on; null before the first one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ClaimLive? SnapshotClaim { get; init; }

    /// <summary>
    /// The snapshot that the document names on another cluster's claim, as the record of that cluster lists it; null where it names none,
    /// or it is not known there.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public KeptSnapshot? KeptElsewhere { get; init; }

    /// <summary>Name of the file of a snapshot that somebody asks for, or that is due by the schedule; null where nobody does.</summary>
    public string? AskedSnapshot { get; init; }

    /// <summary>Why that snapshot could not be begun. Null if nothing is known to be in the way.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? AskedSnapshotFault { get; init; }

    /// <summary>The Service for clients that Kubernetes refuses. Null if it takes it, or if that is to be tried again.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RefusedService? RefusedClientService { get; init; }

    /// <summary>New members have failed to join, and so much time has passed since the last one that another is due.</summary>
    public bool JoinIsDue { get; init; }

    /// <summary>
    /// Connections that voters lack, looked for only while etcd does not take a new member for long though every voter answers; null at
    /// any other time, and where none is known to be missing.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MissingConnections? MissingConnections { get; init; }

    /// <summary>
    /// What voters have stored; asked only while one of them is said to be corrupt, and null at any other time.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MemberHashes? Hashes { get; init; }

    /// <summary>
    /// etcd keeps values that were written over since, which compaction drops; asked only while it has no space. False at any other time,
    /// and where nobody says.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasHistory { get; init; }

    /// <summary>
    /// The prefix with most keys. It is requested only while etcd has no space and compacting frees none; otherwise, or without an answer,
    /// it is null.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MostKeys { get; init; }

    /// <summary>The time that the schedule has for maintenance, while it is on; null at any other time, and once it is done.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? MaintenanceDue { get; init; }

    /// <summary>Every alarm that is raised, also of members that are gone: each of them stops all writes.</summary>
    [JsonIgnore]
    public IEnumerable<MemberAlarm> Alarms =>
        Members
            .Select(MemberHealth.Status)
            .OfType<EndpointStatus>()
            .SelectMany(status => status.Alarms.Select(name => new MemberAlarm(status.MemberId, name)).Concat(status.OtherAlarms))
            .Distinct()
            .OrderBy(alarm => alarm.MemberId)
            .ThenBy(alarm => alarm.Name, StringComparer.Ordinal);

    /// <summary>Nothing relevant (membership, leader, health) has changed for the settle time.</summary>
    public required bool Settled { get; init; }

    /// <summary>
    /// What is left of the settle time, should nothing change; null where it is over. It says when to look again and decides nothing.
    /// </summary>
    [JsonIgnore]
    public TimeSpan? SettlesIn { get; init; }
}

/// <param name="ByIndex">Of the voters that answer, by their indexes.</param>
/// <param name="Refusals">etcd's words, of the voters that will not say.</param>
public sealed record MemberHashes(IReadOnlyDictionary<int, DataHash> ByIndex, IReadOnlyDictionary<int, string> Refusals);

/// <summary>One that has the same operator id and not the same lease.</summary>
/// <param name="Name">Of its life, as it stands in the record.</param>
/// <param name="IsTold">The record says that both write it, so that the other one stops, too.</param>
public sealed record OtherOperator(string Name, bool IsTold);

/// <summary>What is remembered of a record that somebody has deleted.</summary>
/// <param name="NextIndex">Members that have left without a trace had an index below it.</param>
public sealed record GoneRecord(string Incarnation, int NextIndex)
{
    /// <summary>
    /// All of it, where the members that answer could not tell it: the cluster sleeps or is deleted, or has more than one life. Null of any
    /// other.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdRecord? Whole { get; init; }
}

/// <summary>Spec hashes of the objects that all members share; null where the object does not exist.</summary>
public sealed record SharedObjectsLive(string? PeerServiceHash, string? ClientServiceHash, string? DisruptionBudgetHash);

/// <param name="Hash">Of its rendering; null where it does not exist.</param>
/// <param name="OperatorNamespace">The namespace from which it lets the operator in. Null if it names none.</param>
public sealed record NetworkPolicyLive(string? Hash, string? OperatorNamespace = null);

/// <summary>Why etcd takes no new member: a voter refuses one as long as it has no connection to each of the others.</summary>
/// <param name="Pairs">As the voters say themselves. One that has not told is not among them.</param>
/// <param name="RestartIsDue">It has been so for long enough that one of them is restarted.</param>
public sealed record MissingConnections(ImmutableArray<MissingConnection> Pairs, bool RestartIsDue);

/// <summary>A voter that says that it has no connection to another one.</summary>
public sealed record MissingConnection(int Index, int To);

/// <summary>A Service that Kubernetes refuses, such as one of a type that a quota forbids.</summary>
/// <param name="Hash">Of the Service as it was to be.</param>
public sealed record RefusedService(string Hash, Blocker Why)
{
    /// <summary>Whether the repository's policy refuses it. Then it is not even tried.</summary>
    internal bool IsForbidden => Why.Kind == ReconcileBlockers.AcceptedNotAllowed;
}
