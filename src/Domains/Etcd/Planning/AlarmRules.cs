using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// While any alarm is raised etcd refuses every write, and it keeps an alarm until somebody disarms it, also that of a member that has left
/// (https://etcd.io/docs/v3.5/op-guide/maintenance/#space-quota).
/// </summary>
internal static class AlarmRules
{
    /// <summary>An alarm is disarmed where the data is below this part of the quota, or it would be back with the next write.</summary>
    private const double FreeAgain = 0.9;

    /// <summary>Above this part of it, what defragmentation gives would be gone soon, and all members would have paused for it.</summary>
    private const double WorthIt = 0.75;

    public static Act? AlarmOfNobody(EtcdPlanningContext context) =>
        context.Live.Membership is { } list
        && context.Live.Alarms.FirstOrDefault(alarm =>
            alarm != MemberAlarm.CorruptSomewhere && list.Entries.All(entry => entry.Id != alarm.MemberId)
        )
            is { } gone
            ? new(new EtcdStep.DisarmAlarm(gone, null))
            : null;

    /// <summary>
    /// One whose data differs is of no more use than one without data, and goes in the same way: but only while a quorum of the others has
    /// the same. Of two members that differ nobody knows who is right.
    /// </summary>
    public static Decision<EtcdStep>? CorruptMember(EtcdPlanningContext context)
    {
        if (context.Intent is EtcdIntent.Remove { Reason: RemovalReason.Corrupt })
        {
            return null;
        }

        var corrupt = context.Voters.Where(IsCorrupt).ToArray();
        if (corrupt.Length == 0)
        {
            return IsSomebodyCorrupt(context) ? CorruptSomewhere(context) : null;
        }

        if (!context.ForeignVoters.IsEmpty)
        {
            return ByHand(context, corrupt, "and the members of the cluster that is being taken over are not asked for theirs");
        }

        var others = context.Voters.Except(corrupt).ToArray();
        if (corrupt is not [var one] || others.Length < Quorum.Majority(context.Voters.Length))
        {
            return ByHand(context, corrupt, "and no quorum of the others is left to say what is right");
        }

        if (Awaited(context, others) is { } awaited)
        {
            return awaited;
        }

        var same = others.Where(Answers(context)).GroupBy(m => context.Live.Hashes!.ByIndex[m.Index]).ToArray();
        if (same.Length > 1)
        {
            return ByHand(context, corrupt, "and the others differ, too");
        }

        return same.Length == 1 && same[0].Count() >= Quorum.Majority(context.Voters.Length)
            ? RepairRules.Replace(context, one, RemovalReason.Corrupt, "is said to be corrupt, and all others have the same data,")
            : Refusing(context, others, corrupt) ?? ByHand(context, corrupt, "and no quorum of the others answers to say what is right");
    }

    /// <summary>
    /// Finds the member whose data is wrong where etcd does not say whose: it is one that a quorum of the same data is without. Once all
    /// that are left have the same, the alarm is taken back.
    /// </summary>
    private static Decision<EtcdStep>? CorruptSomewhere(EtcdPlanningContext context)
    {
        if (!context.ForeignVoters.IsEmpty)
        {
            return ByHand(context, [], "and the members of the cluster that is being taken over are not asked for theirs");
        }

        if (Awaited(context, [.. context.Voters]) is { } awaited)
        {
            return awaited;
        }

        var answering = context.Voters.Where(Answers(context)).ToArray();
        var right = answering.GroupBy(m => context.Live.Hashes!.ByIndex[m.Index]).MaxBy(same => same.Count());
        if (right is null || right.Count() < Quorum.Majority(context.Voters.Length))
        {
            return Refusing(context, [.. context.Voters], []) ?? ByHand(context, [], "and no quorum of them has the same");
        }

        return answering.Except(right).FirstOrDefault() is { } wrong
            ? RepairRules.Replace(context, wrong, RemovalReason.Corrupt, "has other data than a quorum of the members")
            : Refusing(context, [.. context.Voters], [])
                ?? (Decision<EtcdStep>)new Act(new EtcdStep.DisarmAlarm(MemberAlarm.CorruptSomewhere, null));
    }

    /// <summary>
    /// Waits for the hashes of these voters. One that has been silent beyond the grace period is not waited for: no other member takes its
    /// place while the alarm is raised.
    /// </summary>
    private static Progress? Awaited(EtcdPlanningContext context, MemberLive[] voters)
    {
        if (context.Live.Hashes is not { } hashes)
        {
            return new("all voters to say the hash of their data");
        }

        var silent = voters
            .Where(m => !Answers(context)(m) && !hashes.Refusals.ContainsKey(m.Index) && !MemberHealth.IsSilentBeyondGrace(m))
            .ToArray();
        return silent.Length == 0 ? null : new($"{context.NamesOf(silent)} to say the hash of the data");
    }

    /// <summary>Tells of a voter that will not say what it has, where it would have to be known.</summary>
    private static Blocked? Refusing(EtcdPlanningContext context, MemberLive[] voters, MemberLive[] corrupt) =>
        voters.FirstOrDefault(m => context.Live.Hashes!.Refusals.ContainsKey(m.Index)) is { Index: var index }
            ? ByHand(
                context,
                corrupt,
                $"and {context.Name(index)} does not say the hash of its data: {context.Live.Hashes!.Refusals[index]}"
            )
            : null;

    private static Func<MemberLive, bool> Answers(EtcdPlanningContext context) =>
        member => context.Live.Hashes!.ByIndex.ContainsKey(member.Index);

    /// <summary>
    /// What cures a full quota is a larger one, or less data. Both are seen here, and the alarm is then taken back.
    /// </summary>
    public static Act? SpaceAgain(EtcdPlanningContext context)
    {
        if (context.Voters.Any(m => IsFull(m) && !HasSpace(context, m)))
        {
            return null;
        }

        return context.Voters.FirstOrDefault(IsFull) is { } free
            ? new(new EtcdStep.DisarmAlarm(new(free.Entry!.Id, MemberAlarm.NoSpace), free.Index))
            : null;
    }

    public static Blocked? NoSpace(EtcdPlanningContext context)
    {
        if (MaintenanceRules.NotGivenBack(context) is { } kept)
        {
            return kept;
        }

        var full = context.Voters.Where(IsFull).ToArray();
        if (full.Length == 0)
        {
            return null;
        }

        return new(
            EtcdBlockers.NoSpace,
            $"etcd takes no writes: the data of {context.NamesOf(full)} has reached the quota of {QuotaOf(context) >> 20}Mi, "
                + "and its keys need it"
                + (context.Live.MostKeys is { } most ? $"; of these {most}" : ""),
            "Raise options.quotaBackendBytes in git, as far as the volume has room, and the members are restarted one by one; or "
                + "delete keys, which etcd still takes. Their room is then given back, and the alarm disarmed, automatically"
        );
    }

    /// <summary>Refuses a smaller quota that the data fills: the first member that is restarted with it would stop all writes.</summary>
    public static Refused? QuotaRefused(EtcdPlanningContext context)
    {
        var quota = EtcdVolumeSizing.QuotaOf(context.Desired.Spec);
        if (quota >= QuotaOf(context))
        {
            return null;
        }

        var largest = context.Live.Members.MaxBy(member => MemberHealth.Status(member)?.DbSizeBytes);
        if (largest is null || MemberHealth.Status(largest) is not { } status || status.DbSizeBytes < quota * FreeAgain)
        {
            return null;
        }

        return new(
            EtcdBlockers.QuotaTooSmall,
            $"the quota would go from {QuotaOf(context) >> 20}Mi to {quota >> 20}Mi, and {context.Name(largest.Index)} has stored "
                + $"{status.DbSizeBytes >> 20}Mi: etcd would soon take no writes; nothing of this commit is applied",
            $"Give options.quotaBackendBytes: {QuotaOf(context) >> 20}Mi; or delete keys, "
                + "compact and defragment (etcdctl compaction, etcdctl "
                + $"defrag --cluster) until each member has less than {(long)(quota * FreeAgain) >> 20}Mi, and it resumes automatically"
        );
    }

    public static bool IsCorrupt(MemberLive member) => Has(member, MemberAlarm.Corrupt);

    /// <summary>Whether etcd says that the members' data differs, and not whose is wrong.</summary>
    public static bool IsSomebodyCorrupt(EtcdPlanningContext context) => context.Live.Alarms.Contains(MemberAlarm.CorruptSomewhere);

    public static bool IsFull(MemberLive member) => Has(member, MemberAlarm.NoSpace);

    public static bool HasSpace(EtcdPlanningContext context, MemberLive member) =>
        MemberHealth.Status(member) is { } status && status.DbSizeBytes < QuotaOf(context) * FreeAgain;

    /// <summary>Once it is defragmented, and for some time.</summary>
    public static bool WouldHaveSpace(EtcdPlanningContext context, MemberLive member) =>
        MemberHealth.Status(member) is { } status && status.DbSizeInUseBytes < QuotaOf(context) * WorthIt;

    /// <summary>A larger one holds once no member waits for its restart any more.</summary>
    private static long QuotaOf(EtcdPlanningContext context)
    {
        var quota = EtcdVolumeSizing.QuotaOf(context.Accepted.Spec);
        return context.Record.Waiting is { } waiting ? Math.Min(quota, EtcdVolumeSizing.QuotaOf(context.Desired.Ran(waiting))) : quota;
    }

    private static bool Has(MemberLive member, string alarm) => MemberHealth.Status(member)?.Alarms.Contains(alarm) == true;

    /// <param name="corrupt">Empty where etcd does not say whose data it is.</param>
    private static Blocked ByHand(EtcdPlanningContext context, MemberLive[] corrupt, string why)
    {
        var whose = corrupt.Length == 0 ? "its members to differ" : $"{context.NamesOf(corrupt)} to differ from that of other members";

        // One that is deleted still counts for the quorum, and no other takes its place while the alarm is raised.
        return new(
            EtcdBlockers.Corrupt,
            $"etcd takes no writes: it has found the data of {whose}, {why}",
            "Save a snapshot of each member, and decide which data is right. Take each member that is wrong out by etcdctl member remove, "
                + "one after the other, and delete no pod, StatefulSet or claim before: with a member that is listed and gone the quorum "
                + "may be lost. Then, or where none is wrong, etcdctl alarm disarm, and new members take the places"
        );
    }
}
