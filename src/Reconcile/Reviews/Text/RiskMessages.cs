using GitOpsOperator.Reconcile.Plans.Text;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Reconcile.Reviews.Text;

internal static class RiskMessages
{
    private const int MaxListedNames = 3;

    /// <summary>Renders the risk cell of the review table. Names are the only user-supplied text in the result.</summary>
    /// <param name="stopsAlerts">True if the alert preview has found an effect, which it cannot attribute to one cluster.</param>
    public static string Describe(ClusterReview review, bool stopsAlerts = false)
    {
        // The operator runs the steps of a plan even if the plan ends early, so their risks apply under every verdict.
        var stepRisks = ListRisks(review.Plan);
        var risks = GetLabel(review.Verdict) is { } label ? [label, .. stepRisks] : stepRisks;
        var noRisk = stopsAlerts ? "see the alerts above" : "none";
        return risks.Length == 0 ? noRisk : string.Join("; ", risks);
    }

    /// <summary>Returns null if the effects explain the verdict.</summary>
    private static string? GetLabel(ReviewVerdict verdict) =>
        verdict switch
        {
            ReviewVerdict.Refused => "**refused**",
            ReviewVerdict.Unknown => "unknown",
            ReviewVerdict.PartlyChecked => "partly checked",
            ReviewVerdict.NeedsApproval => "**needs approval**",
            ReviewVerdict.Waits => "waiting",
            ReviewVerdict.Unplanned => "not planned",
            ReviewVerdict.LetsGo => "keeps running, **no longer managed**",
            ReviewVerdict.Suspended => "**suspended**: no updates or repairs",
            _ => null,
        };

    public static string[] ListRisks(PlanForecast? plan)
    {
        if (plan is null)
        {
            return [];
        }

        var effects = plan.Effects.GroupBy(effect => effect.Kind).OrderByDescending(group => group.Key);
        string[] failoverRisks = plan.EndsFailover ? ["no failover afterwards"] : [];
        return [.. effects.SelectMany(DescribeEffects).Distinct(), .. ListToleranceReductions(plan), .. failoverRisks];
    }

    /// <summary>The comment has the text of the effects that belong to no step below the table, because it can be long.</summary>
    private static IEnumerable<string> DescribeEffects(IGrouping<EffectKind, PlanEffect> effects)
    {
        var steps = effects.Select(effect => effect.Step).OfType<PlannedStep>().ToList();
        return (effects.Key, steps.Count) switch
        {
            (EffectKind.DataLoss, > 0) when steps.TrueForAll(step => step.Kind == "FailOver") => ["**may lose** the latest writes"],
            (EffectKind.DataLoss, > 0) => steps
                .GroupBy(step => step.ReplacesData ? "replaces" : "deletes", step => step.Subject)
                .Select(subjects => $"**{subjects.Key}** the data for {MarkdownText.Escape(JoinNames([.. subjects.Distinct()]))}"),
            (_, > 0) => effects
                .Where(effect => effect.Step is not null)
                .Select(effect => $"**{effect.Label}**: {MarkdownText.Escape(effect.Text)}"),
            _ => [$"**{effects.First().Label}**"],
        };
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

    public static string JoinNames(string[] names) => ShortList.Join(names, MaxListedNames);
}
