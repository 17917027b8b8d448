using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Etcd.Reporting;

/// <summary>The conditions about the health of an etcd cluster's members.</summary>
internal static class HealthConditions
{
    private const string Hibernating = "Hibernating";

    /// <summary>Returns the Ready condition, which indicates whether clients can write.</summary>
    public static Condition Ready(EtcdPlanningContext context)
    {
        var live = context.Live;
        var voters = context.VoterCount;
        var healthy = context.HealthyCount;
        var closed = live.Members.Select(member => member.Endpoint).OfType<EndpointLive.Closed>().ToArray();
        var (status, reason, message) = live switch
        {
            { Record: null or { ClusterId: null } } => (false, "NotFounded", "No member has started yet"),
            { Record.Hibernates: true } => (false, Hibernating, "The members are stopped, as git says, and their volumes are kept"),
            _ when closed.Length > 0 => (
                closed.Any(member => member.HasQuorum),
                closed.Any(member => member.HasQuorum) ? "Quorum" : "NoQuorum",
                "etcd's authentication is on: members say that they have "
                    + (closed.Any(member => member.HasQuorum) ? "a quorum, and nothing else" : "no quorum")
            ),
            { Membership: null } when live.Members.Any(MemberHealth.IsUp) => (
                false,
                "NoQuorum",
                "The members that answer can reach no majority"
            ),
            { Membership: null } => ((bool?)null, "MembersSilent", "No member answers this operator"),
            _ when live.Alarms.FirstOrDefault() is { } alarm => (false, Reason(alarm), $"etcd takes no writes: {Names(context)}"),
            _ => (
                voters > 0 && healthy >= Quorum.Majority(voters),
                voters > 0 && healthy >= Quorum.Majority(voters) ? "Quorum" : "NoQuorum",
                $"{healthy} of {voters} voters are healthy, a quorum is {Quorum.Majority(voters)}"
            ),
        };
        return new("Ready", status, reason, message);
    }

    /// <summary>
    /// Returns the Degraded condition. The condition is true if the cluster has a problem, even one that does not affect clients.
    /// </summary>
    public static Condition Degraded(EtcdPlanningContext context)
    {
        var live = context.Live;
        var voters = context.VoterCount;
        var healthy = context.HealthyCount;
        var tolerates = Math.Max(0, Quorum.Tolerates(voters, healthy));
        var (status, reason, message) = live switch
        {
            { Record: null or { ClusterId: null } } => (false, "NotFounded", "No member has started yet"),
            { Record.Hibernates: true } => (false, Hibernating, "The members are stopped, as git says"),
            { Membership: null } => ((bool?)null, "MembershipUnknown", "The member list cannot be read"),
            _ when live.Alarms.FirstOrDefault() is { } alarm => (true, Reason(alarm), Names(context)),
            _ when healthy < voters => (
                true,
                "VotersUnhealthy",
                $"{voters - healthy} of {voters} voters are not healthy; {tolerates} more may fail"
            ),
            _ when voters < live.Record.Voters => (
                true,
                "VotersMissing",
                $"{voters} of {live.Record.Voters} voters are left; {tolerates} more may fail"
            ),

            // Members briefly disagree about the leader during an election. A lasting disagreement means that their data has diverged.
            _ when context is { Live.Settled: true, Leader: null, ForeignLeader: null } && context.Statuses.Skip(1).Any() => (
                true,
                "LeaderUnclear",
                "The members that answer do not agree on a leader"
            ),
            _ when live.Settled && context.Voters.Where(MemberHealth.IsUnready).ToArray() is { Length: > 0 } unready => (
                true,
                "PodsNotReady",
                $"{context.NamesOf(unready)} answer, and Kubernetes finds their pods not ready, so that it sends no clients there"
            ),
            _ => (false, "AllHealthy", $"{healthy} of {voters} voters are healthy; {tolerates} may fail"),
        };
        return new("Degraded", status, reason, message);
    }

    private static string Reason(MemberAlarm alarm) => alarm.Name == MemberAlarm.NoSpace ? "NoSpace" : "Corrupt";

    private static string Names(EtcdPlanningContext context) =>
        string.Join(", ", context.Live.Alarms.Select(alarm => $"alarm {alarm.Name} of {NameOfAlarmed(context, alarm)}"));

    private static string NameOfAlarmed(EtcdPlanningContext context, MemberAlarm alarm)
    {
        if (context.Live.Members.FirstOrDefault(member => member.Entry?.Id == alarm.MemberId) is { } member)
        {
            return context.Name(member.Index);
        }

        return alarm == MemberAlarm.CorruptSomewhere ? "a member that etcd does not name" : "a member that has left";
    }
}
