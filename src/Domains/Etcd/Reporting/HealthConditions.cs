using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Reconcile.Members.Hibernation;
using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Domains.Etcd.Reporting;

internal static class HealthConditions
{
    private const string ReadyType = "Ready";
    private const string DegradedType = "Degraded";

    /// <summary>Returns the Ready condition, which indicates whether clients can write.</summary>
    public static Condition ReportReady(EtcdPlanningContext context)
    {
        var live = context.Live;
        if (live.Record is not { ClusterId: not null } record)
        {
            return new(ReadyType, false, "NotFounded", "No member has started yet");
        }

        if (record.Hibernates)
        {
            return HibernationReport.NotReady;
        }

        var lockedEndpoints = live.Members.Select(member => member.Endpoint).OfType<EndpointLive.Closed>().ToArray();
        if (lockedEndpoints.Length > 0)
        {
            return ReportReadyWithoutAccess(hasQuorum: lockedEndpoints.Any(endpoint => endpoint.HasQuorum));
        }

        return live.Membership is null ? ReportReadyWithoutMemberList(live, record) : ReportReadyFromVoters(context);
    }

    private static Condition ReportReadyWithoutAccess(bool hasQuorum)
    {
        const string Caveat = "No further details are available because etcd requires authentication";
        return hasQuorum
            ? new(ReadyType, true, "Quorum", $"The cluster has quorum. {Caveat}")
            : new(ReadyType, false, "NoQuorum", $"The cluster has no quorum. {Caveat}");
    }

    private static Condition ReportReadyWithoutMemberList(EtcdLive live, EtcdRecord record)
    {
        if (live.Members.Any(MemberHealth.IsUp))
        {
            return new(ReadyType, false, "NoQuorum", "The responding members cannot form a quorum");
        }

        var readyPodCount = live.Members.Count(member => member.Pod is { Ready: true, Terminating: false });
        if (record.Import is null && readyPodCount < Quorum.GetMajority(record.Voters))
        {
            return new(ReadyType, false, "NoQuorum", "Too few pods are ready to form a quorum");
        }

        return new(ReadyType, null, "MembersSilent", "No members are responding to the operator");
    }

    private static Condition ReportReadyFromVoters(EtcdPlanningContext context)
    {
        if (context.Live.Alarms.FirstOrDefault() is { } alarm)
        {
            return new(ReadyType, false, GetReason(alarm), $"etcd is rejecting writes: {DescribeAlarms(context)}");
        }

        var voterCount = context.VoterCount;
        var healthyCount = context.HealthyVoterCount;
        var majority = Quorum.GetMajority(voterCount);
        var hasQuorum = voterCount > 0 && healthyCount >= majority;
        var reason = hasQuorum ? "Quorum" : "NoQuorum";
        return new(ReadyType, hasQuorum, reason, $"{healthyCount} of {voterCount} voting members are healthy. Quorum requires {majority}");
    }

    /// <summary>
    /// Returns the Degraded condition. The condition is true if the cluster has a problem, even one that does not affect clients.
    /// </summary>
    public static Condition ReportDegraded(EtcdPlanningContext context) =>
        context.Live switch
        {
            { Record: null or { ClusterId: null } } => new(DegradedType, false, "NotFounded", "No member has started yet"),
            _ when StorageConditions.ReportDataAtRisk(context) is { } risk => new(DegradedType, true, risk.Reason, risk.Message),
            { Record.Hibernates: true } => new(
                DegradedType,
                false,
                HibernationReport.Reason,
                "The cluster is hibernating, so its members are stopped"
            ),
            { Membership: null } => new(DegradedType, null, "MembershipUnknown", "Cannot read the etcd member list"),
            _ when context.Live.Alarms.FirstOrDefault() is { } alarm => new(DegradedType, true, GetReason(alarm), DescribeAlarms(context)),
            { Record: { } record } => ReportDegradedFromVoters(context, expectedVoterCount: record.Voters),
        };

    private static Condition ReportDegradedFromVoters(EtcdPlanningContext context, int expectedVoterCount)
    {
        var voterCount = context.VoterCount;
        var healthyCount = context.HealthyVoterCount;
        var tolerance = DescribeTolerance(Quorum.GetFaultTolerance(voterCount, healthyCount));
        if (healthyCount < voterCount)
        {
            var unhealthyCount = voterCount - healthyCount;
            var verb = unhealthyCount == 1 ? "is" : "are";
            var message = $"{unhealthyCount} of {voterCount} voting members {verb} unhealthy. {tolerance}";
            return new(DegradedType, true, "VotersUnhealthy", message);
        }

        if (voterCount < expectedVoterCount)
        {
            var message = $"The cluster has only {voterCount} of {expectedVoterCount} voting members. {tolerance}";
            return new(DegradedType, true, "VotersMissing", message);
        }

        return ReportLeaderDisagreement(context)
            ?? ReportUnreadyVoters(context)
            ?? new(DegradedType, false, "AllHealthy", $"{healthyCount} of {voterCount} voting members are healthy. {tolerance}");
    }

    private static Condition? ReportLeaderDisagreement(EtcdPlanningContext context)
    {
        // Members briefly disagree about the leader during an election. A lasting disagreement means that their data has diverged.
        var hasSeveralResponses = context.Statuses.Count() > 1;
        var hasNoAgreedLeader = context is { Live.IsSettled: true, Leader: null, ForeignLeader: null };
        return hasSeveralResponses && hasNoAgreedLeader
            ? new(DegradedType, true, "LeaderUnclear", "The responding members do not agree on a leader")
            : null;
    }

    private static Condition? ReportUnreadyVoters(EtcdPlanningContext context)
    {
        var unreadyVoters = context.Voters.Where(MemberHealth.IsUnready).ToArray();
        if (!context.Live.IsSettled || unreadyVoters.Length == 0)
        {
            return null;
        }

        var memberNames = context.JoinNames(unreadyVoters);
        var message = $"Some members respond but receive no client traffic because their pods are not ready: {memberNames}";
        return new(DegradedType, true, "PodsNotReady", message);
    }

    private static string DescribeTolerance(int failures) =>
        failures > 0 ? $"The cluster can tolerate {Plural.Format(failures, "failure")}" : "The cluster cannot tolerate a member failure";

    private static string GetReason(MemberAlarm alarm) => alarm.Name == MemberAlarm.NoSpace ? "NoSpace" : "Corrupt";

    private static string DescribeAlarms(EtcdPlanningContext context) =>
        string.Join(", ", context.Live.Alarms.Select(alarm => $"{alarm.Name} alarm on {DescribeAlarmedMember(context, alarm)}"));

    private static string DescribeAlarmedMember(EtcdPlanningContext context, MemberAlarm alarm)
    {
        if (context.Live.Members.FirstOrDefault(member => member.Entry?.Id == alarm.MemberId) is { } member)
        {
            return context.GetName(member.Index);
        }

        return alarm == MemberAlarm.CorruptSomewhere ? "an unidentified member" : "a former member";
    }
}
