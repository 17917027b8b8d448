using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning.Maintenance;

/// <summary>
/// The rules for all kinds of etcd alarms. etcd rejects all writes while an alarm is active. An alarm remains active until it is disarmed,
/// even if the affected member has left the cluster (https://etcd.io/docs/v3.5/op-guide/maintenance/#space-quota).
/// </summary>
internal static class AlarmRules
{
    public static Act? DecideOrphanedAlarmDisarming(EtcdPlanningContext context)
    {
        var orphanedAlarm = context.Live.Alarms.FirstOrDefault(alarm =>
            alarm != MemberAlarm.CorruptSomewhere && HasMemberLeft(context, alarm.MemberId)
        );
        return orphanedAlarm is null ? null : new Act(new EtcdStep.DisarmAlarm(orphanedAlarm, Index: null));
    }

    private static bool HasMemberLeft(EtcdPlanningContext context, ulong memberId) =>
        context.Live.Membership is { } membership && membership.Entries.All(memberEntry => memberEntry.Id != memberId);

    public static bool HasAlarm(MemberLive member, string alarm) => MemberHealth.GetStatus(member)?.Alarms.Contains(alarm) == true;
}
