using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Postpones a change if its current plan is riskier than the plan that reviewers saw in the pull request. In the meantime, the previous
/// manifest remains active and repairs continue. After the repairs, the current plan often matches the reviewed plan again.
/// </summary>
internal static class ReviewRules
{
    /// <summary>
    /// Returns a blocker if the newest manifest is postponed because its plan is riskier than the reviewed plan. Otherwise returns null.
    /// </summary>
    public static Blocked? WorseThanReviewed(EtcdPlanningContext context) =>
        Reviewed(context) is { } reviewed && context.WorseThanReviewed is { } worse ? new(PlanReview.Blocks(reviewed, worse)) : null;

    /// <summary>
    /// Describes how the current plan is riskier than the plan that reviewers saw. Returns null if the current plan is not riskier. The
    /// review is ignored when the current plan is computed.
    /// </summary>
    public static string? Compare(EtcdPlanningContext context)
    {
        if (Reviewed(context) is not { } reviewed)
        {
            return null;
        }

        var unheld = context.Live with { Record = context.Record with { Held = null } };
        return PlanReview.WorseThan(reviewed, () => EtcdForecast.Unfold(context.Desired with { Reviewed = null }, unheld, context.Hashes));
    }

    /// <summary>
    /// Returns the plan that reviewers saw for the pending change. Returns null if the change was not reviewed or the spec in Git equals
    /// the accepted spec.
    /// </summary>
    public static ReviewedPlan? Reviewed(EtcdPlanningContext context)
    {
        if (context.Live.Record is not { Accepted: { } accepted } record || accepted.Spec == context.Desired.Spec)
        {
            return null;
        }

        return record.Held is { } held && IsStillPostponed(held, context.Desired) ? held.Reviewed : context.Desired.Reviewed;
    }

    /// <summary>
    /// Returns whether Git still contains the postponed change. Returns false if a user has committed the same spec again without a review,
    /// because such a commit is a deliberate override.
    /// </summary>
    private static bool IsStillPostponed(HeldChange held, EtcdDesired desired) =>
        held.Spec == desired.Spec && (desired.Reviewed is not null || IsOfSameCommit(held, desired));

    private static bool IsOfSameCommit(HeldChange held, EtcdDesired desired) => held.Commit is null || held.Commit == desired.Source.Commit;

    /// <summary>
    /// Stores the postponed change in the cluster record before any other step runs, so that the change is still postponed after an
    /// operator restart.
    /// </summary>
    public static Decision<EtcdStep>? Postpone(EtcdPlanningContext context, string worse)
    {
        if (context.Record.Held is { } held && held.Spec == context.Desired.Spec && IsOfSameCommit(held, context.Desired))
        {
            return null;
        }

        var commit = context.Desired.Source.Commit;
        var why = $"postponing commit {PlanText.ShortCommit(commit)} because its current plan is riskier than the reviewed plan: {worse}";
        return Write(context, context.Record with { Held = new(context.Desired.Spec, Reviewed(context)!) { Commit = commit } }, why);
    }
}
