using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Etcd.Reporting;

internal static class HealthConditions
{
    private const string Hibernating = "Hibernating";

    /// <summary>Returns the Ready condition, which indicates whether clients can write.</summary>
    public static Condition ReportReady(EtcdPlanningContext context)
    {
        var live = context.Live;
        var voters = context.VoterCount;
        var healthy = context.HealthyCount;
        var lockedEndpoints = live.Members.Select(member => member.Endpoint).OfType<EndpointLive.Closed>().ToArray();
        var hasLockedQuorum = lockedEndpoints.Any(endpoint => endpoint.HasQuorum);
        var hasQuorum = voters > 0 && healthy >= Quorum.GetMajority(voters);
        var readyPods = live.Members.Count(member => member.Pod is { Ready: true, Terminating: false });
        var (status, reason, message) = live switch
        {
            { Record: null or { ClusterId: null } } => (false, "NotFounded", "No member has started yet"),
            { Record.Hibernates: true } => (false, Hibernating, "The cluster is hibernating: members are stopped and volumes are kept"),
            _ when lockedEndpoints.Length > 0 => (
                hasLockedQuorum,
                hasLockedQuorum ? "Quorum" : "NoQuorum",
                (hasLockedQuorum ? "The cluster has quorum" : "The cluster has no quorum")
                    + ". No further details are available because etcd requires authentication"
            ),
            { Membership: null } when live.Members.Any(MemberHealth.IsUp) => (
                false,
                "NoQuorum",
                "The responding members cannot form a quorum"
            ),
            { Membership: null, Record.Import: null } when readyPods < Quorum.GetMajority(live.Record.Voters) => (
                false,
                "NoQuorum",
                "Too few pods are ready to form a quorum"
            ),
            { Membership: null } => ((bool?)null, "MembersSilent", "No members are responding to the operator"),
            _ when live.Alarms.FirstOrDefault() is { } alarm => (
                false,
                GetReason(alarm),
                $"etcd is rejecting writes: {DescribeAlarms(context)}"
            ),
            _ => (
                hasQuorum,
                hasQuorum ? "Quorum" : "NoQuorum",
                $"{healthy} of {voters} voting members are healthy. Quorum requires {Quorum.GetMajority(voters)}"
            ),
        };
        return new("Ready", status, reason, message);
    }

    /// <summary>
    /// Returns the Degraded condition. The condition is true if the cluster has a problem, even one that does not affect clients.
    /// </summary>
    public static Condition ReportDegraded(EtcdPlanningContext context)
    {
        var live = context.Live;
        var voters = context.VoterCount;
        var healthy = context.HealthyCount;
        var tolerance = DescribeTolerance(Quorum.GetFaultTolerance(voters, healthy));
        // Members briefly disagree about the leader during an election. A lasting disagreement means that their data has diverged.
        var isLeaderUnclear = context is { Live.Settled: true, Leader: null, ForeignLeader: null } && context.Statuses.Skip(1).Any();
        var (status, reason, message) = live switch
        {
            { Record: null or { ClusterId: null } } => (false, "NotFounded", "No member has started yet"),
            _ when StorageConditions.ReportDataAtRisk(context) is { } risk => (true, risk.Reason, risk.Message),
            { Record.Hibernates: true } => (false, Hibernating, "The cluster is hibernating, so its members are stopped"),
            { Membership: null } => ((bool?)null, "MembershipUnknown", "Cannot read the etcd member list"),
            _ when live.Alarms.FirstOrDefault() is { } alarm => (true, GetReason(alarm), DescribeAlarms(context)),
            _ when healthy < voters => (
                true,
                "VotersUnhealthy",
                $"{voters - healthy} of {voters} voting members {(voters - healthy == 1 ? "is" : "are")} unhealthy. {tolerance}"
            ),
            _ when voters < live.Record.Voters => (
                true,
                "VotersMissing",
                $"The cluster has only {voters} of {live.Record.Voters} voting members. {tolerance}"
            ),
            _ when isLeaderUnclear => (true, "LeaderUnclear", "The responding members do not agree on a leader"),
            _ when live.Settled && context.Voters.Where(MemberHealth.IsUnready).ToArray() is { Length: > 0 } unready => (
                true,
                "PodsNotReady",
                $"Some members respond but receive no client traffic because their pods are not ready: {context.JoinNames(unready)}"
            ),
            _ => (false, "AllHealthy", $"{healthy} of {voters} voting members are healthy. {tolerance}"),
        };
        return new("Degraded", status, reason, message);
    }

    private static string DescribeTolerance(int failures) =>
        failures > 0 ? $"The cluster can tolerate {Plural.Format(failures, "failure")}" : "The cluster cannot tolerate a member failure";

    private static string GetReason(MemberAlarm alarm) => alarm.Name == MemberAlarm.NoSpace ? "NoSpace" : "Corrupt";

    private static string DescribeAlarms(EtcdPlanningContext context) =>
        string.Join(", ", context.Live.Alarms.Select(alarm => $"{alarm.Name} alarm on {GetAlarmedName(context, alarm)}"));

    private static string GetAlarmedName(EtcdPlanningContext context, MemberAlarm alarm)
    {
        if (context.Live.Members.FirstOrDefault(member => member.Entry?.Id == alarm.MemberId) is { } member)
        {
            return context.GetName(member.Index);
        }

        return alarm == MemberAlarm.CorruptSomewhere ? "an unidentified member" : "a former member";
    }
}
