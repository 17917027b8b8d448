using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Makes the roles and the client Service agree with the record.</summary>
internal static class RoleRules
{
    /// <summary>If the recorded primary is unreachable or has lost its role in a restart, the failover rules decide instead.</summary>
    public static Decision<ValkeyStep>? ResumeOperation(PlanningContext context)
    {
        var runId = context.Record.Operation switch
        {
            Operation.Switchover switchover => switchover.RunId,
            Operation.Promotion promotion => promotion.RunId,
            _ => null,
        };
        var primary = context.Live.Primary;
        return primary.Server switch
        {
            _ when Disputes.FindManualPrimary(context.Live) is not null => null,
            { IsHandingOver: true } => new Act(new AbortSwitchover(primary.Index)),
            _ when runId is null || context.Record.IsDisputed => null,
            { IsLoading: false } server when server.IsPrimary || server.RunId == runId => new Act(
                new Promote(primary.Index, IsFailover: context.Record.Operation is Operation.Promotion { IsFailover: true })
            ),
            _ => null,
        };
    }

    public static Decision<ValkeyStep>? RepairRoles(PlanningContext context)
    {
        var live = context.Live;
        if (!FailoverRules.HasUndisputedPrimary(context))
        {
            return null;
        }

        if (live.Routed != live.Primary.Index)
        {
            return new Act(new Promote(live.Primary.Index));
        }

        if (
            live.Replicas.FirstOrDefault(member => member.Server is { IsLoading: false } server && server.Follows != live.Primary.Index) is
            { } stray
        )
        {
            return new Act(new AttachReplica(stray.Index));
        }

        var needsFence = NeedsFence(context);
        if (
            needsFence != context.Record.IsFenced
            || live.Members.Any(member =>
                member.Server is { IsLoading: false } server && (server.IsFenced != needsFence || server.RequiresSeveralReplicas)
            )
        )
        {
            return new Act(new SetFence(needsFence));
        }

        // The fence and the stored data depend on these settings, so no mode and no blocker may keep them changed.
        if (
            live.Members.FirstOrDefault(member =>
                member.Server is { IsLoading: false, Settings: { } settings } && settings.HasChangedFixed()
            ) is
            { } edited
        )
        {
            return new Act(new ApplySettings(edited.Index, IsOnlyFixed: true));
        }

        // Clients can reconnect to the previous primary before their node has seen the change of the Service.
        return live.Replicas.Any(member => member.Server is { HasStrandedClients: true }) ? new Act(new DisconnectClients()) : null;
    }

    /// <summary>The Service excludes a pod that is not ready, for example because of its sidecar or its kubelet.</summary>
    public static Decision<ValkeyStep>? RelievePrimary(PlanningContext context) =>
        context.Live is { HasPrimary: true, IsSettled: true } live
        && live.Primary is { IsOutOfService: true, IsUnfitForPromotion: false }
        && live.Routed == live.Primary.Index
        && FailoverRules.HasUndisputedPrimary(context)
        && Successors
            .Rank(live, live.Replicas)
            .FirstOrDefault(member =>
                live.IsHealthy(member)
                && member is { IsUnfitForPromotion: false, Server.HasSkippedCommands: false }
                && !live.WouldLackMemory(member.Server!.Settings!)
            )
            is { } target
            ? new Act(new SwitchOver(target.Index))
            : null;

    /// <summary>A shrinking cluster keeps its fence until a member has left, unless the fence is already rejecting writes.</summary>
    private static bool NeedsFence(PlanningContext context) =>
        context.Record switch
        {
            { Size: < 3 } => false,
            { IsFenced: true } => context.Accepted.Size >= 3 || !context.Live.IsPrimaryAlone,
            _ => context.Live.Members.All(context.Live.IsHealthy),
        };
}
