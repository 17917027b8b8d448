using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Members that do not come back: one whose restart was announced, and those that Kubernetes does not run with the document that they were
/// made from. What is accepted by now may be the cure.
/// </summary>
internal static class FailedRestartRules
{
    /// <summary>
    /// Asked before the member list is needed: a restarted member may be the missing quorum, and then only this can bring it back. What git
    /// says by now is in force already, so that a newer document is the remediation.
    /// </summary>
    public static Decision<EtcdStep>? UpdateFailed(EtcdPlanningContext context)
    {
        if (context.Intent is not EtcdIntent.Update { Index: var index } || context.Member(index) is not { } member)
        {
            return null;
        }

        if (!MemberHealth.IsSilent(member))
        {
            return IsAtFormerAddress(context, member) ? new Act(RollingRestartRules.Update(context, member)) : null;
        }

        // Whoever answers lists it no more: it may have been told to end by a member that was forced to be alone.
        if (context.Live.Membership is not null && member.Entry is null)
        {
            return null;
        }

        var version = context.Accepted.Spec.Version;
        if (!MemberHealth.IsSilentForLong(member))
        {
            return context.Live.Membership is null ? new Progress($"{context.Name(index)} to come back with {version}") : null;
        }

        if (MemberHealth.IsWiped(member))
        {
            return null;
        }

        if (RollingRestartRules.IsToRestart(context, member))
        {
            return context.IsOutdated(member) && VersionChangeRules.VersionRefusal(context, version) is { } far
                ? new Blocked(far)
                : RestartSilent(context, member);
        }

        // What one that Kubernetes does not run lacks may be its own, such as its node.
        if ((context.Live.Membership is null || MemberHealth.Hindrance(member) is not null) && StartAnew(context) is { } other)
        {
            return other;
        }

        if (VersionChangeRules.ChangeRefused(context) is { } refused)
        {
            return refused;
        }

        if (MemberHealth.IsOutOfReach(member))
        {
            return context.Live.Membership is null ? null : RepairRules.OutOfReach(context, [member]);
        }

        if (IsHindered(context, index) && HinderedMember.IsReplacementApproved(context, member))
        {
            return null;
        }

        if (IsHindered(context, index) && MemberHealth.NodeNotReadyReason(member) is not null)
        {
            return HinderedMember.Hindered(context, context.Hindered);
        }

        if (member.Pod is { Terminating: true, StuckOn: null })
        {
            return new Progress($"pod {context.Names.Pod(index)} to end");
        }

        return context.Live.Membership is null && LostQuorumRules.Approved(context) is { } on ? on : NotBack(context, member);
    }

    /// <summary>
    /// The others look for the member at its new address, and it was not restarted yet, since the operator was stopped in between. Of two
    /// members none reaches the other then, and nobody can be asked for the list.
    /// </summary>
    private static bool IsAtFormerAddress(EtcdPlanningContext context, MemberLive member)
    {
        var transport = context.Accepted.Transport;
        if (context.Live.Membership is not null || !transport.Addresses.TryGetValue(member.Index, out var isEncrypted))
        {
            return false;
        }

        var former = context.Accepted with
        {
            Transport = transport with { Addresses = transport.Addresses.SetItem(member.Index, !isEncrypted) },
        };
        return member.Pod is { Terminating: false, SpecHash: { } made } && made == context.Hashes.StatefulSet(former, member.Index);
    }

    private static Blocked NotBack(EtcdPlanningContext context, MemberLive member)
    {
        var isAwaited = MemberHealth.NodeNotReadyReason(member) is not null || member is { Pod: { Phase: PodPhase.Pending, Fault: null } };
        var remedy = isAwaited
            ? "It resumes automatically once the pod runs; its events say what it waits for. Where the document is the reason, correct it "
                + "in git, and the member is restarted with that"
            : "Put the former version or fields back in git, and the member is restarted with them, as with any correction; where that is "
                + "refused, delete its StatefulSet and its claim, and a new member takes its place";
        return new(
            EtcdBlockers.UpdateFailed,
            $"{context.Name(member.Index)} does not come back with {context.Accepted.Spec.Version}: "
                + $"{Why(member)}; no other member is touched"
                + AcceptanceRules.Waiting(context),
            // It may be the missing majority, and gone for good.
            remedy + (context.Live.Membership is null ? LostQuorumRules.Further(context) : Remedy.None)
        );
    }

    /// <summary>
    /// The announced restart of a silent member goes on with what is accepted now. One that runs nowhere costs nothing to restart. For one
    /// that runs the gate is asked, which needs the member list; without one, only a member that nobody finds well is restarted, and the
    /// single one, which has no other to lose.
    /// </summary>
    private static Decision<EtcdStep>? RestartSilent(EtcdPlanningContext context, MemberLive member)
    {
        var isLost = member.Pod is { Terminating: false, Node: not null, NodeNotReadyReason: not null };
        var isFree =
            MemberHealth.RunsNowhere(member)
            || (context.Live.Membership is null && !isLost && (!MemberHealth.IsOutOfReach(member) || context.Live.Members.Length == 1));
        if (isFree && DowngradeRules.Unready(context).Length == 0)
        {
            return new Act(RollingRestartRules.Update(context, member));
        }

        // Nobody can ask it to hand over.
        return context.Leader?.Index == member.Index ? RepairRules.OutOfReach(context, [member]) : null;
    }

    /// <summary>
    /// A member that runs nowhere and was made from an older document is made anew from what is accepted now: the older one may be what
    /// keeps it from running. It has its volume and its seal still, and no vote or write is lost by it, so that neither the gate nor the
    /// member list is needed. One at a time: the next once this one answers, or Kubernetes still does not run it.
    /// </summary>
    public static Decision<EtcdStep>? RestartStopped(EtcdPlanningContext context) => MayGiveUpIntent(context) ? StartAnew(context) : null;

    /// <summary>
    /// Returns whether another restart may be announced in the place of what is. Without a quorum no member is added or removed, and a
    /// restarted one that answers has had its turn; that a member joins or leaves is seen again once there is a list. Of the last two
    /// members nobody could say then which has left.
    /// </summary>
    private static bool MayGiveUpIntent(EtcdPlanningContext context) =>
        context.Intent switch
        {
            null => true,
            _ when context.Live.Membership is not null => false,
            EtcdIntent.Add => true,
            EtcdIntent.Remove => context.Live.Members.Length > 2,
            EtcdIntent.Update { Index: var index } => context.Member(index) is { } restarted && !MemberHealth.IsSilent(restarted),
            _ => false,
        };

    private static Decision<EtcdStep>? StartAnew(EtcdPlanningContext context) =>
        context.Stopped.FirstOrDefault(member => IsToStartAnew(context, member)) is { } stopped && IsVersionProven(context)
            ? Write(
                context,
                (
                    context.Intent is EtcdIntent.Remove { Index: var leaving }
                        ? RetentionRules.NoLonger(context.Record, leaving)
                        : context.Record
                ) with
                {
                    Intent = new EtcdIntent.Update(stopped.Index, VersionChangeRules.LastVersionOf(context, stopped)),
                },
                $"{context.Name(stopped.Index)} does not run, and is restarted with what git says by now"
            )
            : null;

    private static bool IsToStartAnew(EtcdPlanningContext context, MemberLive member) =>
        !MemberHealth.IsWiped(member)
        && context.Accepted.Spec.Storage is EtcdStorage.Persistent storage
        && member.StatefulSet is { } set
        && (set.ClaimSize, set.StorageClass) == (storage.Size, storage.StorageClassName)
        && context.IsOutdated(member);

    /// <summary>Nothing is left to be done before a member is restarted with the version that is accepted.</summary>
    private static bool IsVersionProven(EtcdPlanningContext context) =>
        !context.Record.SnapshotDue
        && VersionChangeRules.VersionRefusal(context, context.Accepted.Spec.Version) is null
        && (
            context.Record.DowngradedFrom is null
            || context.Live.Members.Any(member =>
                MemberHealth.VersionOf(member) is { } runs && !runs.IsOfNewerMinorThan(context.Accepted.Spec.Version)
            )
        );

    private static string Why(MemberLive member)
    {
        var why = member.Pod switch
        {
            _ when MemberHealth.NodeNotReadyReason(member) is { } reason => reason,
            null => member.StatefulSet?.PodRefusal ?? "its StatefulSet's controller makes no pod",
            { Fault: { } fault } => fault,
            { WaitingReason: { } reason } => reason,
            { Phase: var phase } => $"it has not answered beyond the grace period, and its pod is {phase.ToString().ToLowerInvariant()}",
        };
        return $"{why}{MemberCircumstances.LastWords([member])}";
    }

    private static bool IsHindered(EtcdPlanningContext context, int index) => context.Hindered.Any(member => member.Index == index);
}
