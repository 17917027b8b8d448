using System.Collections.Immutable;
using System.Text;
using GitOpsOperator.Domains.Etcd.Planning.Membership;
using GitOpsOperator.Domains.Etcd.Spec.Pods;

namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

/// <summary>
/// The true state of a cluster in the model. The planner receives only <see cref="Observed"/>, which omits the member list if the cluster
/// has no quorum.
/// </summary>
/// <param name="Wrong">The number of faults since the cluster last converged.</param>
/// <param name="Broken">The version that exits at startup on every member, or null if all versions work.</param>
/// <param name="Connections">The state of the peer connections between the voters.</param>
internal sealed record World(
    EtcdDesired Desired,
    EtcdLive Truth,
    int Wrong = 0,
    EtcdVersion? Broken = null,
    Connections Connections = Connections.All
)
{
    /// <inheritdoc cref="ObservableStateValidator"/>
    public EtcdLive Truth
    {
        get;
        init => field = ObservableStateValidator.Checked(value);
    } = ObservableStateValidator.Checked(Truth);

    /// <summary>
    /// Three minor releases, each with a patch version that the upgrade rules allow. Only adjacent releases are compatible.
    /// </summary>
    public static readonly ImmutableArray<string> Versions = ["3.4.23", "3.5.32", "3.6.12"];

    /// <summary>Null in a model check without refused writes.</summary>
    public RefusalStage? Refusal { get; init; }

    public bool Disturbed => Wrong > 0;

    public ImmutableArray<MemberLive> Voters => [.. Truth.Members.Where(m => m.Entry is { IsLearner: false })];

    public ImmutableArray<MemberLive> Learners => [.. Truth.Members.Where(m => m.Entry is { IsLearner: true })];

    /// <summary>The number of voters, including external members.</summary>
    public int VoterCount => Voters.Length + Truth.ForeignVoters.Length;

    public int Up => Voters.Count(IsUp) + Truth.ForeignVoters.Count(IsUp);

    public bool HasQuorum => EtcdModel.HasQuorum(Truth);

    public MemberLive? Leader => Voters.FirstOrDefault(v => Voters.Any(o => MemberHealth.GetStatus(o)?.LeaderId == v.Entry!.Id));

    /// <summary>The etcd member ID of the leader, which may be an external member. Null if there is no leader.</summary>
    public ulong? LeaderId => VoterIds.Cast<ulong?>().FirstOrDefault(id => Statuses.Any(status => status.LeaderId == id));

    public IEnumerable<ulong> VoterIds => Voters.Select(v => v.Entry!.Id).Concat(Truth.ForeignVoters.Select(v => v.Id));

    /// <summary>The statuses of the running voters.</summary>
    public IEnumerable<EndpointStatus> Statuses =>
        Voters.Select(MemberHealth.GetStatus).Concat(Truth.ForeignVoters.Select(v => v.Status)).OfType<EndpointStatus>();

    public static bool IsUp(ForeignMemberLive member) => member.Endpoint is EndpointLive.Reachable;

    public static bool IsUp(MemberLive member) => member.Endpoint is EndpointLive.Reachable;

    public EtcdLive Observed => IsRefused ? Truth with { MissingConnections = Missing() } : EtcdModel.SimulateObservation(Truth);

    /// <summary>Whether each voter is missing a peer connection. A single voter needs no peer connections.</summary>
    public bool LacksConnections => Connections != Connections.All && Voters.Length > 1;

    /// <summary>Whether missing peer connections make every voter reject the member that the operator intends to add.</summary>
    public bool IsRefused =>
        LacksConnections
        && Truth is { IsSettled: true, Record.Intent: EtcdIntent.Add { Index: var index } }
        && Truth.Members.All(m => m.Index != index)
        && Voters.All(MemberHealth.IsHealthyVoter);

    private MissingConnections Missing()
    {
        var ring = Voters.Select(v => v.Index).ToArray();
        return new(
            [.. ring.Select((index, at) => new MissingConnection(index, ring[(at + 1) % ring.Length]))],
            RestartIsDue: Connections == Connections.MissingForLong
        );
    }

    /// <summary>
    /// Returns a key that is equal for equivalent states, which makes the state space finite. The key identifies members by rank, because
    /// only the order of their indexes matters. It also reduces each log position to a coarse level of progress.
    /// </summary>
    public string Key()
    {
        var key = new StringBuilder(96);
        var record = Truth.Record;
        key.Append(
                Desired.Tombstone is null ? ""
                : record is { Deleted: not null } && Truth.Shared.PeerServiceHash is not null ? "X"
                : Truth.Shared.PeerServiceHash is null ? "T-"
                : "T"
            )
            .Append((char)('0' + Desired.Spec.Size))
            .Append(Letter(Desired.Spec.Version))
            .Append(Broken is { } broken ? Letter(broken) : ' ')
            .Append(Wrong == 0 ? ' ' : (char)('0' + Wrong))
            .Append(" cC"[(int)Connections])
            .Append(Truth.IsSettled ? 's' : 'u')
            .Append(Truth.Shared.DisruptionBudgetHash ?? "-");
        if (record is not null)
        {
            key.Append((char)('0' + (record.Accepted?.Spec.Size ?? 0)))
                .Append(record.Accepted is { Spec.Version: var accepted } ? Letter(accepted) : '-')
                .Append(record.ClusterId is null ? 'n' : 'l')
                .Append((char)('0' + Math.Min(EtcdRecord.JoinsBeforePause, record.FailedJoins)))
                .Append(Truth.JoinIsDue ? 'J' : ' ')
                .Append((char)('0' + record.Reconnects));
            key.Append(record.DowngradedFrom is null ? ' ' : 'd')
                .Append(record.SnapshotDue ? 'q' : ' ')
                .Append(record.Voters > Voters.Length && Voters.Length == record.Accepted?.Spec.Size ? "m" : "")
                .Append(IsOverwriteAnnounced(record) ? "" : "o")
                .Append(
                    Truth.Snapshot switch
                    {
                        null => '-',
                        { File: { } file, State: var state } => (IsBeforeAccepted(file, record) ? "uvf" : "UVF")[(int)state],
                        _ => '?',
                    }
                );
            if (record.Intent is { } intent)
            {
                var rank = Rank(intent.Index);
                key.Append(
                    intent switch
                    {
                        EtcdIntent.Bootstrap => 'B',
                        EtcdIntent.Add => 'A',
                        EtcdIntent.Remove remove => "SWLD"[(int)remove.Reason],
                        EtcdIntent.Update { Pod: null } => 'U',
                        EtcdIntent.Update { Pod: var uid } => rank >= 0 && Truth.Members[rank].Pod?.Uid == uid ? 'P' : 'p',
                        _ => '?',
                    }
                );
                key.Append(rank < 0 ? '*' : (char)('0' + rank));
                key.Append(
                    intent is EtcdIntent.Remove { MemberId: var id } && rank >= 0 && Truth.Members[rank].Entry?.Id == id ? '=' : '!'
                );
            }
        }

        foreach (var volume in record?.Retained?.Members ?? [])
        {
            key.Append('R')
                .Append(
                    Rank(volume.Index) is >= 0 and var at ? (char)('0' + at)
                    : Truth.RetainedVolumes.Any(kept => kept.Index == volume.Index) ? 'c'
                    : '-'
                );
        }

        foreach (var m in Truth.ForeignVoters)
        {
            key.Append(
                    m.Endpoint switch
                    {
                        EndpointLive.Unreachable { IsBeyondGrace: true } => 'G',
                        EndpointLive.Unreachable => 'D',
                        _ => 'F',
                    }
                )
                .Append(LeaderId == m.Id ? 'L' : ' ')
                .Append(record?.Import?.Leaving == m.Id ? '<' : ' ');
        }

        if (record?.Import is { } import)
        {
            // The record has no log position while the leader is an external member.
            key.Append((char)('0' + import.Members.Count))
                .Append(record.LastLogPosition is null ? 'n' : 'r')
                .Append(import.IsCanceled ? "b" : "");
        }

        var leader = Leader;
        foreach (var m in Truth.Members)
        {
            key.Append('|');
            key.Append(
                m.Entry switch
                {
                    null => '-',
                    { IsLearner: false } => 'V',
                    { Started: true } => 'L',
                    _ => 'l',
                }
            );
            key.Append(
                m.StatefulSet switch
                {
                    null => '-',
                    { Terminating: true } => 'T',
                    { HasVoterRole: true } => 'V',
                    _ => 's',
                }
            );
            key.Append(
                m.Boot switch
                {
                    null => '-',
                    { IsSealed: true } => 'S',
                    _ => 'u',
                }
            );
            key.Append(Letter(m.StatefulSet?.Image)).Append(Letter(m.Pod?.Image));
            key.Append(
                m.Pod switch
                {
                    null => '-',
                    { Terminating: true, HasVoterRole: true } => 'E',
                    { Terminating: true } => 'e',
                    { NodeNotReadyReason: not null, HasVoterRole: var voter } => (IsReplacementApproved(m), voter) switch
                    {
                        (true, true) => 'A',
                        (true, false) => 'a',
                        (false, true) => 'N',
                        _ => 'n',
                    },
                    { WaitingReason: not null } => 'h',
                    { Problem: not null, HasVoterRole: true } => 'F',
                    { Problem: not null } => 'f',
                    { IsDataLost: true, HasVoterRole: true } => 'X',
                    { IsDataLost: true } => 'x',
                    { HasVoterRole: true } => 'V',
                    _ => 'p',
                }
            );
            key.Append(m.Pod is { NodeNotReadyReason: not null, Node: null } ? "?" : "");
            key.Append(
                m.Claim switch
                {
                    null => '-',
                    { Terminating: true } => 'T',
                    _ => 'c',
                }
            );
            key.Append(
                m.Endpoint switch
                {
                    EndpointLive.Unreachable { IsBeyondGrace: true } => 'g',
                    EndpointLive.Unreachable { CannotStart: true } => 'h',
                    EndpointLive.Unreachable => 'd',
                    EndpointLive.Reachable { Status.RaftIndex: < EtcdModel.InitialLogIndex / 2 } => 'b',
                    EndpointLive.Reachable { Status.RaftIndex: < EtcdModel.InitialLogIndex } => 'm',
                    _ => 'u',
                }
            );
            key.Append(leader?.Index == m.Index ? 'L' : ' ').Append(IsListedAsWaitingButUpdated(m) ? "w" : "");
            if (MemberHealth.GetStatus(m) is { StorageVersion: { } data } status)
            {
                key.Append((char)('0' + data.Minor)).Append(status.DowngradeTarget is null ? ' ' : 'D');
            }
        }

        return key.Append(Refusal is null ? "" : EtcdRefusal.GetKey(this)).ToString();

        static char Letter(object? version) =>
            version?.ToString() is not { } text
                ? '-'
                : (char)('a' + Versions.IndexOf(Versions.First(v => text.EndsWith(v, StringComparison.Ordinal))));

        // A separate step removes a snapshot file from the record before the next snapshot overwrites that file.
        bool IsOverwriteAnnounced(EtcdRecord record) =>
            !record.SnapshotDue
            || Truth.Snapshot is not null
            || record.Earlier?.Files.Any(kept => kept.File == GetNextFileName(record)) != true;

        static string GetNextFileName(EtcdRecord record) =>
            KeptSnapshot.GetNextFileName(
                KeptSnapshot
                    .ReadCatalog(record)
                    .SelectSurvivors(record.Accepted!.Spec.KeptSnapshots, null, default, KeptSnapshot.GetKind("before")),
                restoredName: null
            );

        static bool IsBeforeAccepted(string file, EtcdRecord record) =>
            file.StartsWith(record.Accepted!.Commit, StringComparison.Ordinal)
            && file.Contains($"before-{record.Accepted.Spec.Version}.", StringComparison.Ordinal);

        int Rank(int index) => Truth.Members.ToList().FindIndex(m => m.Index == index);
    }

    public bool IsReplacementApproved(MemberLive member) =>
        member.Entry is not null && UnrunnableMemberRules.IsReplacementApproved(EtcdPlanner.CreateContext(Desired, Truth), member);

    public override string ToString() => $"desired {Desired.Spec.Size}, {Key()}";

    /// <summary>Returns this state with all faults cleared.</summary>
    public World Calm() => this with { Wrong = 0, Broken = null, Connections = Connections.All };

    public static World Beginning(int size, bool ephemeral, Scope scope) =>
        scope.Foreign == 0
            ? new(EtcdTestStates.Desired(size, ephemeral, scope.Requested[0]), EtcdTestStates.Nothing)
            : new(
                EtcdTestStates.Desired(size, ephemeral, scope.Requested[0]).Importing(),
                EtcdTestStates.Foreign(scope.Foreign, scope.Requested[0])
            );

    /// <summary>Whether any member's image differs from the accepted version.</summary>
    public bool IsRolling => Truth.Members.Any(m => Differs(m.StatefulSet?.Image) || Differs(m.Pod?.Image));

    /// <summary>
    /// Returns whether the cluster has completed its upgrade to the scope's last version. Later states mirror the states of the first
    /// version, so only a downgrade remains to be explored.
    /// </summary>
    public bool IsAtTheLast(Scope scope) =>
        scope.Versions > 1
        && Desired.Spec.Version.ToString() == scope.Requested[^1]
        && Truth.Record?.Accepted == Desired.Source
        && Truth.Record.Intent is null
        && !IsRolling;

    /// <summary>A separate step removes such a member from the record's list.</summary>
    private bool IsListedAsWaitingButUpdated(MemberLive member) =>
        Truth.Record is { Intent: null, Waiting: { } waiting }
        && waiting.Indexes.Contains(member.Index)
        && member is { StatefulSet: { Terminating: false } set, Pod: { Terminating: false } pod }
        && !Differs(set.Image)
        && !Differs(pod.Image);

    private bool Differs(string? image) => image is not null && ParseVersion(image) != Truth.Record?.Accepted?.Spec.Version;

    /// <summary>The version of each voter. A voter without a pod has the version of its StatefulSet.</summary>
    public IEnumerable<EtcdVersion> Running =>
        Voters.Select(v => v.Pod?.Image ?? v.StatefulSet?.Image).OfType<string>().Select(ParseVersion);

    public static EtcdVersion ParseVersion(string image) =>
        EtcdImage.ParseImageVersion(image) ?? throw new ArgumentException($"{image} has no version", nameof(image));
}

/// <summary>
/// The state of the peer connections between voters. A voter rejects new members while it is disconnected from another voter.
/// </summary>
internal enum Connections
{
    All,
    Missing,

    /// <summary>Connections have been missing for so long that the operator should restart a voter.</summary>
    MissingForLong,
}
