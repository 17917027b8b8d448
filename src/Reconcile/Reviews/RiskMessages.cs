using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Reviews;

internal static class RiskMessages
{
    private const int MaxNamed = 3;

    /// <summary>Renders the risk cell of the review table. Names are the only user-supplied text in the result.</summary>
    public static string Describe(ClusterReview review)
    {
        // The operator runs the steps of a plan even if the plan ends early, so their risks apply under every verdict.
        var stepRisks = ListStepRisks(review.Plan);
        var risks = GetLabel(review.Verdict) is { } label ? [label, .. stepRisks] : stepRisks;
        return risks.Length == 0 ? "none" : string.Join("; ", risks);
    }

    /// <summary>Returns null if the risks of the steps explain the verdict.</summary>
    private static string? GetLabel(ReviewVerdict verdict) =>
        verdict switch
        {
            ReviewVerdict.Refused => "**refused**",
            ReviewVerdict.Unknown => "unknown",
            ReviewVerdict.NeedsApproval => "**needs approval**",
            ReviewVerdict.Waits => "waiting",
            ReviewVerdict.Unplanned => "not planned",
            ReviewVerdict.LetsGo => "keeps running, **no longer managed**",
            ReviewVerdict.Suspended => "**suspended**: no updates or repairs",
            _ => null,
        };

    public static string[] ListStepRisks(PlanForecast? plan)
    {
        if (plan is null)
        {
            return [];
        }

        var subjects = plan.Steps.Where(step => step.Risk == RiskClass.Data).Select(step => step.Subject).Distinct().ToArray();
        var isIrreversible = plan.Steps.Any(step => !step.Reversible && step.Risk != RiskClass.Data);
        string[] dataLoss = subjects.Length > 0 ? [$"**deletes** the data for {FormatNames(subjects)}"] : [];
        string[] irreversibility = isIrreversible ? ["**cannot be undone**"] : [];
        var outages = plan
            .Steps.Where(step => step.Risk == RiskClass.Outage)
            .Select(step => $"**outage**: {MarkdownText.Escape(step.ClientImpact)}");
        return [.. dataLoss, .. irreversibility, .. outages.Distinct(), .. DescribeTolerance(plan)];
    }

    /// <summary>Describes the reduction in fault tolerance during and after the change.</summary>
    private static IEnumerable<string> DescribeTolerance(PlanForecast plan)
    {
        var figures = plan.MajorSteps.SelectMany(step => step.Figures.Where(figure => figure.Name == PlanReview.Tolerates)).ToArray();
        if (figures.Length == 0)
        {
            yield break;
        }

        var before = figures[0].Before;
        var after = figures[^1].After;
        var lowest = figures.Min(figure => figure.After);

        // A restart reduces fault tolerance only temporarily, because each restarted member rejoins the cluster.
        var finalTolerance = plan.Summary is { Restart: > 0, Add: 0, Remove: 0 } ? before : after;
        if (lowest < Math.Min(before, finalTolerance))
        {
            var riskySteps = plan.MajorSteps.Where(step =>
                step.Figures.Any(figure => figure.Name == PlanReview.Tolerates && figure.After < before)
            );
            var period = ApproximateDuration.Describe(riskySteps) is { } time
                ? $"for {time}"
                : $"during {riskySteps.Count()} of {Plural.Format(figures.Length, "step")}";
            yield return $"tolerates {DescribeReduction(before, lowest)} {period}";
        }

        if (finalTolerance < before)
        {
            yield return $"tolerates {DescribeReduction(before, finalTolerance)} afterwards";
        }
    }

    private static string DescribeReduction(int before, int after) =>
        after == 0 ? "no failures" : Plural.Format(before - after, "fewer failure");

    private static string FormatNames(string[] subjects) =>
        MarkdownText.Escape(string.Join(", ", subjects.Take(MaxNamed)))
        + (subjects.Length > MaxNamed ? $" and {subjects.Length - MaxNamed} more" : "");
}
