using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>
/// The decision to hold a change because its current plan is riskier than the reviewed plan. A domain stores <paramref name="Reviewed"/> in
/// Kubernetes before it reports the <see cref="Blocker"/>, so that the hold survives an operator restart.
/// </summary>
/// <param name="Regressions">How the current plan is riskier. The text has no trailing period.</param>
public sealed record ReviewHold(ReviewedPlan Reviewed, string Regressions)
{
    public Blocker Blocker =>
        new(
            ReconcileBlockers.WorseThanReviewed,
            $"the change is on hold, because the current plan is riskier than the plan reviewed in {Reviewed.ReviewedIn}: {Regressions}",
            "The operator resumes automatically when these additional risks no longer apply. To proceed sooner, "
                + "commit another change to the manifest. The earlier review does not apply to the new commit"
        );

    /// <summary>Returns null if the change was not reviewed or its current plan is no riskier.</summary>
    public static ReviewHold? Decide(ReviewedPlan? reviewedPlan, Func<PlanForecast> computePlan)
    {
        if (reviewedPlan is null)
        {
            return null;
        }

        var regressions = PlanReview.DescribeRegressions(reviewedPlan, computePlan);
        return regressions is null ? null : new(reviewedPlan, regressions);
    }
}
