using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>
/// Compares the current plan for a change with the plan that reviewers saw. Reviewers approve a change based on the live state at the time
/// of the review. Their approval no longer applies if the same change would now stop halfway, lose data or tolerate fewer failures.
/// </summary>
public static class PlanReview
{
    /// <summary>The label of the plan figure that shows how many more member failures the cluster can tolerate.</summary>
    internal const string Tolerates = "tolerates";

    /// <param name="reviewedIn">Where the plan was shown, such as <c>pull request 7</c>.</param>
    public static ReviewedPlan Summarize(PlanForecast plan, string reviewedIn) =>
        new(
            reviewedIn,
            ReachesDesiredState(plan),
            GetLowestTolerance(plan),
            plan.Steps.Any(step => step.Risk == RiskClass.Data),
            plan.Steps.Count(step => !step.Reversible),
            plan.Summary.Remove,
            plan.Summary.Replace,
            plan.Summary.Restart
        )
        {
            HasOutage = plan.Steps.Any(step => step.Risk == RiskClass.Outage),
        };

    /// <summary>
    /// Computes the current plan and compares it with the reviewed plan. A plan that cannot be computed counts as worse. The change is
    /// therefore held, and the planner can still decide on repairs.
    /// </summary>
    public static string? FindRegression(ReviewedPlan reviewed, Func<PlanForecast> computePlan)
    {
        try
        {
            return FindRegression(reviewed, computePlan());
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            // This text reaches the status branch and pull requests, so it omits the exception's message, which may be sensitive.
            return $"the current plan is unknown because of an internal error ({error.GetType().Name})";
        }
    }

    /// <summary>
    /// Returns the reason why the current plan is worse than the reviewed plan, or null if the current plan is not worse. The text has no
    /// trailing period.
    /// </summary>
    public static string? FindRegression(ReviewedPlan reviewed, PlanForecast plan)
    {
        var current = Summarize(plan, reviewed.ReviewedIn);
        if (plan.FollowsNodes)
        {
            // If a node was added after the review, the plan restarts one more pod in the same way as the other pods. That extra restart
            // does not need a new review.
            current = current with
            {
                Restart = Math.Min(current.Restart, reviewed.Restart),
                Irreversible = reviewed.Irreversible == 0 ? current.Irreversible : Math.Min(current.Irreversible, reviewed.Irreversible),
            };
        }

        // Reviews by earlier releases counted most replacements as removals.
        var uncountedReplacements = reviewed.HasOutage is null ? Math.Max(0, reviewed.Remove - current.Remove) : 0;
        (bool IsWorse, string Text)[] differences =
        [
            (
                reviewed.Completes && !current.Completes,
                $"the change would stop before completion: {plan.Stop?.Reason ?? "no further step is possible"}"
            ),
            (plan.Verdict == PlanVerdict.Unknown, "the current plan is unknown"),
            (!reviewed.LosesData && current.LosesData, "data would be permanently deleted"),
            (reviewed.HasOutage == false && current.HasOutage == true, "clients would have an outage"),
            (
                current.Tolerates < reviewed.Tolerates,
                $"the cluster would tolerate {Plural.Format(current.Tolerates ?? 0, "member failure")} instead of {reviewed.Tolerates}"
            ),
            (current.Remove > reviewed.Remove, $"{Plural.Format(current.Remove, "removal")} instead of {reviewed.Remove}"),
            (
                current.Replace > reviewed.Replace + uncountedReplacements,
                $"{Plural.Format(current.Replace, "replacement")} instead of {reviewed.Replace}"
            ),
            (current.Restart > reviewed.Restart, $"{Plural.Format(current.Restart, "restart")} instead of {reviewed.Restart}"),
            (
                current.Irreversible > reviewed.Irreversible,
                $"{Plural.Format(current.Irreversible, "irreversible step")} instead of {reviewed.Irreversible}"
            ),
        ];
        var regressions = differences.Where(difference => difference.IsWorse).Select(difference => difference.Text).ToArray();
        return regressions.Length == 0 ? null : string.Join("; ", regressions);
    }

    private static bool ReachesDesiredState(PlanForecast plan) =>
        plan.Verdict is PlanVerdict.NothingToDo or PlanVerdict.Changes or PlanVerdict.ReportOnly;

    private static int? GetLowestTolerance(PlanForecast plan) =>
        plan
            .Steps.SelectMany(step => step.Figures)
            .Where(figure => figure.Name == Tolerates)
            .Min(figure => (int?)Math.Min(figure.Before, figure.After));
}
