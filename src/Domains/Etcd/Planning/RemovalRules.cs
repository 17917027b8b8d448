using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Finishes the removal of a member that the record announces, before anything else is begun. Its progress is read from etcd's list
/// and the objects, never from the record, so it does not matter where the operator was stopped.
/// </summary>
internal static class RemovalRules
{
    public static Decision<EtcdStep>? RemovalInFlight(EtcdPlanningContext context)
    {
        if (context.Intent is not EtcdIntent.Remove remove)
        {
            return null;
        }

        return (context.Member(remove.Index) ?? new MemberLive(remove.Index)) switch
        {
            { Entry: { } entry } when entry.Id != remove.MemberId => new Blocked(
                EtcdBlockers.MemberAddedByHand,
                $"etcd lists {context.Name(remove.Index)} under another id than the one that was to be removed: someone added it again",
                $"Remove it with etcdctl member remove {entry.Id:x}"
            ),
            { Entry: not null } member => Leave(context, member, remove),
            var gone => ObjectRules.DeleteObjects(
                context,
                gone,
                withClaim: !RetentionRules.IsRetained(context, gone),
                "is of a member that etcd no longer lists"
            )
                ?? Write(
                    context,
                    context.Record with
                    {
                        Intent = null,
                        Voters = remove.Reason == RemovalReason.Shrink ? context.Voters.Length : context.Record.Voters,
                        HasBegun = remove.Reason == RemovalReason.Shrink || context.Record.HasBegun,
                    },
                    $"{context.Name(gone.Index)} is gone"
                ),
        };
    }

    private static Decision<EtcdStep> Leave(EtcdPlanningContext context, MemberLive member, EtcdIntent.Remove remove)
    {
        if (StillThere(context, member, remove.Reason) is { } spared)
        {
            return spared;
        }

        if (remove.Reason == RemovalReason.Lost && MayJoinAfterAll(context, member))
        {
            return Write(
                context,
                context.Record with
                {
                    Intent = new EtcdIntent.Add(member.Index),
                },
                $"{context.Name(member.Index)} answers after all and continues to join"
            );
        }

        if (remove.Reason == RemovalReason.Discarded && !HistoryChoice.IsDiscarded(context.Desired, context.Record, member))
        {
            return Write(
                context,
                context.Record with
                {
                    Intent = null,
                },
                $"{context.Name(member.Index)} stays: that it is discarded is approved no longer"
            );
        }

        if (
            remove.Reason == RemovalReason.Corrupt
            && MemberHealth.Status(member) is { } status
            && !status.Alarms.Contains(MemberAlarm.Corrupt)
            && !AlarmRules.IsSomebodyCorrupt(context)
        )
        {
            return Write(
                context,
                RetentionRules.NoLonger(context.Record, member.Index) with
                {
                    Intent = null,
                },
                $"{context.Name(member.Index)} stays: its alarm was disarmed"
            );
        }

        // Someone else may have removed another member meanwhile; this one would then be one too many.
        if (remove.Reason == RemovalReason.Shrink && context.Voters.Length <= context.Size)
        {
            return Write(
                context,
                context.Record with
                {
                    Intent = null,
                },
                $"{context.Name(member.Index)} stays: {context.Size} are left already"
            );
        }

        // The gate is asked first: clients and leadership are taken away only from a member that can then also leave.
        return Gated(context, new EtcdStep.RemoveMember(member.Index, remove.MemberId), () => NextStepOfRemoval(context, member, remove));
    }

    /// <summary>Takes the clients away from a member, then the leadership, and then removes it.</summary>
    private static EtcdStep NextStepOfRemoval(EtcdPlanningContext context, MemberLive member, EtcdIntent.Remove remove)
    {
        if (member.StatefulSet is { VoterRole: true } || member.Pod is { VoterRole: true })
        {
            return new EtcdStep.RemoveFromClientService(member.Index);
        }

        var leads = context.Leader?.Index == member.Index;
        if (leads && context.Heir(context.Voters.Where(m => m.Index != member.Index)) is { Entry: { } to } successor)
        {
            return new EtcdStep.MoveLeader(member.Index, remove.MemberId, successor.Index, to.Id);
        }

        return leads && context.ForeignVoters.FirstOrDefault(m => m.IsHealthy) is { } heir
            ? new EtcdStep.HandBackLeadership(member.Index, remove.MemberId, heir.Member)
            : new EtcdStep.RemoveMember(member.Index, remove.MemberId);
    }

    /// <summary>Whether a learner that was given up answers, and no member can hand it corrupt data.</summary>
    private static bool MayJoinAfterAll(EtcdPlanningContext context, MemberLive member) =>
        member.Entry is { IsLearner: true }
        && !MemberHealth.IsSilent(member)
        && !context.Voters.Any(AlarmRules.IsCorrupt)
        && !AlarmRules.IsSomebodyCorrupt(context);

    /// <summary>
    /// Why a voter was to be replaced is looked at again before it is: an operator that has just started has seen no silence yet, and
    /// what was wrong may be over. Null where it still holds.
    /// </summary>
    private static Decision<EtcdStep>? StillThere(EtcdPlanningContext context, MemberLive member, RemovalReason reason)
    {
        if (reason is not (RemovalReason.Lost or RemovalReason.Wiped) || member.Entry is not { IsLearner: false })
        {
            return null;
        }

        if (!MemberHealth.IsSilent(member))
        {
            return Stays("answers again");
        }

        if (MemberHealth.IsWiped(member))
        {
            return null;
        }

        if (MemberHealth.IsOutOfReach(member))
        {
            return Stays("answers again, though not us,");
        }

        if (HinderedMember.IsReplacementApproved(context, member))
        {
            return null;
        }

        if (MemberHealth.Hindrance(member) is { } hindrance)
        {
            return Stays($"cannot answer ({hindrance})");
        }

        return MemberHealth.IsSilentBeyondGrace(member)
            ? null
            : new Progress($"{context.Name(member.Index)} to answer again, or to be silent beyond the grace period");

        Decision<EtcdStep> Stays(string why) =>
            Write(
                context,
                RetentionRules.NoLonger(context.Record, member.Index) with
                {
                    Intent = null,
                },
                $"{context.Name(member.Index)} {why} and stays"
            );
    }
}
