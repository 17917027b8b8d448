using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Writing;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Checks that a member can start, with its data, just before the operator replaces or adds its pod.</summary>
internal static class PodStartChecks
{
    public static Decision<ValkeyStep> Restart(PlanningContext context, MemberLive member) =>
        (TemplateGuard.FindFailure(context) is { } failure ? context.WaitFor(failure) : null)
        ?? ProtectOnlyCopy(context, member)
        ?? FindRejection(context)
        ?? (member.IsDown ? null : WaitForDryRun(context))
        ?? (context.Live.MayBePrimary(member) ? DataChecks.Check(context, context.Accepted) : null)
        ?? (member == context.Live.Primary ? ProtectService(context) : null)
        ?? DataChecks.FitFilesIntoMemory(context, member)
        ?? new Act(new RestartMember(member.Index));

    /// <summary>A policy or a Secret can change while a step waits. The check of a refused manifest must not stop repairs.</summary>
    public static Decision<ValkeyStep>? FindRejection(PlanningContext context) =>
        context.Live switch
        {
            { PasswordError: { } error } => new Blocked(ValkeyBlockers.CreatePasswordBlocker(error)),
            { PodCheck.Rejection: { } rejection } when context.Accepted == context.Desired.Spec => new Blocked(rejection),
            _ => null,
        };

    public static Decision<ValkeyStep>? WaitForDryRun(PlanningContext context) =>
        context.Live.PodCheck is { Warning: { } doubt, Doubt: PodDoubt.NoResponse } ? new Progress($"a result, because {doubt}") : null;

    private static Decision<ValkeyStep>? ProtectOnlyCopy(PlanningContext context, MemberLive member)
    {
        if (context.Live.MayLoseDataInRestart(member))
        {
            var loss = $"restarting {context.GetName(member)} may delete the only copy of its data";
            return context.RequireApproval(new("restart", $"{member.Pod!.Uid} {context.Record.AppliedCount}", loss));
        }

        // The first rewrite after appendonly was enabled creates the only current file, and delays the shutdown.
        return context.Live.MayHaveOnlyCopy(member) && member.Server is { IsRewriting: true }
            ? DataChecks.WaitForRewrite(context, member)
            : null;
    }

    /// <summary>If a serving primary restarts and its new pod is not created, no other member takes over.</summary>
    private static Decision<ValkeyStep>? ProtectService(PlanningContext context)
    {
        if (context.IsNew || context.Live.Primary is not { IsDown: false, Pod: { } pod })
        {
            return null;
        }

        var template = context.Record.ComputeTemplateHash();
        return context.Live.PodCheck switch
        {
            _ when context.Accepted != context.Desired.Spec => AcceptanceRules.Decide(context),
            { Doubt: PodDoubt.NoPermission } when context.Live.IsEstimate => null,
            { Warning: { } doubt } => context.RequireApproval(
                new("restart unchecked", $"{pod.Uid} {template}", $"the primary may not return from its restart, because {doubt}")
            ),
            _ => null,
        };
    }
}
