using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Reconcile.Restarts;

/// <summary>Shows in a plan which checks the new pod has passed, and which checks the restart gate will run later.</summary>
internal static class PlannedChecks
{
    /// <param name="replacements">The replacements in the order of the plan.</param>
    /// <param name="problems">The result of the preflight for the first replacement, or null if the plan could not run it.</param>
    public static PlanForecast AddToForecast(PlanForecast plan, List<PodReplacement> replacements, List<PodProblem>? problems)
    {
        if (replacements.Count == 0)
        {
            return plan;
        }

        var firstReplacement = replacements[0];
        var rejections = (problems ?? []).Where(problem => problem.Rule == ReconcileBlockers.WriteRefused);
        if (firstReplacement.FindBlockingProblem(rejections) is { } rejection)
        {
            return plan with { Verdict = PlanVerdict.Waits, Stop = firstReplacement.CreateBlocker(rejection) };
        }

        var planWithChecks = plan with { Assumptions = plan.Assumptions.AddRange(DescribeChecks(replacements, problems)) };
        if (problems is null or [])
        {
            return planWithChecks;
        }

        var warning = PodPreflight.SummarizeProblems(problems);
        return planWithChecks with { Warnings = [.. plan.Warnings.Union([warning])] };
    }

    private static IEnumerable<string> DescribeChecks(List<PodReplacement> replacements, List<PodProblem>? problems)
    {
        var maySkipChecks = problems is null || problems.Exists(problem => problem.Verdict == PodVerdict.Skipped);
        var caveat = maySkipChecks ? ", as far as it can run the checks" : "";
        yield return problems is []
            ? "the new pod stays valid. It has passed a dry run, and the objects that it needs exist"
            : $"the new pod is valid, and the objects that it needs exist. The operator waits for both before a restart{caveat}";

        if (replacements.FindLast(replacement => replacement.IsLastServing) is { } lastServingReplacement)
        {
            yield return DescribeTrial(replacements, lastServingReplacement, caveat);
        }
    }

    private static string DescribeTrial(List<PodReplacement> replacements, PodReplacement lastServingReplacement, string caveat)
    {
        var test = replacements.Find(replacement => replacement.Test is not null)?.Test;
        var configurationClause = test is null ? "" : $", and {test.Tool} accepts the configuration";
        var checkDescription = lastServingReplacement.IsApproved
            ? "The approval in the manifest skips this check"
            : $"The operator checks this in a trial pod before it stops {lastServingReplacement.PodName}{caveat}";
        return $"the new pod gets a node and its images{configurationClause}. {checkDescription}";
    }
}
