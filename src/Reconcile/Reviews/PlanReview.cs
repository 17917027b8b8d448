using GitOpsOperator.Preview;
using GitOpsOperator.Preview.Impact;
using GitOpsOperator.Specs.Text;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>
/// Compares the current plan for a change with the plan that reviewers saw. Reviewers approve a change based on the live state at the time
/// of the review. Their approval no longer applies if the same change would now stop halfway, lose data or tolerate fewer failures.
/// </summary>
public static class PlanReview
{
    /// <summary>The label of the plan figure that shows how many more member failures the cluster can tolerate.</summary>
    internal const string ToleranceFigureName = "tolerates";

    /// <summary>A reviewed plan must fit in an annotation.</summary>
    private const int MaxLostAlerts = 500;

    /// <param name="reviewedIn">Where the plan was shown, such as <c>pull request 7</c>.</param>
    public static ReviewedPlan Summarize(PlanForecast plan, string reviewedIn) =>
        new(
            reviewedIn,
            Completes: ReachesDesiredState(plan),
            ToleratedFailureCount: GetLowestTolerance(plan),
            LosesData: plan.Effects.Any(effect => effect.Kind == EffectKind.DataLoss),
            IrreversibleStepCount: plan.Steps.Count(step => !step.Reversible),
            plan.Summary.Remove,
            plan.Summary.Replace,
            plan.Summary.Restart
        )
        {
            HasOutage = plan.Effects.Any(effect => effect.Kind == EffectKind.Outage),
        };

    /// <summary>Returns the value of <see cref="ReviewedPlan.LostAlerts"/>. A doubt is no loss that a reviewer could accept.</summary>
    public static ValueList<string>? ListLostAlerts(AlertPreview preview, ClusterKey cluster)
    {
        var losses = preview.Losses.Where(loss => loss.Cluster == cluster && loss.Kind != AlertLossKind.Undecided);
        ValueList<string> titles = [.. losses.Select(loss => loss.Alert).Distinct().Order(StringComparer.Ordinal).Take(MaxLostAlerts)];
        return titles.Count > 0 ? titles : null;
    }

    /// <summary>
    /// Returns the reason why the current plan is worse than the reviewed plan, or null if the current plan is not worse. The text has no
    /// trailing period.
    /// </summary>
    public static string? DescribeRegressions(ReviewedPlan reviewedPlan, PlanForecast plan)
    {
        var currentPlan = Summarize(plan, reviewedPlan.ReviewedIn);
        string[] regressions =
        [
            .. ListOutcomeRegressions(reviewedPlan, currentPlan, plan),
            .. ListUnreviewedSteps(reviewedPlan, currentPlan),
        ];
        return regressions.Length == 0 ? null : string.Join("; ", regressions);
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

    /// <summary>
    /// Lists the kinds of step that the reviewed plan did not have. More steps of a reviewed kind are no riskier, because they run one at a
    /// time. Their number follows the number of members or nodes, which can grow after the review.
    /// </summary>
    private static IEnumerable<string> ListUnreviewedSteps(ReviewedPlan reviewedPlan, ReviewedPlan currentPlan)
    {
        // Reviews by earlier releases counted most replacements as removals.
        var uncountedReplacements = reviewedPlan.HasOutage is null ? reviewedPlan.RemovalCount : 0;
        (string Noun, int Reviewed, int Current)[] counts =
        [
            ("removal", reviewedPlan.RemovalCount, currentPlan.RemovalCount),
            ("replacement", reviewedPlan.ReplacementCount + uncountedReplacements, currentPlan.ReplacementCount),
            ("restart", reviewedPlan.RestartCount, currentPlan.RestartCount),
            ("irreversible step", reviewedPlan.IrreversibleStepCount, currentPlan.IrreversibleStepCount),
        ];
        return counts
            .Where(count => count is { Reviewed: 0, Current: > 0 })
            .Select(count => $"{Plural.Format(count.Current, count.Noun)} instead of 0");
    }

    private static bool ReachesDesiredState(PlanForecast plan) =>
        plan.Verdict is PlanVerdict.NothingToDo or PlanVerdict.Changes or PlanVerdict.ReportOnly;

    private static int? GetLowestTolerance(PlanForecast plan) =>
        plan
            .Steps.SelectMany(step => step.Figures)
            .Where(figure => figure.Name == ToleranceFigureName)
            .Min(figure => (int?)Math.Min(figure.Before, figure.After));
}
