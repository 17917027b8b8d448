using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Finishes removing a member before any other change starts. The cluster record stores only which member is being removed. Progress is
/// derived from the etcd member list and the Kubernetes objects, so the operator can restart at any point and resume the removal.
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
                $"{context.Name(remove.Index)} was manually added back with a new member ID while the operator was removing it",
                $"Remove the member with etcdctl member remove {entry.Id:x}"
            ),
            { Entry: not null } member => Leave(context, member, remove),
            var gone => ObjectRules.DeleteObjects(
                context,
                gone,
                withClaim: !RetentionRules.IsRetained(context, gone),
                "belongs to a member that was removed from etcd"
            )
                ?? Write(
                    context,
                    context.Record with
                    {
                        Intent = null,
                        Voters = remove.Reason == RemovalReason.Shrink ? context.Voters.Length : context.Record.Voters,
                    },
                    $"{context.Name(gone.Index)} has been removed"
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
                $"{context.Name(member.Index)} is now responding, so it will continue joining the cluster"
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
                $"keeping {context.Name(member.Index)} because the approval to discard it was withdrawn"
            );
        }

        if (
            remove.Reason == RemovalReason.Corrupt
            && MemberHealth.Status(member) is { } status
            && !status.Alarms.Contains(MemberAlarm.Corrupt)
            && !AlarmRules.IsUnknownMemberCorrupt(context)
        )
        {
            return Write(
                context,
                RetentionRules.NoLonger(context.Record, member.Index) with
                {
                    Intent = null,
                },
                $"keeping {context.Name(member.Index)} because its corruption alarm was disarmed"
            );
        }

        // A user may have removed another member in the meantime. This removal would then make the cluster too small.
        if (remove.Reason == RemovalReason.Shrink && context.Voters.Length <= context.Size)
        {
            return Write(
                context,
                context.Record with
                {
                    Intent = null,
                },
                $"keeping {context.Name(member.Index)} because the cluster would otherwise be smaller than spec.size ({context.Size})"
            );
        }

        // Run the quorum safety checks first, so that clients and leadership are moved only if the member can then be removed.
        return Gated(context, new EtcdStep.RemoveMember(member.Index, remove.MemberId), () => NextStepOfRemoval(context, member, remove));
    }

    /// <summary>
    /// Returns the next step of a removal: take the member out of the client Service, transfer leadership, or remove the member.
    /// </summary>
    private static EtcdStep NextStepOfRemoval(EtcdPlanningContext context, MemberLive member, EtcdIntent.Remove remove)
    {
        if (member.StatefulSet is { VoterRole: true } || member.Pod is { VoterRole: true })
        {
            return new EtcdStep.RemoveFromClientService(member.Index);
        }

        var leads = context.Leader?.Index == member.Index;
        if (leads && context.ChooseNextLeader(context.Voters.Where(m => m.Index != member.Index)) is { Entry: { } to } successor)
        {
            return new EtcdStep.MoveLeader(member.Index, remove.MemberId, successor.Index, to.Id);
        }

        return leads && context.ForeignVoters.FirstOrDefault(m => m.IsHealthy) is { } heir
            ? new EtcdStep.HandBackLeadership(member.Index, remove.MemberId, heir.Member)
            : new EtcdStep.RemoveMember(member.Index, remove.MemberId);
    }

    /// <summary>
    /// Returns whether the operator can cancel the removal of a learner and let the learner finish joining. The learner must respond, and
    /// no member may be corrupt.
    /// </summary>
    private static bool MayJoinAfterAll(EtcdPlanningContext context, MemberLive member) =>
        member.Entry is { IsLearner: true }
        && !MemberHealth.IsUnresponsive(member)
        && !context.Voters.Any(AlarmRules.IsCorrupt)
        && !AlarmRules.IsUnknownMemberCorrupt(context);

    /// <summary>
    /// Checks again whether a voter still has to be replaced. The voter may have recovered. Also, after an operator restart, the voter must
    /// again be unresponsive for a full grace period. Returns null if the replacement should proceed.
    /// </summary>
    private static Decision<EtcdStep>? StillThere(EtcdPlanningContext context, MemberLive member, RemovalReason reason)
    {
        if (reason is not (RemovalReason.Lost or RemovalReason.Wiped) || member.Entry is not { IsLearner: false })
        {
            return null;
        }

        if (!MemberHealth.IsUnresponsive(member))
        {
            return Stays("it is responding again");
        }

        if (MemberHealth.IsWiped(member))
        {
            return null;
        }

        if (MemberHealth.IsOutOfReach(member))
        {
            return Stays("its pod is ready again, although the operator cannot reach it");
        }

        if (UnrunnableMemberRules.IsReplacementApproved(context, member))
        {
            return null;
        }

        if (MemberHealth.GetNotRunningReason(member) is { } hindrance)
        {
            return Stays($"Kubernetes cannot run its pod ({hindrance})");
        }

        return MemberHealth.IsUnresponsiveBeyondGrace(member)
            ? null
            : new Progress($"{context.Name(member.Index)} to respond or for the grace period to expire");

        Decision<EtcdStep> Stays(string why) =>
            Write(
                context,
                RetentionRules.NoLonger(context.Record, member.Index) with
                {
                    Intent = null,
                },
                $"keeping {context.Name(member.Index)} because {why}"
            );
    }
}
