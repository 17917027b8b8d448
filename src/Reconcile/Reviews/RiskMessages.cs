using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Reviews;

internal static class RiskMessages
{
    private const int MaxListedNames = 3;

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

        var risks = new List<string>();
        var dataLossSubjects = plan.Steps.Where(step => step.Risk == RiskClass.Data).Select(step => step.Subject).Distinct().ToArray();
        if (dataLossSubjects.Length > 0)
        {
            risks.Add($"**deletes** the data for {FormatNames(dataLossSubjects)}");
        }

        if (plan.Steps.Any(step => !step.Reversible && step.Risk != RiskClass.Data))
        {
            risks.Add("**cannot be undone**");
        }

        var outageSteps = plan.Steps.Where(step => step.Risk == RiskClass.Outage);
        risks.AddRange(outageSteps.Select(step => $"**outage**: {MarkdownText.Escape(step.ClientImpact)}").Distinct());
        risks.AddRange(ListToleranceReductions(plan));
        return [.. risks];
    }

    /// <summary>Describes the reduction in fault tolerance during and after the change.</summary>
    private static IEnumerable<string> ListToleranceReductions(PlanForecast plan)
    {
        var toleranceFigures = plan.MajorSteps.SelectMany(ListToleranceFigures).ToArray();
        if (toleranceFigures.Length == 0)
        {
            yield break;
        }

        var initialTolerance = toleranceFigures[0].Before;
        var lowestTolerance = toleranceFigures.Min(figure => figure.After);

        // A restart reduces fault tolerance only temporarily, because each restarted member rejoins the cluster.
        var onlyRestartsMembers = plan.Summary is { Restart: > 0, Add: 0, Remove: 0 };
        var finalTolerance = onlyRestartsMembers ? initialTolerance : toleranceFigures[^1].After;
        if (lowestTolerance < Math.Min(initialTolerance, finalTolerance))
        {
            var period = DescribePeriodBelowTolerance(plan, initialTolerance, stepCount: toleranceFigures.Length);
            yield return $"tolerates {DescribeReduction(initialTolerance, lowestTolerance)} {period}";
        }

        if (finalTolerance < initialTolerance)
        {
            yield return $"tolerates {DescribeReduction(initialTolerance, finalTolerance)} afterwards";
        }
    }

    private static string DescribePeriodBelowTolerance(PlanForecast plan, int tolerance, int stepCount)
    {
        var riskySteps = plan.MajorSteps.Where(step => ReducesToleranceBelow(step, tolerance)).ToList();
        return ApproximateDuration.DescribeTotal(riskySteps) is { } duration
            ? $"for {duration}"
            : $"during {riskySteps.Count} of {Plural.Format(stepCount, "step")}";
    }

    private static IEnumerable<PlanFigure> ListToleranceFigures(PlannedStep step) =>
        step.Figures.Where(figure => figure.Name == PlanReview.ToleranceFigureName);

    private static bool ReducesToleranceBelow(PlannedStep step, int tolerance) =>
        ListToleranceFigures(step).Any(figure => figure.After < tolerance);

    private static string DescribeReduction(int oldTolerance, int newTolerance) =>
        newTolerance == 0 ? "no failures" : Plural.Format(oldTolerance - newTolerance, "fewer failure");

    private static string FormatNames(string[] names)
    {
        var omittedNote = names.Length > MaxListedNames ? $" and {names.Length - MaxListedNames} more" : "";
        return MarkdownText.Escape(string.Join(", ", names.Take(MaxListedNames))) + omittedNote;
    }
}
