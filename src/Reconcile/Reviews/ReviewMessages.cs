using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>Summarizes a review for the first line of a comment and for a commit status.</summary>
public static class ReviewMessages
{
    /// <summary>
    /// Returns the verdict as a sentence without a trailing period. The result can contain user-supplied names and file paths. The names
    /// are validated, but the file paths are not.
    /// </summary>
    public static string Verdict(Review review)
    {
        var changed = review.Clusters.Length;
        return review.Verdict switch
        {
            ReviewVerdict.Invalid when review.Blocker is { } blocker => Blocker(blocker),
            ReviewVerdict.Invalid =>
                $"Invalid: {Count(review.Findings.Count(IsError), "error")} in the manifests. Invalid manifests will not be applied",
            ReviewVerdict.NothingToDo when changed == 0 => "No clusters are affected",
            ReviewVerdict.NothingToDo => $"No changes needed for {FormatClusterCount(review)}",
            ReviewVerdict.Refused when review.Clusters.Any(IsRefused) =>
                $"Refused: the change is not allowed for {review.Clusters.Count(IsRefused)} of {Count(changed, "changed cluster")}",
            ReviewVerdict.Refused => $"Refused: {Count(review.LeftOut.Length, "manifest")} would be skipped because of errors",
            ReviewVerdict.Waits =>
                $"Waiting: {review.Clusters.Count(Waits)} of {Count(changed, "changed cluster")} cannot be fully updated yet",
            ReviewVerdict.LetsGo => $"Stops managing {review.Clusters.Count(cluster => cluster.Change == DocumentChange.Removed)} of "
                + $"{Count(review.ClustersInAll, "cluster")}, which will keep running"
                + (Steps(review) is > 0 and var steps ? $". Also runs {Count(steps, "step")} on other clusters" : ""),
            ReviewVerdict.NeedsApproval => "Needs approval: "
                + (
                    review.Held
                    ?? $"{review.Clusters.Count(cluster => cluster.NeedsApproval)} of {Count(changed, "changed cluster")} would lose data, "
                        + "and the data loss has not been approved"
                ),
            ReviewVerdict.Irreversible => $"Cannot be undone: {Named(review.Steps.Where(step => !step.Reversible))}",
            ReviewVerdict.Outage => $"Outage: {Named(review.Steps.Where(step => step.Risk == RiskClass.Outage))}",
            ReviewVerdict.Unplanned => $"Valid: {FormatClusterCount(review)} changed, but not checked against the live state",
            ReviewVerdict.Safe => $"Safe: {Count(Steps(review), "step")} for {FormatClusterCount(review)}",
            _ => throw new ArgumentOutOfRangeException(nameof(review), review.Verdict, "Unknown review verdict"),
        };
    }

    public static string Count(int count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";

    private static string Blocker(ReviewBlocker blocker) =>
        blocker.By.Kind == ProposalBlockers.MergeConflict
            ? $"Conflict: cannot merge, because both branches changed {Files(blocker.Places)}"
            : "Unreadable: cannot load the merged files";

    /// <summary>Summarizes the files in one line, because a commit status cannot display a list.</summary>
    private static string Files(ImmutableArray<string> places) =>
        places is [var first, .. var others]
            ? $"{first}{(others.Length > 0 ? $" and {Count(others.Length, "more file")}" : "")}"
            : "a file";

    private static string FormatClusterCount(Review review) => $"{review.Clusters.Length} of {Count(review.ClustersInAll, "cluster")}";

    private static string Named(IEnumerable<PlannedStep> steps) =>
        steps.ToArray() is [var first, .. var others]
            ? $"{first.Sentence}{(others.Length > 0 ? $" (and {Count(others.Length, "more step")})" : "")}"
            : throw new ArgumentException("This verdict requires at least one step", nameof(steps));

    private static int Steps(Review review) => review.Clusters.Sum(cluster => cluster.Plan?.MajorSteps.Count() ?? 0);

    private static bool Waits(ClusterReview cluster) => cluster.Error is not null || cluster.Plan is { Verdict: PlanVerdict.Waits };

    private static bool IsRefused(ClusterReview cluster) => cluster is { Plan.Verdict: PlanVerdict.Refused, NeedsApproval: false };

    private static bool IsError(Specs.Finding finding) => finding.Severity == Specs.FindingSeverity.Error;
}
