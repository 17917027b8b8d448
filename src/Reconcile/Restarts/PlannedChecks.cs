using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Reconcile.Restarts;

/// <summary>Shows in a plan which checks the new pod has passed, and which checks the restart gate will run later.</summary>
internal static class PlannedChecks
{
    /// <param name="replacements">The replacements in the order of the plan.</param>
    /// <param name="problems">The result of the preflight for the first replacement, or null if the plan could not run it.</param>
    public static PlanForecast AddTo(PlanForecast plan, List<PodReplacement> replacements, List<PodProblem>? problems)
    {
        if (replacements is not [var first, ..])
        {
            return plan;
        }

        var rejections = (problems ?? []).Where(problem => problem.Rule == ReconcileBlockers.WriteRefused);
        if (first.FindObstacle(rejections) is { } rejection)
        {
            return plan with { Verdict = PlanVerdict.Waits, Stop = first.CreateBlocker(rejection) };
        }

        return plan with
        {
            Assumptions = plan.Assumptions.AddRange(DescribeChecks(replacements, problems)),
            Warnings = problems is [_, ..] ? [.. plan.Warnings.Union([PodPreflight.Summarize(problems)])] : plan.Warnings,
        };
    }

    private static IEnumerable<string> DescribeChecks(List<PodReplacement> replacements, List<PodProblem>? problems)
    {
        var maySkip = problems is null || problems.Exists(problem => problem.Verdict == PodVerdict.Skipped);
        var condition = maySkip ? ", as far as it can run the checks" : "";
        yield return problems is []
            ? "the new pod stays valid. It has passed a dry run, and the objects that it needs exist"
            : $"the new pod is valid, and the objects that it needs exist. The operator waits for both before a restart{condition}";

        if (replacements.FindLast(replacement => replacement.IsLastServing) is not { } last)
        {
            yield break;
        }

        var test = replacements.Find(replacement => replacement.Test is not null)?.Test;
        var configuration = test is null ? "" : $", and {test.Tool} accepts the configuration";
        var check = last.IsApproved
            ? "The approval in the manifest skips this check"
            : $"The operator checks this in a trial pod before it stops {last.PodName}{condition}";
        yield return $"the new pod gets a node and its images{configuration}. {check}";
    }
}
