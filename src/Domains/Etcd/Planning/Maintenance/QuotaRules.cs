using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning.Maintenance;

/// <summary>Handles the NOSPACE alarm, and prevents a quota reduction that would raise it.</summary>
internal static class QuotaRules
{
    /// <summary>
    /// The operator disarms the NOSPACE alarm only if the database is smaller than this fraction of the quota. With less headroom, the next
    /// write would raise the alarm again.
    /// </summary>
    private const double MaxUsageToDisarm = 0.9;

    /// <summary>
    /// The operator skips defragmentation if the data in use exceeds this fraction of the quota. Defragmentation would pause every member,
    /// and the freed space would soon fill up again.
    /// </summary>
    private const double MaxUsageToDefragment = 0.75;

    /// <summary>
    /// Disarms the NOSPACE alarm once the quota has been raised or the data has shrunk. etcd usually raises the alarm only for the member
    /// that received the write, so the other members must be defragmented first as well.
    /// </summary>
    public static Act? DecideNoSpaceDisarming(EtcdPlanningContext context)
    {
        var isAnyVoterStillFull = context.Voters.Any(member => HasNoSpaceAlarm(member) && !HasSpace(context, member));
        if (isAnyVoterStillFull || MaintenanceRules.CanReclaimSpace(context))
        {
            return null;
        }

        return context.Voters.FirstOrDefault(HasNoSpaceAlarm) is { } alarmedVoter
            ? new(new EtcdStep.DisarmAlarm(new(alarmedVoter.Entry!.Id, MemberAlarm.NoSpace), alarmedVoter.Index))
            : null;
    }

    public static Blocked? DecideFullQuotaBlocker(EtcdPlanningContext context)
    {
        if (MaintenanceRules.DecideFailedDefragmentationBlocker(context) is { } blocker)
        {
            return blocker;
        }

        var fullVoters = context.Voters.Where(HasNoSpaceAlarm).ToArray();
        if (fullVoters.Length == 0)
        {
            return null;
        }

        var (cause, alternative) = context.Live.HasHistory
            ? ("spec.keepHistory forbids compaction", "remove spec.keepHistory")
            : ("Compaction and defragmentation cannot free enough space", "delete keys (etcd still accepts deletes)");
        var keyNote = context.Live.LargestKeyPrefixes is { } keySummary ? $". Of the stored keys, {keySummary}" : "";
        return new(
            EtcdBlockers.NoSpace,
            $"etcd is rejecting writes because the database on {context.JoinNames(fullVoters)} has reached the "
                + $"{ToMebibytes(GetEffectiveQuota(context))}Mi quota. "
                + $"{cause}{keyNote}",
            "If the volume has enough space, increase options.quotaBackendBytes. This restarts the members one at a time. "
                + $"Alternatively, {alternative}. The operator then reclaims the space and disarms the alarm. "
                + "If you have run etcdctl compaction yourself, also run etcdctl defrag --cluster"
        );
    }

    /// <summary>
    /// Rejects a quota reduction if the existing data would fill the new quota. The first member to restart with that quota would stop all
    /// writes.
    /// </summary>
    public static Refused? DecideQuotaReductionRefusal(EtcdPlanningContext context)
    {
        var newQuota = context.Accepted.ComputeQuota(context.Desired.Spec);
        var currentQuota = GetEffectiveQuota(context);
        if (newQuota >= currentQuota)
        {
            return null;
        }

        var largestMember = context.Live.Members.MaxBy(member => MemberHealth.GetStatus(member)?.DbSizeBytes);
        if (largestMember is null || MemberHealth.GetStatus(largestMember) is not { } status)
        {
            return null;
        }

        var blocker = QuotaCheck.FindSizeBlocker(context.GetName(largestMember.Index), status.DbSizeBytes, newQuota, MaxUsageToDisarm);
        if (blocker is null)
        {
            return null;
        }

        var usableBytes = (long)(newQuota * MaxUsageToDisarm);
        return new(
            blocker.Kind,
            $"cannot reduce the quota from {ToMebibytes(currentQuota)}Mi: {blocker.Reason}. No changes from this revision are applied",
            $"Set options.quotaBackendBytes back to {ToMebibytes(currentQuota)}Mi. Alternatively, delete keys, then run etcdctl compaction "
                + "and etcdctl defrag --cluster. The operator resumes automatically when each member stores less than "
                + $"{ToMebibytes(usableBytes)}Mi"
        );
    }

    private static long ToMebibytes(long bytes) => bytes >> 20;

    public static bool HasNoSpaceAlarm(MemberLive member) => AlarmRules.HasAlarm(member, MemberAlarm.NoSpace);

    public static bool HasSpace(EtcdPlanningContext context, MemberLive member) =>
        MemberHealth.GetStatus(member) is { } status && status.DbSizeBytes < GetEffectiveQuota(context) * MaxUsageToDisarm;

    /// <summary>Returns whether defragmentation would leave the member's database well below the quota.</summary>
    public static bool WouldDefragmentationHelp(EtcdPlanningContext context, MemberLive member) =>
        MemberHealth.GetStatus(member) is { } status
        && context.Live.GetBytesInUse(status) < GetEffectiveQuota(context) * MaxUsageToDefragment;

    /// <summary>Returns the effective quota in bytes. A larger quota takes effect only after all members have restarted.</summary>
    private static long GetEffectiveQuota(EtcdPlanningContext context)
    {
        var quota = context.Accepted.Quota;
        var previousSpec = context.PreviousSpec;
        var runningSpecs = context
            .Voters.Select(voter => context.GetTarget(voter).RunningSpec ?? previousSpec)
            .DefaultIfEmpty(previousSpec);
        return context.Record.Waiting is null ? quota : Math.Min(quota, runningSpecs.Min(context.Accepted.ComputeQuota));
    }
}
