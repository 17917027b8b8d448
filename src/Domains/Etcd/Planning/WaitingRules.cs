using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Which members wait for the accepted document, to be noted with everything that is written to the record.</summary>
internal static class WaitingRules
{
    /// <summary>Returns the record with those that wait once it is written.</summary>
    public static EtcdRecord Note(EtcdPlanningContext context, EtcdRecord next)
    {
        if (context.Live.Record is not { Accepted: { } before } record || next is not { ClusterId: not null, Accepted: { } accepted })
        {
            return next with { Waiting = null };
        }

        if (record.Waiting is null && before == accepted)
        {
            return next;
        }

        var desired = context.Desired.Under(accepted, context.Live);
        int[] indexes = [.. context.Live.Members.Where(member => IsBehind(context, member, desired)).Select(member => member.Index)];
        if (indexes.Length == 0)
        {
            return next with { Waiting = null };
        }

        // One that ran a document in between may go back by one: all members have run the one before.
        var run = indexes.Any(index => RunsFormer(context, index)) ? record.Waiting!.Run : before;
        var waiting = new WaitingMembers(run, indexes);
        return waiting == record.Waiting ? next : next with { Waiting = waiting };
    }

    private static bool IsBehind(EtcdPlanningContext context, MemberLive member, EtcdDesired desired)
    {
        if (member.StatefulSet is { Terminating: false })
        {
            return OutdatedMember.Is(desired, member, context.Hashes);
        }

        // Asleep, or deleted by hand: what it ran is known from the record alone.
        var runs = RunsFormer(context, member.Index) ? context.Desired.Under(context.Record.Waiting!.Run, context.Live) : context.Accepted;
        return context.Hashes.Desired(runs, member.Index) != context.Hashes.Desired(desired, member.Index);
    }

    private static bool RunsFormer(EtcdPlanningContext context, int index) =>
        context.Record.Waiting is { } waiting
        && waiting.Indexes.Contains(index)
        && context.Member(index) switch
        {
            { StatefulSet.Terminating: false } member => context.IsOutdated(member),
            // Its turn came before its StatefulSet was deleted, and the pod says what it got.
            { Pod.DesiredHash: { } made } => made != context.Hashes.Desired(context.Accepted, index),
            _ => true,
        };
}
