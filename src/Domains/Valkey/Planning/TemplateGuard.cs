using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>
/// Keeps a pod template that has worked on no member from reaching a second one. Only a user can tell a bad template from a member that
/// is down for its own reason, so an approval lifts the guard.
/// </summary>
internal static class TemplateGuard
{
    /// <summary>Returns the member on which the template has not worked yet, or null if other members may get the template.</summary>
    public static MemberLive? FindFailure(PlanningContext context)
    {
        var live = context.Live;
        var updated = live.Slots.Where(member => HasCurrentTemplate(context, member)).ToList();
        return
            !context.TrustsTemplate
            && !updated.Exists(member => live.IsHealthy(member) || WaitsOnlyForOthers(live, member))
            && (updated.Find(member => !context.NeedsRestart(member)) ?? FindWaitingPrimary(context)) is { } failure
            && FindMissingApproval(context) is not null
            ? failure
            : null;
    }

    /// <summary>Adds the approval to a blocked decision if it would let the change continue.</summary>
    public static Decision<ValkeyStep>? OfferApproval(PlanningContext context, Decision<ValkeyStep>? decision)
    {
        if (decision?.Blocker is not { } blocker || FindFailure(context) is not { } failure)
        {
            return decision;
        }

        var isStarting = !failure.HasLastingFailure && (context.Live.HasPrimary || failure.Server is not { IsLoading: false });
        if (isStarting || !WouldApprovalHelp(context, blocker))
        {
            return decision;
        }

        var digest = FindMissingApproval(context);
        var remediation =
            $"{blocker.Remediation}. The new pod settings have not worked on any member yet. "
            + $"To apply them anyway, {ApprovalAdvice.Describe(digest!, context.Desired.Document)}";
        return new Blocked(new(ReconcileBlockers.NeedsApproval, blocker.Reason, remediation) { Approval = blocker.Approval ?? digest });
    }

    /// <summary>A primary that waits for a node or a volume, as after a drain, must not be the first to try an earlier change.</summary>
    private static MemberLive? FindWaitingPrimary(PlanningContext context) =>
        context is { IsNew: false, Record.IsRepair: false, Live.Primary: { Pod: null or { HasNeverStarted: true } } primary }
        && !HasCurrentTemplate(context, primary)
            ? primary
            : null;

    /// <summary>The planner repeats a failed expansion only if it can do nothing else.</summary>
    private static bool WouldApprovalHelp(PlanningContext context, Blocker blocker) =>
        ValkeyPlanner.Rules.Decide(context with { TrustsTemplate = true }).Decision is var next and not Act(GrowClaim)
        && next.Blocker?.Reason != blocker.Reason;

    private static string? FindMissingApproval(PlanningContext context)
    {
        var template = context.Record.ComputeTemplateHash();
        return context.RequireApproval(new("spread template", $"{template} {context.Record.AppliedCount}", Loss: ""))?.Blocker?.Approval;
    }

    /// <summary>A replica cannot become ready without a primary, and a fenced primary cannot without a replica.</summary>
    private static bool WaitsOnlyForOthers(ValkeyLive live, MemberLive member) =>
        member is { Server.IsLoading: false, Pod: { IsTerminating: false, HasUnreadySidecar: false } }
        && (member == live.Primary ? !member.HasLastingFailure : live is { HasPrimary: false, Primary.Pod: not { IsReady: true } });

    private static bool HasCurrentTemplate(PlanningContext context, MemberLive member)
    {
        var id = ObjectId.ForMember(member.Index);
        return context.Live.Objects.ContainsKey(id)
            && !context.Live.Terminating.Contains(id)
            && context.Live.FindTemplate(member) == context.Record.ComputeTemplateHash();
    }
}
