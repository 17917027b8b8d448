using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Handles etcd alarms. etcd rejects all writes while an alarm is active. An alarm remains active until it is disarmed, even if the
/// affected member has left the cluster (https://etcd.io/docs/v3.5/op-guide/maintenance/#space-quota).
/// </summary>
internal static class AlarmRules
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

    public static Act? DisarmOrphanedAlarm(EtcdPlanningContext context)
    {
        bool HasLeft(ulong memberId) => context.Live.Membership is { } membership && membership.Entries.All(entry => entry.Id != memberId);
        var orphanedAlarms = context.Live.Alarms.Where(alarm => alarm != MemberAlarm.CorruptSomewhere && HasLeft(alarm.MemberId));
        return orphanedAlarms.FirstOrDefault() is { } orphanedAlarm ? new(new EtcdStep.DisarmAlarm(orphanedAlarm, null)) : null;
    }

    /// <summary>
    /// Replaces a corrupt member, using the same procedure as for a member that has lost its data. The other members must form a quorum and
    /// have identical data. If their data differs, the operator cannot determine which data is correct.
    /// </summary>
    public static Decision<EtcdStep>? ReplaceCorruptMember(EtcdPlanningContext context)
    {
        var corrupt = context.Voters.Where(IsCorrupt).ToArray();
        if (context.Intent is EtcdIntent.Remove { Reason: RemovalReason.Corrupt } || DescribeCorruptMember(context) is null)
        {
            return null;
        }

        if (!context.ForeignVoters.IsEmpty)
        {
            return RequireManualRepair(context, corrupt, "The operator cannot compare the members' data during an import");
        }

        var intactVoters = context.Voters.Except(corrupt).ToArray();
        var quorum = Quorum.GetMajority(context.Voters.Length);
        var areTooFewIntact = corrupt.Length > 1 || (corrupt.Length == 1 && intactVoters.Length < quorum);
        if (areTooFewIntact)
        {
            return RequireManualRepair(
                context,
                corrupt,
                "The operator cannot determine which data is correct, because too few members are intact"
            );
        }

        if (AwaitHashes(context, intactVoters) is { } wait)
        {
            return wait;
        }

        return corrupt is [var corruptMember]
            ? ReplaceIfOthersAgree(context, corruptMember, intactVoters, quorum)
            : HandleUnattributedCorruption(context, intactVoters, quorum);
    }

    private static Decision<EtcdStep>? ReplaceIfOthersAgree(
        EtcdPlanningContext context,
        MemberLive corrupt,
        MemberLive[] intactVoters,
        int quorum
    )
    {
        var hashGroups = intactVoters
            .Where(HasReportedHash(context))
            .GroupBy(member => context.Live.Hashes!.ByIndex[member.Index])
            .ToArray();
        if (hashGroups.Length > 1)
        {
            return RequireManualRepair(context, [corrupt], "The other members' data hashes also differ from each other");
        }

        var quorumAgrees = hashGroups.Length == 1 && hashGroups[0].Count() >= quorum;
        return quorumAgrees
            ? RepairRules.ReplaceMember(
                context,
                corrupt,
                RemovalReason.Corrupt,
                "has corrupt data (the other members have matching data hashes)"
            )
            : BlockRefusedHash(context, intactVoters, [corrupt])
                ?? RequireManualRepair(context, [corrupt], "Too few members responded to show which data is correct");
    }

    /// <summary>
    /// Handles a corruption alarm that does not name a member. A member counts as corrupt if its data hash differs from the hash that a
    /// majority of the voters report. The alarm is disarmed once all remaining members report the same hash.
    /// </summary>
    private static Decision<EtcdStep>? HandleUnattributedCorruption(EtcdPlanningContext context, MemberLive[] voters, int quorum)
    {
        var responding = voters.Where(HasReportedHash(context)).ToArray();
        var majority = responding.GroupBy(member => context.Live.Hashes!.ByIndex[member.Index]).MaxBy(group => group.Count());
        if (majority is null || majority.Count() < quorum)
        {
            return BlockRefusedHash(context, voters, []) ?? RequireManualRepair(context, [], "Too few members report matching data hashes");
        }

        return responding.Except(majority).FirstOrDefault() is { } outlier
            ? RepairRules.ReplaceMember(context, outlier, RemovalReason.Corrupt, "has different data from the majority of members")
            : BlockRefusedHash(context, voters, [])
                ?? (Decision<EtcdStep>)new Act(new EtcdStep.DisarmAlarm(MemberAlarm.CorruptSomewhere, null));
    }

    /// <summary>
    /// Waits for the given voters to report their data hashes. Voters that have been unresponsive beyond the grace period are skipped.
    /// Waiting for them could take forever, because they cannot be replaced while the corruption alarm is active.
    /// </summary>
    private static Progress? AwaitHashes(EtcdPlanningContext context, MemberLive[] voters)
    {
        if (context.Live.Hashes is not { } hashes)
        {
            return new("all voting members to report their data hashes");
        }

        var unresponsive = voters
            .Where(member =>
                !hashes.ByIndex.ContainsKey(member.Index)
                && !hashes.Refusals.ContainsKey(member.Index)
                && !MemberHealth.IsUnresponsiveBeyondGrace(member)
            )
            .ToArray();
        return unresponsive.Length == 0 ? null : new($"{context.JoinNames(unresponsive)} to report a data hash");
    }

    private static Blocked? BlockRefusedHash(EtcdPlanningContext context, MemberLive[] voters, MemberLive[] corrupt) =>
        voters.FirstOrDefault(member => context.Live.Hashes!.Refusals.ContainsKey(member.Index)) is { Index: var index }
            ? RequireManualRepair(
                context,
                corrupt,
                $"The operator cannot read {context.GetName(index)}'s data hash: {context.Live.Hashes!.Refusals[index]}"
            )
            : null;

    private static Func<MemberLive, bool> HasReportedHash(EtcdPlanningContext context) =>
        member => context.Live.Hashes!.ByIndex.ContainsKey(member.Index);

    /// <summary>
    /// Disarms the NOSPACE alarm once the quota has been raised or the data has shrunk. etcd usually raises the alarm only for the member
    /// that received the write, so the other members must be defragmented first as well.
    /// </summary>
    public static Act? DisarmNoSpaceAlarm(EtcdPlanningContext context)
    {
        if (context.Voters.Any(member => IsFull(member) && !HasSpace(context, member)) || MaintenanceRules.CanReclaimSpace(context))
        {
            return null;
        }

        return context.Voters.FirstOrDefault(IsFull) is { } alarmedVoter
            ? new(new EtcdStep.DisarmAlarm(new(alarmedVoter.Entry!.Id, MemberAlarm.NoSpace), alarmedVoter.Index))
            : null;
    }

    public static Blocked? BlockIfQuotaFull(EtcdPlanningContext context)
    {
        if (MaintenanceRules.BlockFailedDefragmentation(context) is { } blocker)
        {
            return blocker;
        }

        var fullVoters = context.Voters.Where(IsFull).ToArray();
        if (fullVoters.Length == 0)
        {
            return null;
        }

        return new(
            EtcdBlockers.NoSpace,
            $"etcd is rejecting writes because the database on {context.JoinNames(fullVoters)} has reached the "
                + $"{GetQuota(context) >> 20}Mi quota. "
                + "Compaction and defragmentation cannot free enough space"
                + (context.Live.LargestKeyPrefixes is { } keySummary ? $". Of the stored keys, {keySummary}" : ""),
            "If the volume has enough space, increase options.quotaBackendBytes in Git. This restarts the members one at a time. "
                + "Alternatively, delete keys (etcd still accepts deletes). The operator then reclaims the space and disarms the alarm. "
                + "If you have run etcdctl compaction yourself, also run etcdctl defrag --cluster"
        );
    }

    /// <summary>
    /// Rejects a quota reduction if the existing data would fill the new quota. The first member to restart with that quota would stop all
    /// writes.
    /// </summary>
    public static Refused? RejectQuotaReduction(EtcdPlanningContext context)
    {
        var quota = context.Accepted.ComputeQuota(context.Desired.Spec);
        if (quota >= GetQuota(context))
        {
            return null;
        }

        var largest = context.Live.Members.MaxBy(member => MemberHealth.GetStatus(member)?.DbSizeBytes);
        var blocker =
            largest is not null && MemberHealth.GetStatus(largest) is { } status
                ? QuotaCheck.CheckSize(context.GetName(largest.Index), status.DbSizeBytes, quota, MaxUsageToDisarm)
                : null;
        if (blocker is null)
        {
            return null;
        }

        return new(
            blocker.Kind,
            $"cannot reduce the quota from {GetQuota(context) >> 20}Mi: {blocker.Reason}. No changes from this commit are applied",
            $"Set options.quotaBackendBytes back to {GetQuota(context) >> 20}Mi. Alternatively, delete keys, then run etcdctl compaction "
                + "and etcdctl defrag --cluster. The operator resumes automatically when each member stores less than "
                + $"{(long)(quota * MaxUsageToDisarm) >> 20}Mi"
        );
    }

    public static bool IsCorrupt(MemberLive member) => HasAlarm(member, MemberAlarm.Corrupt);

    /// <summary>Names the corrupt voter for a message. Returns null if no corruption alarm concerns a voter.</summary>
    public static string? DescribeCorruptMember(EtcdPlanningContext context) =>
        context.Voters.FirstOrDefault(IsCorrupt) switch
        {
            { Index: var index } => $"the corrupt member {context.GetName(index)}",
            null => IsUnknownMemberCorrupt(context) ? "a corrupt member" : null,
        };

    public static bool IsUnknownMemberCorrupt(EtcdPlanningContext context) => context.Live.Alarms.Contains(MemberAlarm.CorruptSomewhere);

    public static bool IsFull(MemberLive member) => HasAlarm(member, MemberAlarm.NoSpace);

    public static bool HasSpace(EtcdPlanningContext context, MemberLive member) =>
        MemberHealth.GetStatus(member) is { } status && status.DbSizeBytes < GetQuota(context) * MaxUsageToDisarm;

    /// <summary>Returns whether defragmentation would leave the member's database well below the quota.</summary>
    public static bool WouldHaveSpace(EtcdPlanningContext context, MemberLive member) =>
        MemberHealth.GetStatus(member) is { } status && context.Live.GetBytesInUse(status) < GetQuota(context) * MaxUsageToDefragment;

    /// <summary>Returns the effective quota in bytes. A larger quota takes effect only after all members have restarted.</summary>
    private static long GetQuota(EtcdPlanningContext context)
    {
        var quota = context.Accepted.Quota;
        var previous = context.PreviousSpec;
        var runningSpecs = context.Voters.Select(voter => context.GetTarget(voter).RunningSpec ?? previous).DefaultIfEmpty(previous);
        return context.Record.Waiting is null ? quota : Math.Min(quota, runningSpecs.Min(context.Accepted.ComputeQuota));
    }

    private static bool HasAlarm(MemberLive member, string alarm) => MemberHealth.GetStatus(member)?.Alarms.Contains(alarm) == true;

    /// <param name="corrupt">The corrupt members. Empty if etcd does not name them.</param>
    private static Blocked RequireManualRepair(EtcdPlanningContext context, MemberLive[] corrupt, string reason)
    {
        var finding =
            corrupt.Length == 0
                ? "inconsistent data between members"
                : $"that the data on {context.JoinNames(corrupt)} differs from the other members";

        // Advise against deleting pods or PVCs. A member without them would still count toward the quorum size, and the alarm prevents the
        // operator from replacing that member.
        return new(
            EtcdBlockers.Corrupt,
            $"etcd is rejecting writes because it detected {finding}. {reason}",
            "Save a snapshot of each member and decide which data is correct. Remove any corrupt members one at a time with "
                + "etcdctl member remove. Do not delete a member's pod, StatefulSet or PVC first, because the cluster could lose quorum. "
                + "Finally, run etcdctl alarm disarm, even if no member was corrupt. The operator then replaces any removed members"
        );
    }
}
