namespace GitOpsOperator.Domains.Etcd.Steps.Model;

/// <summary>Models leader elections and the Raft log.</summary>
public sealed partial record EtcdModel
{
    /// <summary>
    /// The Raft log length of a newly created cluster in the model. The log is long enough that a new member needs time to catch up.
    /// </summary>
    internal const ulong InitialLogIndex = 1000;

    private const ulong NoLeaderId = 0;

    internal static EtcdLive ElectLeader(EtcdLive live)
    {
        var responsiveVoters = ListResponsiveVoters(live).ToArray();
        var voterCount = live.Voters.Count() + live.ForeignVoters.Length;
        var hasQuorum = voterCount > 0 && responsiveVoters.Length >= Quorum.GetMajority(voterCount);
        var leaderId = hasQuorum ? ChooseLeader(responsiveVoters) : NoLeaderId;
        var isNewLeader = responsiveVoters.Any(voter => voter.Id == leaderId && voter.Status.LeaderId != leaderId);
        var withLeader = isNewLeader ? AppointLeader(live, leaderId) : WithLeaderId(live, leaderId);
        return ChangeStatuses(withLeader, (status, voterId) => voterId is null ? status : WithLinearizableReads(status, hasQuorum));
    }

    private static IEnumerable<(ulong Id, EndpointStatus Status)> ListResponsiveVoters(EtcdLive live)
    {
        foreach (var voter in live.Voters)
        {
            if (voter.Entry is { } memberEntry && MemberHealth.GetStatus(voter) is { } status)
            {
                yield return (memberEntry.Id, status);
            }
        }

        foreach (var foreignVoter in live.ForeignVoters)
        {
            if (foreignVoter.Status is { } status)
            {
                yield return (foreignVoter.Id, status);
            }
        }
    }

    private static EndpointStatus WithLinearizableReads(EndpointStatus status, bool areServed) =>
        status.ServesLinearizableReads == areServed ? status : status with { ServesLinearizableReads = areServed };

    internal static EtcdLive TransferLeadership(EtcdLive live, ulong leaderId) => AppointLeader(live, leaderId) with { IsSettled = false };

    internal static EtcdLive WithLeaderId(EtcdLive live, ulong leaderId) =>
        ChangeStatuses(live, (status, _) => status.LeaderId == leaderId ? status : status with { LeaderId = leaderId });

    /// <summary>
    /// Gives every responsive voter the complete Raft log. Under write load, members report slightly different indexes, because the
    /// operator queries them at slightly different times.
    /// </summary>
    internal static EtcdLive ReplicateLog(EtcdLive live)
    {
        var logIndex = GetCommitIndex(live);
        return ChangeStatuses(live, (status, voterId) => voterId is null ? status : WithLog(status, logIndex));
    }

    /// <summary>
    /// Makes a voter the leader. Raft elects only a member that has every committed entry, so the new leader has the complete log even if
    /// it appeared to lag in the last observation.
    /// </summary>
    private static EtcdLive AppointLeader(EtcdLive live, ulong leaderId)
    {
        var logIndex = GetCommitIndex(live);
        return ChangeStatuses(WithLeaderId(live, leaderId), (status, voterId) => voterId == leaderId ? WithLog(status, logIndex) : status);
    }

    private static ulong ChooseLeader((ulong Id, EndpointStatus Status)[] responsiveVoters)
    {
        var reportedLeaderIds = responsiveVoters.Select(voter => voter.Status.LeaderId);
        var currentLeaderId = responsiveVoters.Select(voter => voter.Id).FirstOrDefault(id => reportedLeaderIds.Contains(id), NoLeaderId);
        return currentLeaderId == NoLeaderId ? responsiveVoters[0].Id : currentLeaderId;
    }

    /// <summary>
    /// Replicates the Raft log in two halves, so that the simulation includes a state in which a learner has only partly caught up.
    /// </summary>
    private static ulong AdvanceLogIndex(ulong index, ulong maxIndex) => index < maxIndex / 2 ? maxIndex / 2 : maxIndex;

    /// <summary>
    /// Returns the length of the complete Raft log. If a leader responds, the observed indexes are authoritative. Otherwise, the model
    /// assumes that the members' volumes contain every entry up to the position in the cluster record.
    /// </summary>
    private static ulong GetCommitIndex(EtcdLive live)
    {
        var statuses = ListStatuses(live).ToArray();
        var maxIndex = statuses.Select(status => status.RaftIndex).DefaultIfEmpty().Max();
        var doesLeaderRespond = statuses.Any(status => status.LeaderId == status.MemberId);
        return doesLeaderRespond ? maxIndex : Math.Max(maxIndex, live.Record?.LastLogPosition?.Index ?? InitialLogIndex);
    }

    private static ulong GetRaftTerm(EtcdLive live) =>
        ListStatuses(live).Select(status => status.RaftTerm).Append(live.Record?.LastLogPosition?.Term ?? 1).Max();

    private static EndpointStatus WithLog(EndpointStatus status, ulong logIndex) =>
        status with
        {
            RaftIndex = logIndex,
            AppliedIndex = logIndex,
        };

    private static IEnumerable<EndpointStatus> ListStatuses(EtcdLive live) =>
        live.Members.Select(MemberHealth.GetStatus).Concat(live.ForeignVoters.Select(member => member.Status)).OfType<EndpointStatus>();

    /// <summary>Changes the status of every responsive member, including the original members of an imported cluster.</summary>
    /// <param name="change">Receives the status and the member's ID. The ID is null if the member is not a voter.</param>
    private static EtcdLive ChangeStatuses(EtcdLive live, Func<EndpointStatus, ulong?, EndpointStatus> change) =>
        live with
        {
            Import = ChangeForeignMembers(live.Import, member => ChangeForeignMemberStatus(member, change)),
            Members = [.. live.Members.Select(member => ChangeMemberStatus(member, change))],
        };

    /// <summary>An unchanged member keeps its identity, because the fault check caches the digest of each instance.</summary>
    private static MemberLive ChangeMemberStatus(MemberLive member, Func<EndpointStatus, ulong?, EndpointStatus> change)
    {
        if (member.Endpoint is not EndpointLive.Reachable { Status: var oldStatus })
        {
            return member;
        }

        ulong? voterId = member.Entry is { IsLearner: false } memberEntry ? memberEntry.Id : null;
        var newStatus = change(oldStatus, voterId);
        return newStatus == oldStatus ? member : member with { Endpoint = new EndpointLive.Reachable(newStatus) };
    }

    private static ForeignMemberLive ChangeForeignMemberStatus(
        ForeignMemberLive member,
        Func<EndpointStatus, ulong?, EndpointStatus> change
    )
    {
        if (member.Endpoint is not EndpointLive.Reachable { Status: var oldStatus })
        {
            return member;
        }

        var newStatus = change(oldStatus, member.Id);
        return newStatus == oldStatus ? member : member with { Endpoint = new EndpointLive.Reachable(newStatus) };
    }
}
