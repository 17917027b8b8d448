using GitOpsOperator.Domains.Etcd.Live;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>Models leader elections and the Raft log.</summary>
public sealed partial record EtcdModel
{
    /// <summary>
    /// The Raft log length of a newly created cluster in the model. The log is long enough that a new member needs time to catch up.
    /// </summary>
    internal const ulong FirstLog = 1000;

    /// <summary>
    /// Elects a leader and enables linearizable reads if a majority of the voters is up. Otherwise, clears the leader and disables those
    /// reads.
    /// </summary>
    internal static EtcdLive Elect(EtcdLive live)
    {
        (ulong Id, EndpointStatus? Status)[] voters =
        [
            .. live.Voters.Select(m => (m.Entry!.Id, MemberHealth.Status(m))),
            .. live.ForeignVoters.Select(m => (m.Id, m.Status)),
        ];
        var up = voters.Where(m => m.Status is not null).ToArray();
        var quorum = voters.Length > 0 && up.Length >= Quorum.Majority(voters.Length);
        var leader = quorum ? ChooseLeader(up) : 0;
        var isNewLeader = up.Any(m => m.Id == leader && m.Status!.LeaderId != leader);
        return ChangeStatuses(
            isNewLeader ? Appoint(live, leader) : Lead(live, leader),
            (status, voter) => voter is not null && status.LinearizableRead != quorum ? status with { LinearizableRead = quorum } : status
        );
    }

    /// <summary>Transfers leadership to the given voter.</summary>
    internal static EtcdLive HandOver(EtcdLive live, ulong to) => Appoint(live, to) with { Settled = false };

    internal static EtcdLive Lead(EtcdLive live, ulong leaderId) =>
        ChangeStatuses(live, (status, _) => status.LeaderId == leaderId ? status : status with { LeaderId = leaderId });

    /// <summary>
    /// Gives every responsive voter the complete Raft log. Under write load, members report slightly different indexes, because the
    /// operator queries them at slightly different times.
    /// </summary>
    internal static EtcdLive Replicate(EtcdLive live)
    {
        var log = CommittedLog(live);
        return ChangeStatuses(live, (status, voter) => voter is null ? status : WithLog(status, log));
    }

    /// <summary>
    /// Makes a voter the leader. Raft elects only a member that has every committed entry, so the new leader has the complete log even if
    /// it appeared to lag in the last observation.
    /// </summary>
    private static EtcdLive Appoint(EtcdLive live, ulong leaderId)
    {
        var log = CommittedLog(live);
        return ChangeStatuses(Lead(live, leaderId), (status, voter) => voter == leaderId ? WithLog(status, log) : status);
    }

    /// <summary>Returns the current leader if it is up, or else the first voter that is up.</summary>
    private static ulong ChooseLeader((ulong Id, EndpointStatus? Status)[] up)
    {
        var sitting = up.Select(m => m.Id).FirstOrDefault(id => up.Any(other => other.Status!.LeaderId == id));
        return sitting == 0 ? up[0].Id : sitting;
    }

    /// <summary>
    /// Replicates the Raft log in two halves, so that the simulation includes a state in which a learner has only partly caught up.
    /// </summary>
    private static ulong HalfWay(ulong has, ulong longest) => has < longest / 2 ? longest / 2 : longest;

    /// <summary>
    /// Returns the length of the complete Raft log. If a leader responds, the observed indexes are authoritative. Otherwise, the model
    /// assumes that the members' volumes contain every entry up to the position in the cluster record.
    /// </summary>
    private static ulong CommittedLog(EtcdLive live)
    {
        var statuses = Statuses(live).ToArray();
        var longest = statuses.Select(status => status.RaftIndex).DefaultIfEmpty().Max();
        return statuses.Any(status => status.LeaderId == status.MemberId)
            ? longest
            : Math.Max(longest, live.Record?.Reached?.Index ?? FirstLog);
    }

    /// <summary>
    /// Returns the Raft term for a member that is starting. The result is the highest term that any member reports or that the cluster
    /// record stores.
    /// </summary>
    private static ulong TermOf(EtcdLive live) =>
        Statuses(live).Select(status => status.RaftTerm).Append(live.Record?.Reached?.Term ?? 1).Max();

    private static EndpointStatus WithLog(EndpointStatus status, ulong log) => status with { RaftIndex = log, AppliedIndex = log };

    private static IEnumerable<EndpointStatus> Statuses(EtcdLive live) =>
        live.Members.Select(MemberHealth.Status).Concat(live.ForeignVoters.Select(member => member.Status)).OfType<EndpointStatus>();

    /// <summary>Changes the status of every responsive member, including the original members of an imported cluster.</summary>
    /// <param name="change">Receives the status and the member's ID. The ID is null if the member is not a voter.</param>
    private static EtcdLive ChangeStatuses(EtcdLive live, Func<EndpointStatus, ulong?, EndpointStatus> change)
    {
        return live with
        {
            Import = live.Import is { } import ? import with { Members = [.. import.Members.Select(ChangeForeign)] } : null,
            Members = [.. live.Members.Select(ChangeOwn)],
        };

        // Unchanged members keep their identity, because the fault check caches the digest of each instance.
        MemberLive ChangeOwn(MemberLive member) =>
            Changed(member.Endpoint, member.Entry is { IsLearner: false } voter ? voter.Id : null) is { } endpoint
                ? member with
                {
                    Endpoint = endpoint,
                }
                : member;

        ForeignMemberLive ChangeForeign(ForeignMemberLive member) =>
            Changed(member.Endpoint, member.Id) is { } endpoint ? member with { Endpoint = endpoint } : member;

        EndpointLive.Reachable? Changed(EndpointLive endpoint, ulong? voter) =>
            endpoint is EndpointLive.Reachable { Status: var before } && change(before, voter) is var after && after != before
                ? new EndpointLive.Reachable(after)
                : null;
    }
}
