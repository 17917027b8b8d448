using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// Simulates the members of an etcd cluster, and etcd's rules for accepting membership changes (server/etcdserver/server.go). The
/// simulation shares no logic with the operator and calculates quorum independently.
/// </summary>
internal sealed partial class SimulatedEtcd(Random random)
{
    /// <summary>The fraction of the leader's log that a learner needs before it can be promoted.</summary>
    private const double ReadyToVote = 0.9;

    /// <summary>The average number of rounds between spontaneous leader changes, such as a slow network causes.</summary>
    private const int LeaderChanges = 60;

    private readonly Dictionary<int, SimulatedMember> _running = [];
    private readonly HashSet<(int From, int To)> _cuts = [];
    private ulong _added;

    public IReadOnlyCollection<SimulatedMember> Running => _running.Values;

    /// <summary>The last write that was acknowledged to a client. All earlier entries in its log are treated as acknowledged too.</summary>
    public LogEntry? Acknowledged { get; private set; }

    public int Writes { get; private set; }

    /// <summary>
    /// The members whose data or member list was damaged by an injected fault. These members can still vote, so any writes that they lose
    /// are attributed to the fault.
    /// </summary>
    public HashSet<ulong> Damaged { get; } = [];

    /// <summary>The members of the history that contains all acknowledged writes.</summary>
    public ImmutableArray<ConfiguredMember> Members { get; private set; } = [];

    /// <summary>Members whose data has reached its quota.</summary>
    public HashSet<ulong> Full { get; } = [];

    /// <summary>The size of the live keys in bytes. Compaction and defragmentation cannot reduce this size.</summary>
    public long DataBytes { get; set; }

    /// <summary>The number of rounds for which a starting member loads its database and answers no request.</summary>
    public int LoadingRounds { get; set; }

    /// <summary>Returns the database quota of a running member in bytes.</summary>
    public Func<SimulatedMember, long> GetQuota { get; set; } = _ => long.MaxValue;

    /// <summary>
    /// The members that have raised a NOSPACE alarm. etcd rejects writes until the alarm is disarmed, even if the member has left the
    /// cluster.
    /// </summary>
    private readonly HashSet<ulong> _alarms = [];

    /// <summary>A description of the first data loss that no injected fault explains, or null if there was no such loss.</summary>
    public string? Forgotten { get; private set; }

    public SimulatedMember? At(int index) => _running.GetValueOrDefault(index);

    /// <summary>Whether spontaneous leader changes are disabled.</summary>
    public bool IsCalm { get; set; }

    /// <summary>
    /// A function that returns whether two members accept each other's certificates. The result is always true for plaintext connections.
    /// </summary>
    public Func<SimulatedMember, SimulatedMember, bool> TrustEachOther { get; set; } = (_, _) => true;

    public void Cut(int from, int to) => _cuts.Add((from, to));

    public void Heal() => _cuts.Clear();

    public void End(int index) => _running.Remove(index);

    /// <summary>Starts a member with the specified bootstrap settings.</summary>
    /// <param name="peerUrl">The URL on which the member listens for peers.</param>
    /// <param name="data">The data on the member's volume, or null if the volume is empty.</param>
    /// <returns>The data on the volume after the start, and the exit reason. The exit reason is null if the member is running.</returns>
    public (MemberData? Data, string? Exited) Start(
        int index,
        string podUid,
        string version,
        string peerUrl,
        SimulatedTls tls,
        MemberData? data,
        string state,
        string initialCluster,
        string token
    )
    {
        if (data is null)
        {
            (data, var exited) = state == "new" ? (Found(index, peerUrl, token), null) : Join(index, peerUrl, initialCluster);
            if (data is null || !TakesNewcomer(GetMinor(version)))
            {
                return (null, exited ?? "incompatible with current running cluster");
            }
        }

        if (RefusesData(GetMinor(version), data) is { } refused)
        {
            return (data, refused);
        }

        if (data.Restored is { } snapshot && data.ClusterId != _life)
        {
            BeginLife(data.ClusterId, snapshot.Auth, $"{index} goes on with a snapshot");
        }

        _running[index] = new(index, podUid, version, peerUrl, tls, data) { LoadingRounds = LoadingRounds, IsStopped = LoadingRounds > 0 };
        return (data, null);
    }

    /// <summary>Simulates one round of heartbeats and elections, and stops members that have been removed.</summary>
    public void Tick()
    {
        foreach (var member in Shuffled())
        {
            if (member.LoadingRounds > 0)
            {
                member.IsStopped = --member.LoadingRounds > 0;
            }

            if (member.IsStopped || !_running.ContainsValue(member))
            {
                continue;
            }

            if (member.Leads && !Confirms(member))
            {
                member.Leads = random.Next(3) == 0;
            }
            else if (member.Leads)
            {
                Replicate(member);
                ExpelRemoved(member);
                DecideRelease(member);
                if (
                    !IsCalm
                    && random.Next(LeaderChanges) == 0
                    && Shuffled().FirstOrDefault(peer => peer.Self is { IsLearner: false }) is { } heir
                )
                {
                    MoveLeader(member, heir);
                }
            }
            else if (FindLeader(member) is null && random.Next(2) == 0)
            {
                Campaign(member);
            }

            // A member publishes its name as soon as it reaches a leader that has quorum.
            if (member.Self is { Name: "" } && FindLeader(member) is { } leader && Confirms(leader))
            {
                Propose(
                    leader,
                    [
                        .. leader.Data.Members.Select(peer =>
                            peer.Id == member.Data.Id ? peer with { Name = $"member-{member.Index}" } : peer
                        ),
                    ]
                );
            }
        }
    }

    /// <summary>Whether an active alarm blocks all client writes.</summary>
    public bool RefusesWrites => _alarms.Count > 0;

    /// <summary>Sends a client write through a member. The write is acknowledged when a majority of the voters has it.</summary>
    public void Write(SimulatedMember through)
    {
        _alarms.UnionWith(Members.Select(member => member.Id).Where(Full.Contains));
        if (DataBytes > 0 && DataBytes >= GetQuota(through))
        {
            _alarms.Add(through.Data.Id);
        }

        if (RefusesWrites || FindLeader(through) is not { } leader || !Continues(leader.Data.Last))
        {
            return;
        }

        var entry = new LogEntry(leader.Data.Last, leader.Data.Term, leader.Data.Last!.Members);
        leader.Data.Last = entry;
        if (Replicate(leader))
        {
            Acknowledged = entry;
            Writes++;
        }
    }

    /// <exception cref="EtcdCallException">The member does not respond.</exception>
    public EndpointStatus Status(int index, bool reached)
    {
        var member = RequireResponsive(index, reached);
        QueriedAsLeader =
            member.Leads ? index
            : QueriedAsLeader == index ? null
            : QueriedAsLeader;
        return member.StatusUnder(FindLeader(member)) with
        {
            DbSizeBytes = Full.Contains(member.Data.Id) ? long.MaxValue : DataBytes,
            DbSizeInUseBytes = Full.Contains(member.Data.Id) ? long.MaxValue : DataBytes,
            Alarms = _alarms.Contains(member.Data.Id) ? [MemberAlarm.NoSpace] : [],
            OtherAlarms = [.. _alarms.Where(id => id != member.Data.Id).Order().Select(id => new MemberAlarm(id, MemberAlarm.NoSpace))],
            StorageVersion = member.Minor >= FirstWithDowngrade && member.Data.Minor is { } data ? new(3, data, 0) : null,
            DowngradeTarget = member.Minor >= FirstWithDowngrade && _downgradeTo is { } to ? new(3, to, 0) : null,
        };
    }

    /// <summary>The index of the member that was the leader at its last status request, or null if there is no such member.</summary>
    public int? QueriedAsLeader { get; private set; }

    /// <exception cref="EtcdCallException">The member does not respond, is a learner, or has no quorum.</exception>
    public SimulatedMember Read(int index, bool reached)
    {
        var member = RequireResponsive(index, reached);
        if (member.Self is { IsLearner: true })
        {
            throw Refusal(EtcdFailure.Learner, "rpc not supported for learner");
        }

        if (FindLeader(member) is not { } leader || !Confirms(leader))
        {
            throw Refusal(EtcdFailure.TimedOut, "no majority answers");
        }

        if (member != leader)
        {
            Follow(member, leader, isComplete: true);
            member.Data.Committed = leader.Data.Committed;
        }

        return member;
    }

    /// <summary>Returns the IDs of the peers that a member reports as connected, or null if the member does not respond.</summary>
    public IReadOnlySet<ulong>? ConnectedTo(int index, bool reached) =>
        reached && At(index) is { IsStopped: false } member
            ? member.Data.Members.Where(peer => peer.Id != member.Data.Id && IsConnected(member, peer)).Select(peer => peer.Id).ToHashSet()
            : null;

    public MembershipLive List(int index, bool reached) => GetMembership(Read(index, reached));

    /// <summary>Returns the member's local copy of the member list, which is available without quorum.</summary>
    public MembershipLive OwnList(int index, bool reached) => GetMembership(RequireResponsive(index, reached));

    private static MembershipLive GetMembership(SimulatedMember member) =>
        new(member.Data.ClusterId, [.. member.Data.Members.Select(ImportSource.ToEntry)]);

    public MemberEntry AddLearner(int index, string url, bool reached)
    {
        var member = Read(index, reached);
        var members = member.Data.Members;
        if (members.Any(peer => peer.PeerUrl == url))
        {
            throw Refusal(EtcdFailure.Refused, "Peer URLs already exists");
        }

        if (members.Any(peer => peer.IsLearner))
        {
            throw Refusal(EtcdFailure.Refused, "too many learner members in cluster");
        }

        if (members.Any(peer => !peer.IsLearner && peer.Id != member.Data.Id && !IsConnected(member, peer)))
        {
            throw Refusal(EtcdFailure.UnhealthyCluster, "unhealthy cluster");
        }

        var added = new ConfiguredMember(0xa000 + ++_added, url, "", IsLearner: true);
        Change(member, members.Add(added));
        return new(added.Id, "", url, IsLearner: true);
    }

    public void Update(int index, ulong id, string peerUrl, bool reached)
    {
        var member = Read(index, reached);
        var listed = Named(member, id);
        Change(member, member.Data.Members.Replace(listed, listed with { PeerUrl = peerUrl }));
    }

    public void Promote(int index, ulong id, bool reached)
    {
        var member = Read(index, reached);
        var learner = Named(member, id);
        var log = FindLeader(member)!.Data.Last!;
        if (FindProcess(learner) is not { } running || running.Data.Last is not { } last || last.Index < log.Index * ReadyToVote)
        {
            throw Refusal(EtcdFailure.Refused, "can only promote a learner member which is in sync with leader");
        }

        Change(member, member.Data.Members.Replace(learner, learner with { IsLearner = false }));
    }

    public void Remove(int index, ulong id, bool reached)
    {
        var member = Read(index, reached);
        var leaving = Named(member, id);
        var left = member.Data.Members.Remove(leaving);
        var voters = left.Where(peer => !peer.IsLearner).ToArray();
        if (
            !leaving.IsLearner
            && IsConnected(member, leaving)
            && !IsMajority(voters.Count(peer => peer.Id == member.Data.Id || IsConnected(member, peer)), voters.Length)
        )
        {
            throw Refusal(EtcdFailure.UnhealthyCluster, "unhealthy cluster");
        }

        Change(member, left);
    }

    public void Disarm(int index, ulong id, bool reached)
    {
        Read(index, reached);
        _alarms.Remove(id);
    }

    public void MoveLeader(int index, ulong to, bool reached)
    {
        var leader = RequireResponsive(index, reached);
        if (!leader.Leads || !Confirms(leader) || FindProcess(Named(leader, to)) is not { } heir || !MoveLeader(leader, heir))
        {
            throw Refusal(EtcdFailure.Refused, "not leader");
        }
    }

    private bool MoveLeader(SimulatedMember leader, SimulatedMember heir)
    {
        if (!Hear(leader, heir) || leader == heir)
        {
            return false;
        }

        Follow(heir, leader, isComplete: true);
        leader.Leads = false;
        Campaign(heir);
        return true;
    }

    /// <summary>Simulates a manual start of a member with <c>--force-new-cluster</c>.</summary>
    public static void ForceAlone(MemberData data)
    {
        var self = data.Members.First(member => member.Id == data.Id);
        data.Last = data.Committed = new(data.Committed, data.Term, [self with { IsLearner = false }], forced: true);
    }

    /// <summary>
    /// Returns whether a majority of the voters has all acknowledged writes, not counting the member <paramref name="without"/>.
    /// </summary>
    /// <param name="findData">A function that returns the data on a member's volume, even if the member is not running.</param>
    public bool IsIntactWithout(ulong without, Func<ConfiguredMember, MemberData?> findData)
    {
        var voters = Members.Where(member => !member.IsLearner).ToArray();
        var intactCount = voters.Count(voter =>
            voter.Id != without
            && !Damaged.Contains(voter.Id)
            && findData(voter) is { } data
            && data.Id == voter.Id
            && Acknowledged?.IsIn(data.Last) is true
            // A member with an outdated member list would request votes from the wrong set of voters.
            && ListVoters(data.Members).SequenceEqual(voters.Select(peer => peer.Id))
        );
        return IsMajority(intactCount, voters.Length);
    }

    /// <summary>Returns the leader that a member follows, or null if the member is not connected to a leader.</summary>
    public SimulatedMember? FindLeader(SimulatedMember member)
    {
        if (member.IsStopped)
        {
            return null;
        }

        return member.Leads
            ? member
            : _running.Values.FirstOrDefault(peer =>
                peer.Leads && peer.Data.Id == member.LeaderId && peer.Data.Term == member.Data.Term && Hear(peer, member)
            );
    }

    /// <summary>The leader that has quorum and all acknowledged writes, or null if there is no such leader.</summary>
    public SimulatedMember? Serving => _running.Values.FirstOrDefault(peer => peer.Leads && Continues(peer.Data.Last) && Confirms(peer));

    public override string ToString() => string.Join(' ', _running.Values.OrderBy(member => member.Index));

    private static IEnumerable<ulong> ListVoters(IEnumerable<ConfiguredMember> members) =>
        members.Where(member => !member.IsLearner).Select(member => member.Id);

    public static bool IsMajority(int some, int all) => all > 0 && some * 2 > all;

    private SimulatedMember[] Shuffled()
    {
        SimulatedMember[] members = [.. _running.Values.OrderBy(member => member.Index)];
        random.Shuffle(members);
        return members;
    }

    private MemberData Found(int index, string peerUrl, string token)
    {
        var id = Hash($"{peerUrl} {token}");
        BeginLife(Hash(token), AuthLive.Untouched, $"{index} founds the cluster once more");
        var first = new LogEntry(null, 1, [new(id, peerUrl, "", IsLearner: false)]);
        return new()
        {
            ClusterId = Hash(token),
            Id = id,
            Term = 1,
            Last = first,
            Committed = first,
        };
    }

    private (MemberData? Data, string? Exited) Join(int index, string peerUrl, string initialCluster)
    {
        var urls = initialCluster.Split(',').Select(member => member[(member.IndexOf('=', StringComparison.Ordinal) + 1)..]).ToHashSet();
        var peer = Shuffled()
            .FirstOrDefault(process =>
                process.Index != index && !process.IsStopped && urls.Contains(process.PeerUrl) && IsOpen(process.Index, index)
            );
        if (peer is null)
        {
            return (null, "cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs");
        }

        return
            !peer.Data.Members.Select(member => member.PeerUrl).ToHashSet().SetEquals(urls)
            || peer.Data.Members.FirstOrDefault(member => member.PeerUrl == peerUrl) is not { } self
            ? (null, "error validating peerURLs: member count is unequal")
            : (
                new()
                {
                    ClusterId = peer.Data.ClusterId,
                    Id = self.Id,
                    Joined = peer.Data.Members,
                },
                null
            );
    }

    private SimulatedMember RequireResponsive(int index, bool reached) =>
        reached && At(index) is { IsStopped: false } member ? member : throw Refusal(EtcdFailure.TimedOut, "no answer");

    private static ConfiguredMember Named(SimulatedMember member, ulong id) =>
        member.Data.Members.FirstOrDefault(peer => peer.Id == id) ?? throw Refusal(EtcdFailure.NotFound, "member not found");

    private static EtcdCallException Refusal(EtcdFailure failure, string words) =>
        new("simulated", "call", failure, $"etcdserver: {words}", new InvalidOperationException(words));

    private void Change(SimulatedMember through, ImmutableArray<ConfiguredMember> members)
    {
        var leader = FindLeader(through)!;
        if (!Propose(leader, members))
        {
            throw Refusal(EtcdFailure.TimedOut, "request timed out");
        }

        if (leader.Data.Members.All(peer => peer.Id != leader.Data.Id))
        {
            leader.Leads = false;
        }
    }

    private bool Propose(SimulatedMember leader, ImmutableArray<ConfiguredMember> members)
    {
        // A membership change must wait until the previous change is applied.
        if (leader.Data.Last != leader.Data.Committed && !Replicate(leader))
        {
            return false;
        }

        leader.Data.Last = new(leader.Data.Last, leader.Data.Term, members);
        return Replicate(leader);
    }

    private static ulong Hash(string text) => BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
