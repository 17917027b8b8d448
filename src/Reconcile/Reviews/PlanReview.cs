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
    internal const string ToleranceFigureName = "tolerates";

    /// <param name="reviewedIn">Where the plan was shown, such as <c>pull request 7</c>.</param>
    public static ReviewedPlan Summarize(PlanForecast plan, string reviewedIn) =>
        new(
            reviewedIn,
            Completes: ReachesDesiredState(plan),
            ToleratedFailureCount: GetLowestTolerance(plan),
            LosesData: plan.Steps.Any(step => step.Risk == RiskClass.Data),
            IrreversibleStepCount: plan.Steps.Count(step => !step.Reversible),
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
    public static string? DescribeRegressions(ReviewedPlan reviewedPlan, Func<PlanForecast> computePlan)
    {
        try
        {
            return DescribeRegressions(reviewedPlan, computePlan());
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
    public static string? DescribeRegressions(ReviewedPlan reviewedPlan, PlanForecast plan)
    {
        var uncappedPlan = Summarize(plan, reviewedPlan.ReviewedIn);
        var currentPlan = plan.FollowsNodes ? CapPerNodeCountsAtReviewedPlan(uncappedPlan, reviewedPlan) : uncappedPlan;

        string[] regressions =
        [
            .. ListOutcomeRegressions(reviewedPlan, currentPlan, plan),
            .. ListCountRegressions(reviewedPlan, currentPlan),
        ];
        return regressions.Length == 0 ? null : string.Join("; ", regressions);
    }

    /// <summary>
    /// If a node was added after the review, the plan restarts one more pod in the same way as the other pods. That extra restart does not
    /// need a new review.
    /// </summary>
    private static ReviewedPlan CapPerNodeCountsAtReviewedPlan(ReviewedPlan currentPlan, ReviewedPlan reviewedPlan)
    {
        var hadIrreversibleSteps = reviewedPlan.IrreversibleStepCount != 0;
        var irreversibleCount = hadIrreversibleSteps
            ? Math.Min(currentPlan.IrreversibleStepCount, reviewedPlan.IrreversibleStepCount)
            : currentPlan.IrreversibleStepCount;
        return currentPlan with
        {
            RestartCount = Math.Min(currentPlan.RestartCount, reviewedPlan.RestartCount),
            IrreversibleStepCount = irreversibleCount,
        };
    }

    private static IEnumerable<string> ListOutcomeRegressions(
        ReviewedPlan reviewedPlan,
        ReviewedPlan currentPlan,
        PlanForecast currentForecast
    )
    {
        if (reviewedPlan.Completes && !currentPlan.Completes)
        {
            var stopReason = currentForecast.Stop?.Reason ?? "no further step is possible";
            yield return $"the change would stop before completion: {stopReason}";
        }

        if (currentForecast.Verdict == PlanVerdict.Unknown)
        {
            yield return "the current plan is unknown";
        }

        if (!reviewedPlan.LosesData && currentPlan.LosesData)
        {
            yield return "data would be permanently deleted";
        }

        if (reviewedPlan is { HasOutage: false } && currentPlan is { HasOutage: true })
        {
            yield return "clients would have an outage";
        }

        if (currentPlan.ToleratedFailureCount < reviewedPlan.ToleratedFailureCount)
        {
            var toleratedFailures = Plural.Format(currentPlan.ToleratedFailureCount.Value, "member failure");
            yield return $"the cluster would tolerate {toleratedFailures} instead of {reviewedPlan.ToleratedFailureCount}";
        }
    }

    private static IEnumerable<string> ListCountRegressions(ReviewedPlan reviewedPlan, ReviewedPlan currentPlan)
    {
        if (currentPlan.RemovalCount > reviewedPlan.RemovalCount)
        {
            yield return $"{Plural.Format(currentPlan.RemovalCount, "removal")} instead of {reviewedPlan.RemovalCount}";
        }

        // Reviews by earlier releases counted most replacements as removals.
        var isFromEarlierRelease = reviewedPlan.HasOutage is null;
        var uncountedReplacements = isFromEarlierRelease ? Math.Max(0, reviewedPlan.RemovalCount - currentPlan.RemovalCount) : 0;
        if (currentPlan.ReplacementCount > reviewedPlan.ReplacementCount + uncountedReplacements)
        {
            yield return $"{Plural.Format(currentPlan.ReplacementCount, "replacement")} instead of {reviewedPlan.ReplacementCount}";
        }

        if (currentPlan.RestartCount > reviewedPlan.RestartCount)
        {
            yield return $"{Plural.Format(currentPlan.RestartCount, "restart")} instead of {reviewedPlan.RestartCount}";
        }

        if (currentPlan.IrreversibleStepCount > reviewedPlan.IrreversibleStepCount)
        {
            yield return $"{Plural.Format(currentPlan.IrreversibleStepCount, "irreversible step")} "
                + $"instead of {reviewedPlan.IrreversibleStepCount}";
        }
    }

    private static bool ReachesDesiredState(PlanForecast plan) =>
        plan.Verdict is PlanVerdict.NothingToDo or PlanVerdict.Changes or PlanVerdict.ReportOnly;

    private static int? GetLowestTolerance(PlanForecast plan) =>
        plan
            .Steps.SelectMany(step => step.Figures)
            .Where(figure => figure.Name == ToleranceFigureName)
            .Min(figure => (int?)Math.Min(figure.Before, figure.After));
}
