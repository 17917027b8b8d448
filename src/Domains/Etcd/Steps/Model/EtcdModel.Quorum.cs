namespace GitOpsOperator.Domains.Etcd.Steps.Model;

/// <summary>Models the operations that require quorum.</summary>
public sealed partial record EtcdModel
{
    internal static bool HasQuorum(EtcdLive live)
    {
        var voterCount = live.Voters.Count() + live.ForeignVoters.Length;
        var reachableCount =
            live.Voters.Count(member => member.Endpoint is EndpointLive.Reachable)
            + live.ForeignVoters.Count(member => member.Endpoint is EndpointLive.Reachable);
        return voterCount > 0 && reachableCount >= Quorum.GetMajority(voterCount);
    }

    /// <summary>
    /// Returns the cluster state as the operator would observe it. Without quorum, the operator cannot read the etcd member list.
    /// </summary>
    internal static EtcdLive SimulateObservation(EtcdLive actual) =>
        HasQuorum(actual) || actual.Membership is null ? actual : WithoutMembership(actual);

    internal static EtcdLive WithoutMembership(EtcdLive live)
    {
        var unlistedMembers = live.Members.Select(member => member with { Entry = null, Endpoint = WithoutQuorumReads(member.Endpoint) });
        return live with
        {
            Membership = null,
            Import = ChangeForeignMembers(live.Import, member => member with { Endpoint = WithoutQuorumReads(member.Endpoint) }),
            Members = [.. unlistedMembers.Where(member => MemberHealth.HasObjects(member))],
        };
    }

    private static ImportLive? ChangeForeignMembers(ImportLive? import, Func<ForeignMemberLive, ForeignMemberLive> change) =>
        import is null ? null : import with { Members = [.. import.Members.Select(change)] };

    private static EndpointLive WithoutQuorumReads(EndpointLive endpoint) =>
        endpoint is EndpointLive.Reachable { Status: var status }
            ? new EndpointLive.Reachable(status with { ServesLinearizableReads = false })
            : endpoint;

    /// <summary>
    /// Returns whether an election may explain why a majority responds without quorum. An election ends within the settle time. If a member
    /// serves linearizable reads and no restart is in progress, the etcd member list is missing for another reason.
    /// </summary>
    internal static bool MayBeElecting(EtcdLive live)
    {
        var hasRecentlyLostQuorum = live is { Membership: null, IsSettled: false };
        if (!hasRecentlyLostQuorum || live.Record is not { } record)
        {
            return false;
        }

        var statuses = live.Members.Select(MemberHealth.GetStatus).OfType<EndpointStatus>().ToArray();
        var doesMajorityRespond = statuses.Length >= Quorum.GetMajority(Math.Max(record.Voters, 2));
        var isRestarting = record.Intent is EtcdIntent.Update;
        var hasSignOfElection = isRestarting || !statuses.Any(status => status.ServesLinearizableReads);
        return doesMajorityRespond && hasSignOfElection;
    }

    /// <summary>
    /// Returns the state after the members have started and regained quorum, for example after hibernation. An observation without quorum
    /// has no etcd member list, so this method infers the list from the members that have data. Returns null if too few members are
    /// starting, or if a membership change makes the list uncertain.
    /// </summary>
    /// <param name="appliedAuth">The users and roles that the operator had applied before the members stopped.</param>
    internal EtcdLive? TryRegainQuorum(EtcdLive live, EtcdAuth? appliedAuth)
    {
        if (live is not { Membership: null, Record: { } record })
        {
            return null;
        }

        var areVotersCertain = live.Import is null && record.Intent is null or EtcdIntent.Update or EtcdIntent.Bootstrap;
        if (!areVotersCertain)
        {
            return null;
        }

        var voters = InferVoters(live, record);
        var firstStatus = voters.Select(MemberHealth.GetStatus).OfType<EndpointStatus>().FirstOrDefault();
        var clusterId = record.ClusterId ?? firstStatus?.ClusterId;
        if (!CanFormQuorum(live, record, voters) || clusterId is null)
        {
            return null;
        }

        var auth = record.HasAuth && appliedAuth is not null ? CreateEnabledAuth(appliedAuth) : live.Auth;
        var withMembership = live with { Membership = new(clusterId.Value, []), Auth = auth };
        foreach (var voter in voters)
        {
            withMembership = WithMemberEntry(withMembership, InferMemberEntry(live, voter));
        }

        return Advance(withMembership);
    }

    private static MemberLive[] InferVoters(EtcdLive live, EtcdRecord record)
    {
        // The first member of a new cluster is sealed only after it has served. Its cluster ID is not in the cluster record yet.
        var isNewCluster = record.ClusterId is null;
        return [.. live.Members.Where(member => member.Boot is { } boot && (boot.IsSealed || isNewCluster))];
    }

    private bool CanFormQuorum(EtcdLive live, EtcdRecord record, MemberLive[] voters)
    {
        // A new process cannot know how long a member has been failing. A container that has exited is not assumed to recover.
        static bool HasExited(MemberLive voter) => voter.Pod is { Problem: not null, IsStarting: false };
        var respondingCount = voters.Count(voter => MemberHealth.GetStatus(voter) is not null);
        var startingCount = voters.Count(voter => IsStarting(live, voter) && !HasExited(voter));
        var majority = Quorum.GetMajority(Math.Max(voters.Length, record.Voters));

        // If a majority responds without quorum, the members may be partitioned. A single member always elects itself.
        var mayBePartitioned = respondingCount >= majority && voters.Length != 1 && !MayBeElecting(live);
        return !mayBePartitioned && respondingCount + startingCount >= majority;
    }

    private static AuthLive CreateEnabledAuth(EtcdAuth usersAndRoles) =>
        AuthLive.Untouched with
        {
            IsEnabled = true,
            UsersAndRoles = usersAndRoles,
        };

    private MemberEntry InferMemberEntry(EtcdLive live, MemberLive voter) =>
        new(
            MemberHealth.GetStatus(voter)?.MemberId ?? CreateMemberId(voter.Index),
            GetNames(live).GetMemberName(voter.Index),
            GetPeerUrl(live, voter.Index),
            IsLearner: false
        );

    internal static bool IsAcceptedByEtcd(EtcdLive live, EtcdStep step) => HasQuorum(live) || !NeedsQuorum(step);

    private static bool NeedsQuorum(EtcdStep step) =>
        step
            is EtcdStep.AddLearner
                or EtcdStep.PromoteLearner
                or EtcdStep.RemoveMember
                or EtcdStep.MoveLeader
                or EtcdStep.EnableDowngrade
                or EtcdStep.CancelDowngrade
                or EtcdStep.RemoveForeignMember
                or EtcdStep.TakeLeadership
                or EtcdStep.HandBackLeadership;
}
