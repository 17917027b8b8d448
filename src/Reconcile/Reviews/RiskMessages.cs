using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>Describes the risk of a change in a few words.</summary>
internal static class RiskMessages
{
    private const int MaxNamed = 3;

    /// <summary>Renders the risk cell of the review table. Names are the only user-supplied text in the result.</summary>
    public static string Describe(ClusterReview review) =>
        review switch
        {
            { NeedsApproval: true } => "**needs approval**",
            { Plan.Verdict: PlanVerdict.Refused } => "**refused**",
            { Change: DocumentChange.Removed } => "keeps running, **no longer managed**",
            { Error: not null } => "unknown",
            { Plan: null } => "not planned",
            { Plan.Verdict: PlanVerdict.Waits } => "waiting",
            _ => Describe(review.Plan),
        };

    private static string Describe(PlanForecast plan)
    {
        var deleted = plan.Steps.Where(step => step.Risk == RiskClass.Data).Select(step => step.Subject).Distinct().ToArray();
        string[] words =
        [
            .. deleted.Length > 0 ? [$"**deletes** the data for {Named(deleted)}"] : Array.Empty<string>(),
            .. plan.Steps.Any(step => !step.Reversible && step.Risk != RiskClass.Data) ? ["**cannot be undone**"] : Array.Empty<string>(),
            .. plan
                .Steps.Where(step => step.Risk == RiskClass.Outage)
                .Select(step => $"**outage**: {MarkdownText.Escape(step.ClientImpact)}")
                .Distinct(),
            .. Tolerance(plan),
        ];
        return words.Length == 0 ? "none" : string.Join("; ", words);
    }

    /// <summary>Describes the reduction in fault tolerance during and after the change.</summary>
    private static IEnumerable<string> Tolerance(PlanForecast plan)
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
        var ends = plan.Summary is { Restart: > 0, Add: 0, Remove: 0 } ? before : after;
        if (lowest < Math.Min(before, ends))
        {
            var weak = plan.MajorSteps.Where(step =>
                step.Figures.Any(figure => figure.Name == PlanReview.Tolerates && figure.After < before)
            );
            yield return $"tolerates {Less(before, lowest)} "
                + (
                    ApproximateDuration.Describe(weak) is { } time
                        ? $"for {time}"
                        : $"during {weak.Count()} of {ReviewMessages.Count(figures.Length, "step")}"
                );
        }

        if (ends < before)
        {
            yield return $"tolerates {Less(before, ends)} afterwards";
        }
    }

    private static string Less(int before, int now) => now == 0 ? "no failures" : ReviewMessages.Count(before - now, "fewer failure");

    private static string Named(string[] subjects) =>
        MarkdownText.Escape(string.Join(", ", subjects.Take(MaxNamed)))
        + (subjects.Length > MaxNamed ? $" and {subjects.Length - MaxNamed} more" : "");
}
