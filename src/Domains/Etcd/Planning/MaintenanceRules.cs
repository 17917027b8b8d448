using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Room that members hold and do not need: etcd reuses it, gives none back by itself, and counts all of it against the quota
/// (https://etcd.io/docs/v3.5/op-guide/maintenance/#defragmentation).
/// </summary>
internal static class MaintenanceRules
{
    /// <summary>Less than that is not worth a pause: etcd writes into it soon.</summary>
    private const long LeastWaste = 16 * EtcdVolumeSizing.Mebibyte;

    /// <summary>
    /// While etcd has no space it takes no writes, so that nothing is spared by waiting: old values go first, then the room that they had.
    /// Null where neither would help.
    /// </summary>
    public static Decision<EtcdStep>? MakeRoom(EtcdPlanningContext context)
    {
        if (!context.Voters.Any(AlarmRules.IsFull))
        {
            return null;
        }

        if (context.Live.HasHistory)
        {
            return new Act(new EtcdStep.Compact());
        }

        if (IsBeingRead(context))
        {
            return new Progress("the snapshot to be saved, since no member is defragmented while it is read");
        }

        return LeaderLast(context, m => IsToMakeRoom(context, m)) is { } next ? Gated(context, new EtcdStep.Defragment(next.Index)) : null;
    }

    /// <summary>Others may be waited for for days, such as a newcomer, and etcd takes no writes until there is room.</summary>
    public static Act? RoomMeanwhile(EtcdPlanningContext context) => MakeRoom(context) as Act;

    /// <summary>Whether defragmentation would give a member room that lacks it.</summary>
    public static bool IsRoomToBeHad(EtcdPlanningContext context) =>
        context.Voters.Any(member => AlarmRules.IsFull(member) && IsToMakeRoom(context, member));

    private static bool IsToMakeRoom(EtcdPlanningContext context, MemberLive member) =>
        member.DefragmentationFault is null && !AlarmRules.HasSpace(context, member) && AlarmRules.WouldHaveSpace(context, member);

    /// <summary>
    /// Returns why room that members do not need is not given back though etcd has none left. Null if nothing is known to be in the way.
    /// </summary>
    public static Blocked? NotGivenBack(EtcdPlanningContext context)
    {
        var kept = context
            .Voters.Where(member =>
                member.DefragmentationFault is not null && AlarmRules.IsFull(member) && AlarmRules.WouldHaveSpace(context, member)
            )
            .ToArray();
        if (kept.Length == 0)
        {
            return null;
        }

        return new(
            EtcdBlockers.NoSpace,
            $"etcd takes no writes: {context.NamesOf(kept)} cannot be defragmented, "
                + "which would give back room that its data does not need: "
                + kept[0].DefragmentationFault,
            "Where its volume has no room for a second copy of the data, raise spec.storage.size, and it is tried again at once. "
                + "Otherwise it is tried again automatically, less and less often"
        );
    }

    /// <summary>At the time that the document has for it, one after the other, and never one that leads if another can.</summary>
    public static Decision<EtcdStep>? Maintain(EtcdPlanningContext context)
    {
        if (context.Record.Defragmenting is { } index && (context.Member(index) is not { } last || !MemberHealth.IsSilent(last)))
        {
            return Write(context, context.Record with { Defragmenting = null }, $"{context.Name(index)} is no longer defragmented");
        }

        if (context.Live.MaintenanceDue is not { } due || context.Intent is not null || IsBeingRead(context))
        {
            return null;
        }

        if (LeaderLast(context, member => IsWasteful(member) && !HadTurn(context, member)) is not { } next)
        {
            return Write(
                context,
                context.Record with
                {
                    Maintained = due,
                    Defragmented = null,
                },
                "no member that had no turn holds much more room than it needs"
            );
        }

        return
            next.Index == context.Leader?.Index
            && context.Voters.FirstOrDefault(m => m.Index != next.Index && MemberHealth.IsHealthyVoter(m)) is { } heir
            ? Gated(context, new EtcdStep.MoveLeader(next.Index, next.Entry!.Id, heir.Index, heir.Entry!.Id) { IsMaintenance = true })
            : Gated(context, new EtcdStep.Defragment(next.Index));
    }

    /// <summary>A member that is defragmented meanwhile holds all its locks until the snapshot is saved, and serves nobody.</summary>
    private static bool IsBeingRead(EtcdPlanningContext context) =>
        context.Live.Snapshot is { State: SnapshotState.UnderWay, Taken: null, CannotStart: false, Terminating: false };

    private static MemberLive? LeaderLast(EtcdPlanningContext context, Func<MemberLive, bool> isDue) =>
        context.Voters.Where(isDue).OrderBy(m => HadTurn(context, m)).ThenBy(m => m.Index == context.Leader?.Index).FirstOrDefault();

    /// <summary>Whether the member was defragmented, or could not be: its volume may lack the room for a second copy of the data.</summary>
    private static bool HadTurn(EtcdPlanningContext context, MemberLive member) =>
        context.Record.Defragmented?.Indexes.Contains(member.Index) == true;

    private static bool IsWasteful(MemberLive member) =>
        MemberHealth.Status(member) is { } status
        && status.DbSizeBytes - status.DbSizeInUseBytes is var waste
        && waste >= LeastWaste
        && waste >= status.DbSizeBytes / 4;
}
