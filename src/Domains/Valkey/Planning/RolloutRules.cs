using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Members;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Applies a planned change to one member at a time. The primary hands over its role before it restarts or leaves.</summary>
internal static class RolloutRules
{
    public static Decision<ValkeyStep>? Decide(PlanningContext context) =>
        context.IsNew
            ? null
            : ApplySettings(context)
                ?? ObjectRules.DeleteRemoved(context)
                ?? Shrink(context)
                ?? Grow(context)
                ?? RestartReplica(context)
                ?? MovePrimary(context)
                ?? context.WaitUntilHealthy(context.Live.Members)
                ?? ObjectRules.WaitForVolumes(context);

    /// <summary>A change may be the fix for a pod that cannot start, so this rule does not wait for a healthy cluster.</summary>
    public static Decision<ValkeyStep>? ReplaceFailedPod(PlanningContext context)
    {
        // A template that already fails on one member must not reach a second one.
        var members = context.Live.Members;
        var isTemplateSuspect = members.Any(member => member.Server is null && !context.NeedsRestart(member));
        var failed = members.FirstOrDefault(member =>
            context.NeedsRestart(member) && (context.IsNew || (member is { Pod.IsRunning: false, IsOverdue: true } && !isTemplateSuspect))
        );
        return failed is null ? null : Restart(context, failed);
    }

    /// <summary>A pod that will be restarted keeps its settings, because a new maxmemory may exceed its old memory limit.</summary>
    private static Decision<ValkeyStep>? ApplySettings(PlanningContext context)
    {
        var keepsDrift = context.Desired.Mode == DriftMode.Report && context.Record.IsApplied;
        var member = context.Live.Members.FirstOrDefault(member =>
            member.Server is { IsLoading: false, Settings: { } settings }
            && settings != context.Accepted.Settings
            && context.Accepted.Settings.ListChangesFrom(settings).Any()
            && !context.IsOutdated(member)
        );
        return member is null || keepsDrift ? null : new Act(new ApplySettings(member.Index));
    }

    private static Decision<ValkeyStep>? Shrink(PlanningContext context)
    {
        var last = context.Live.Members.Last();
        return IsLeaving(context, last) && last != context.Live.Primary && ListStaying(context).All(context.Live.IsHealthy)
            ? new Act(new RemoveReplica(last.Index))
            : null;
    }

    private static Decision<ValkeyStep>? Grow(PlanningContext context) =>
        context.Record.Size < context.Accepted.Size && context.Live.Members.All(context.Live.IsHealthy)
            ? new Act(new AddReplica(context.Record.Size))
            : null;

    private static Decision<ValkeyStep>? RestartReplica(PlanningContext context)
    {
        var live = context.Live;
        var replica = live.Replicas.Where(member => !IsLeaving(context, member) && context.NeedsRestart(member)).MinBy(live.IsHealthy);
        if (replica is null)
        {
            return null;
        }

        // An unhealthy replica goes first, unless the primary needs it for writes and the others are still synchronizing.
        var isLastLink = live.IsSynchronized(replica) && context.Record.IsFenced && live.Replicas.Count(live.IsSynchronized) == 1;
        return WaitUntilStable(context, live.IsHealthy(replica) || isLastLink ? ListStaying(context).Append(live.Primary) : [])
            ?? Restart(context, replica);
    }

    private static Decision<ValkeyStep>? MovePrimary(PlanningContext context)
    {
        var primary = context.Live.Primary;
        if (!IsLeaving(context, primary) && !context.NeedsRestart(primary))
        {
            return null;
        }

        // The primary need not be ready, because the change may be the fix for a failing sidecar.
        var target = ListStaying(context).FirstOrDefault(member => member != primary);
        return WaitUntilStable(context, ListStaying(context).Except([primary]))
            ?? (target is null ? Restart(context, primary) : new Act(new SwitchOver(target.Index)));
    }

    private static Decision<ValkeyStep> Restart(PlanningContext context, MemberLive member)
    {
        var keepsVolume = context.Accepted.Storage is MemberStorage.Persistent && member.Claim is not { IsTerminating: true };
        var hasOtherCopy = context.Live.HasPrimary && member != context.Live.Primary;
        var effect = new DataEffect(
            "restart",
            member.Pod!.Uid,
            $"restarting {context.GetName(member)} deletes its data, which may be the only copy"
        );
        return (keepsVolume || hasOtherCopy || context.IsNew ? null : context.RequireApproval(effect))
            ?? new Act(new RestartMember(member.Index));
    }

    private static Decision<ValkeyStep>? WaitUntilStable(PlanningContext context, IEnumerable<MemberLive> members) =>
        context.WaitUntilHealthy(members) ?? (context.Live.IsSettled ? null : new Progress("the cluster to stabilize"));

    private static bool IsLeaving(PlanningContext context, MemberLive member) => member.Index >= context.Accepted.Size;

    private static IEnumerable<MemberLive> ListStaying(PlanningContext context) => context.Live.Members.Take(context.Accepted.Size);
}
