using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Recovers members that fail to start. This covers members that the operator has restarted and members whose pods Kubernetes cannot run.
/// The operator restarts them with the currently accepted manifest, which may contain a fix.
/// </summary>
internal static class FailedRestartRules
{
    /// <summary>
    /// Handles a restarted member that does not recover. This rule runs before the rules that need the etcd member list, because quorum may
    /// depend on the restarted member. The newest manifest has already been accepted at this point, so a user can fix the member with a
    /// commit.
    /// </summary>
    public static Decision<EtcdStep>? UpdateFailed(EtcdPlanningContext context)
    {
        if (context.Intent is not EtcdIntent.Update { Index: var index } || context.Member(index) is not { } member)
        {
            return null;
        }

        if (VolumeHealth.IsEndangered(member))
        {
            return ClearIntent(context, $"{context.Name(index)} is not restarted, because it would lose its data");
        }

        var state = MemberHealth.StateOf(member);
        if (state == MemberState.Responding)
        {
            return IsAtFormerAddress(context, member) && IsCutOff(context, member)
                ? new Act(RollingRestartRules.Update(context, member))
                : null;
        }

        // This member is missing from the etcd member list. The member may have shut down because a peer was started with
        // --force-new-cluster.
        if (context.Live.Membership is not null && member.Entry is null)
        {
            return null;
        }

        var version = context.Target(member).OnRestart.Spec.Version;
        if (state == MemberState.Starting)
        {
            return context.Live.Membership is null ? new Progress($"{context.Name(index)} to restart with etcd {version}") : null;
        }

        if (MemberHealth.IsWiped(member))
        {
            return null;
        }

        if (RollingRestartRules.IsToRestart(context, member))
        {
            return context.IsOutdated(member) && VersionChangeRules.VersionRefusal(context, version) is { } far
                ? new Blocked(far)
                : RestartUnresponsive(context, member);
        }

        // The cause may be specific to this member, such as a failed node, so try to restart another stopped member.
        if (
            (context.Live.Membership is null || MemberHealth.GetNotRunningReason(member) is not null)
            && RecreateStopped(context) is { } other
        )
        {
            return other;
        }

        if (VersionChangeRules.ChangeRefused(context) is { } refused)
        {
            return refused;
        }

        var isUnrunnable = context.UnrunnableVoters.Any(voter => voter.Index == index);
        return state switch
        {
            MemberState.Unreachable => context.Live.Membership is null ? null : RepairRules.OutOfReach(context, [member]),
            _ when isUnrunnable && UnrunnableMemberRules.IsReplacementApproved(context, member) => null,
            MemberState.Unscheduled or MemberState.NodeLost when isUnrunnable => UnrunnableMemberRules.FindBlocker(context),
            _ when member.Pod is { Terminating: true, StuckOn: null } => new Progress($"pod {context.Names.Pod(index)} to terminate"),
            _ => (context.Live.Membership is null ? LostQuorumRules.Approved(context) : null) ?? NotBack(context, member),
        };
    }

    /// <summary>
    /// Returns whether a responding member has lost contact with the cluster. The quorum safety checks can never pass in this state, but a
    /// restart is safe: either quorum is already lost, as in a two-member cluster, or the other voters form a quorum.
    /// </summary>
    private static bool IsCutOff(EtcdPlanningContext context, MemberLive member) =>
        context.Live.Membership is null || (!MemberHealth.IsHealthyVoter(member) && context.HasHealthyQuorum);

    /// <summary>
    /// Returns whether the member's peer URL has changed while its pod still listens at the previous URL. This happens if the operator was
    /// interrupted before it restarted the pod, or if Kubernetes created the pod just before the StatefulSet was updated.
    /// </summary>
    private static bool IsAtFormerAddress(EtcdPlanningContext context, MemberLive member)
    {
        var transport = context.Accepted.Transport;
        if (!transport.Addresses.TryGetValue(member.Index, out var isEncrypted))
        {
            return false;
        }

        var former = context.Accepted with
        {
            Transport = transport with { Addresses = transport.Addresses.SetItem(member.Index, !isEncrypted) },
        };
        return member.Pod is { Terminating: false, SpecHash: { } made }
            && MemberDefaults.Find(former, member.Index, made, context.Hashes) is not null;
    }

    private static Blocked NotBack(EtcdPlanningContext context, MemberLive member)
    {
        var isAwaited = MemberHealth.NodeNotReadyReason(member) is not null || member is { Pod: { Phase: PodPhase.Pending, Fault: null } };
        var remedy = isAwaited
            ? "Check the pod's events for the cause. The operator resumes automatically when the pod is running. If the manifest is the "
                + "cause, correct it in Git. The operator then restarts the member"
            : "Revert or correct the change in Git. The operator then restarts the member. If the operator rejects the revert, "
                + "delete the member's StatefulSet and PVC so that the operator replaces the member";
        return new(
            EtcdBlockers.UpdateFailed,
            $"{context.Name(member.Index)} failed to restart with etcd {context.Target(member).OnRestart.Spec.Version}: "
                + $"{Why(member)}. The rollout to the other members is paused"
                + AcceptanceRules.Waiting(context),
            // The member may be needed for quorum and may be permanently lost, so also offer the recovery options.
            remedy + (context.Live.Membership is null ? LostQuorumRules.Further(context) : Remedy.None)
        );
    }

    /// <summary>
    /// Continues the restart of an unresponsive member, using the currently accepted manifest. A member without a running process is always
    /// safe to restart. Restarting a running member requires the quorum safety checks, which need the etcd member list. If that list is
    /// unavailable, a running member is restarted only if its pod is not ready or the cluster has no other member.
    /// </summary>
    private static Decision<EtcdStep>? RestartUnresponsive(EtcdPlanningContext context, MemberLive member)
    {
        var isOnLostNode = member.Pod is { Terminating: false, Node: not null, NodeNotReadyReason: not null };
        var isFree =
            MemberHealth.IsStopped(member)
            || (context.Live.Membership is null && !isOnLostNode && (MemberHealth.IsDown(member) || context.Live.Members.Length == 1));
        if (isFree && DowngradeRules.Unready(context).Length == 0)
        {
            return new Act(RollingRestartRules.Update(context, member));
        }

        // The operator cannot transfer leadership away from a leader that it cannot reach.
        return context.Leader?.Index == member.Index ? RepairRules.OutOfReach(context, [member]) : null;
    }

    /// <summary>
    /// Recreates a stopped, outdated member from the accepted manifest, because the previous manifest may have prevented the member from
    /// running. The member keeps its volume and its sealed boot ConfigMap. No Raft vote or write can be lost, so the operator needs neither
    /// the quorum safety checks nor the etcd member list. The operator moves on to the next member once this member responds or has failed
    /// again. If the rollout of the manifest is postponed, the member gets only the settings that may cure it.
    /// </summary>
    public static Decision<EtcdStep>? RestartStopped(EtcdPlanningContext context) =>
        MayGiveUpIntent(context) ? RecreateStopped(context) : null;

    /// <summary>
    /// Returns whether the operator may cancel the member change in the cluster record in order to restart a stopped member. An addition or
    /// removal may be canceled if quorum is lost, because the change cannot proceed anyway. The operator plans the change again once the
    /// etcd member list is available. A restart may be canceled if the restarted member responds. A removal from a two-member cluster is
    /// never canceled, because the operator could not determine later which member had left.
    /// </summary>
    private static bool MayGiveUpIntent(EtcdPlanningContext context) =>
        context.Intent switch
        {
            null => true,
            _ when context.Live.Membership is not null => false,
            EtcdIntent.Add => true,
            EtcdIntent.Remove => context.Live.Members.Length > 2,
            EtcdIntent.Update { Index: var index } => context.Member(index) is { } restarted && !MemberHealth.IsUnresponsive(restarted),
            _ => false,
        };

    private static Decision<EtcdStep>? RecreateStopped(EtcdPlanningContext context)
    {
        if (context.StoppedVoters.FirstOrDefault(member => NeedsRecreation(context, member)) is not { } stopped)
        {
            return null;
        }

        // A snapshot cannot be taken and a downgrade cannot be prepared while a member is down, so a version change cannot begin either.
        var version = context.Target(stopped).LastVersion;
        var isSnapshotStale = context.Live.IsSnapshotOld && version != context.Accepted.Spec.Version;
        if (context.DefersRollout || (!context.Record.HasBegun && (isSnapshotStale || !AreVersionPrerequisitesMet(context))))
        {
            // This restart is not recorded. If it does not help, the member is handled like any other failed member.
            var curable = context.StoppedVoters.FirstOrDefault(member =>
                NeedsRecreation(context, member) && PendingCures.NeededBy(member) != Cures.None && context.Target(member).IsRepairable
            );
            return curable is null ? null : new Act(RollingRestartRules.Repair(context, curable));
        }

        var record = context.Intent is EtcdIntent.Remove remove ? RetentionRules.NoLonger(context.Record, remove.Index) : context.Record;
        var why = $"{context.Name(stopped.Index)} is not running and will be restarted with the current manifest";
        record = record with { Intent = new EtcdIntent.Update(stopped.Index, version), HasBegun = true };
        return AreVersionPrerequisitesMet(context) ? Write(context, record, why, RecordPurpose.PlannedDisruption) : null;
    }

    private static bool NeedsRecreation(EtcdPlanningContext context, MemberLive member) =>
        !MemberHealth.IsWiped(member)
        && !VolumeHealth.IsEndangered(member)
        && context.Accepted.Spec.Storage is EtcdStorage.Persistent storage
        && member.StatefulSet is { } set
        && (set.ClaimSize, set.StorageClass) == (storage.Size, storage.StorageClassName)
        && context.IsOutdated(member);

    /// <summary>Returns whether all prerequisites for restarting a member with the accepted version are met.</summary>
    private static bool AreVersionPrerequisitesMet(EtcdPlanningContext context) =>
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
            null => member.StatefulSet?.PodRefusal ?? "the StatefulSet controller has not created a pod",
            { Fault: { } fault } => fault,
            { WaitingReason: { } reason } => reason,
            { Phase: var phase } => $"it did not respond within the grace period, and its pod is {phase.ToString().ToLowerInvariant()}",
        };
        return $"{why}{MemberDiagnostics.FormatLastLogMessage([member])}";
    }
}
