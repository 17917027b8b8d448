using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Desired and live side by side, with the terms that the rules speak in. Nothing here decides.</summary>
/// <param name="Gate">Judges whether a step that changes etcd itself may be sent now.</param>
/// <param name="Review">In what the plan for a change that was reviewed is worse than what was shown; null where it is not.</param>
internal sealed record EtcdPlanningContext(
    EtcdDesired Desired,
    EtcdLive Live,
    EtcdHashes Hashes,
    QuorumGate Gate,
    Func<EtcdPlanningContext, string?> Review
)
{
    /// <summary>
    /// Entries by which a member may be behind the leader and count as caught up: no more than go by between two answers.
    /// </summary>
    private const ulong CaughtUpWithin = 1000;

    private (bool Known, string? Worse) _reviewed;

    /// <summary>
    /// The way in which the plan is worse than the reviewed one. Null if it is not, or was not reviewed. It is cached: several rules ask,
    /// and the answer takes a whole forecast.
    /// </summary>
    public string? WorseThanReviewed => (_reviewed = _reviewed.Known ? _reviewed : (true, Review(this))).Worse;

    public EtcdNames Names => new(Live.Cluster);

    /// <summary>The rules that need it stand after the one that creates it.</summary>
    public EtcdRecord Record =>
        Live.Record ?? throw new InvalidOperationException($"A rule asked for the record of {Live.Cluster}, which has none.");

    public EtcdIntent? Intent => Record.Intent;

    /// <summary>
    /// The desired state in force: what was last accepted, which a newer commit replaces only between membership changes.
    /// </summary>
    public EtcdDesired Accepted { get; } = Desired.InForce(Live);

    /// <summary>None where a tombstone undoes an import: the members leave the cluster that they were to take over.</summary>
    public int Size => ImportRules.IsUndone(this) ? 0 : Accepted.Spec.Size;

    public ImmutableArray<MemberLive> Voters { get; } = [.. Live.Voters.OrderBy(m => m.Index)];

    public ImmutableArray<MemberLive> Learners { get; } =
    [.. Live.Members.Where(m => m.Entry is { IsLearner: true }).OrderBy(m => m.Index)];

    public int HealthyVoters => Voters.Count(MemberHealth.IsHealthyVoter);

    /// <summary>Voters of the cluster that is taken over.</summary>
    public ImmutableArray<ForeignMemberLive> ForeignVoters => Live.ForeignVoters;

    /// <summary>All that etcd counts, whosever they are.</summary>
    public int VoterCount => Voters.Length + ForeignVoters.Length;

    public int HealthyCount => HealthyVoters + ForeignVoters.Count(m => m.IsHealthy);

    /// <summary>
    /// The leader that every listed member that answers agrees on; null where they do not, where none answers, and where it is not one of
    /// this cluster's own.
    /// </summary>
    public MemberLive? Leader => LeaderId is { } id ? Voters.FirstOrDefault(v => v.Entry?.Id == id) : null;

    /// <summary>The same where it is a member of the cluster that is taken over.</summary>
    public ForeignMemberLive? ForeignLeader => LeaderId is { } id ? ForeignVoters.FirstOrDefault(v => v.Id == id) : null;

    private ulong? LeaderId => Statuses.Select(s => s.LeaderId).Distinct().ToArray() is [var id] ? id : null;

    /// <summary>How far the leader is whose list is believed; null where none is seen.</summary>
    public LogPosition? Position => LogPosition.FromCluster(Live);

    /// <summary>
    /// <see cref="Position"/>, where every member that is known here is listed and none lists others: then it is that of the one history
    /// there is, and may be remembered.
    /// </summary>
    public LogPosition? CertainPosition => Live.OtherLists.IsEmpty && Live.Members.All(m => m.Entry is not null) ? Position : null;

    /// <summary>What the listed members answered.</summary>
    public IEnumerable<EndpointStatus> Statuses =>
        Voters
            .Concat(Learners)
            .Select(m => m.Endpoint)
            .Concat(ForeignVoters.Select(m => m.Endpoint))
            .OfType<EndpointLive.Reachable>()
            .Select(r => r.Status);

    /// <inheritdoc cref="VoterBudget.MinAvailable"/>
    public int? MinAvailable => VoterBudget.MinAvailable(Accepted, Live, Hashes);

    public string Name(int index) => Names.Member(index);

    /// <summary>The voters that are not healthy, by their names, whosever they are.</summary>
    public string NamesOfSilent =>
        string.Join(
            ", ",
            Voters
                .Where(m => !MemberHealth.IsHealthyVoter(m))
                .Select(m => Name(m.Index))
                .Concat(ForeignVoters.Where(m => !m.IsHealthy).Select(m => m.Member.Name))
        );

    public string NamesOf(IEnumerable<MemberLive> members) => string.Join(", ", members.Select(m => Name(m.Index)));

    public MemberLive? Member(int index) => Live.Members.FirstOrDefault(m => m.Index == index);

    /// <inheritdoc cref="OutdatedMember.Is"/>
    public bool IsOutdated(MemberLive member) => OutdatedMember.Is(Accepted, member, Hashes);

    /// <summary>Whether members have to be restarted, exchanged or removed until the accepted document is carried out.</summary>
    public bool IsDisruptionLeft => Voters.Length > Size || Voters.Any(IsOutdated);

    /// <summary>It has applied as much as the leader, but for what goes by between two answers.</summary>
    public bool IsCaughtUp(MemberLive member) => Leader is { } leader && IsCaughtUpWith(MemberHealth.Status(leader), member);

    /// <summary>
    /// Whom of them leadership goes to: one that has caught up, and the first of those, since the last leave first. By how little each is
    /// behind only says when it was asked.
    /// </summary>
    public MemberLive? Heir(IEnumerable<MemberLive> voters) =>
        voters
            .Where(MemberHealth.IsHealthyVoter)
            .OrderByDescending(m =>
                IsCaughtUp(m) || IsCaughtUpWith(ForeignLeader?.Status, m) ? ulong.MaxValue : MemberHealth.Status(m)!.RaftIndex
            )
            .ThenBy(m => m.Index)
            .FirstOrDefault();

    /// <summary>
    /// The one voter that has been silent for long while all others are healthy, and not only for us; null where it is none, or several.
    /// </summary>
    public MemberLive? Lost =>
        Voters.Where(m => !MemberHealth.IsHealthyVoter(m)).ToArray() is [var lost]
        && ForeignVoters.All(m => m.IsHealthy)
        && MemberHealth.IsSilentForLong(lost)
        && !MemberHealth.IsOutOfReach(lost)
            ? lost
            : null;

    /// <summary>
    /// The voters that have been silent for long since Kubernetes does not run them: they could not answer. Empty where others are not
    /// healthy either, and of several where those that are healthy make no quorum.
    /// </summary>
    public ImmutableArray<MemberLive> Hindered =>
        Voters.Where(m => !MemberHealth.IsHealthyVoter(m)).ToImmutableArray() is var down
        && down.All(m =>
            MemberHealth.IsSilentForLong(m)
            && !MemberHealth.IsOutOfReach(m)
            && MemberHealth.Hindrance(m) is not null
            && !MemberHealth.IsWiped(m)
        )
        && (down.Length == 1 || HealthyCount >= Quorum.Majority(VoterCount))
            ? down
            : [];

    /// <summary>
    /// The voters that have been silent for long and run nowhere. Where nobody can say who votes, all that have started before.
    /// </summary>
    public ImmutableArray<MemberLive> Stopped =>
        [
            .. Live.Members.Where(m =>
                MemberHealth.IsSilentForLong(m)
                && MemberHealth.RunsNowhere(m)
                && (Live.Membership is null ? m.Boot is { Sealed: true } : m.Entry is { IsLearner: false })
            ),
        ];

    /// <summary>
    /// Nothing of the intent has reached etcd yet, so dropping it leaves nothing half done: an addition that is not listed, or a removal
    /// whose member still is. A member that is being updated is told by its objects, and one that left by itself is found again.
    /// </summary>
    public bool IntentIsUntouched =>
        Intent switch
        {
            null => true,
            EtcdIntent.Add add => Member(add.Index) is not { } member || (member.Entry is null && !MemberHealth.HasObjects(member)),
            EtcdIntent.Remove { Reason: RemovalReason.Departed } => true,
            EtcdIntent.Remove remove => Member(remove.Index)?.Entry?.Id == remove.MemberId,
            EtcdIntent.Update => true,
            _ => false,
        };

    private static bool IsCaughtUpWith(EndpointStatus? leader, MemberLive member) =>
        leader is not null && MemberHealth.Status(member) is { } own && own.AppliedIndex + CaughtUpWithin >= leader.RaftIndex;
}
