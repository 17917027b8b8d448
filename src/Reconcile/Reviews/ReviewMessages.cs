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
        var verdict = review.Verdict;
        var changed = review.Clusters.Length;
        var all = Count(changed, "changed cluster");
        var affected = review.Clusters.Count(cluster => cluster.Verdict == verdict);
        return verdict switch
        {
            ReviewVerdict.Invalid when review.Blocker is { } blocker => Blocker(blocker),
            ReviewVerdict.Invalid =>
                $"Invalid: {Count(review.Findings.Count(IsError), "error")} in the manifests. Invalid manifests will not be applied",
            ReviewVerdict.NothingToDo when changed == 0 => "No clusters are affected",
            ReviewVerdict.NothingToDo => $"No changes needed for {FormatClusterCount(review)}",
            ReviewVerdict.Refused when review.Clusters.Any(cluster => cluster.IsForbidden) =>
                $"Refused: the change is not allowed for {review.Clusters.Count(cluster => cluster.IsForbidden)} of {all}",
            ReviewVerdict.Refused => $"Refused: {DescribeSkipped(review.LeftOut.Length)}",
            ReviewVerdict.Unknown => $"Unknown: cannot compute the plan for {affected} of {all}",
            ReviewVerdict.Waits => $"Waiting: {affected} of {all} cannot be fully updated yet",
            ReviewVerdict.ReportOnly => $"Report only: no steps are planned, and drift remains on {affected} of {all}",
            ReviewVerdict.Suspended => $"Suspended: {affected} of {all} will not be updated until resumed{DescribeOtherSteps(review)}",
            ReviewVerdict.LetsGo => $"Stops managing {affected} of {Count(review.ClustersInAll, "cluster")}, which will keep running"
                + DescribeOtherSteps(review),
            ReviewVerdict.NeedsApproval => "Needs approval: "
                + (review.Held ?? $"{affected} of {all} would lose data, and the data loss has not been approved"),
            ReviewVerdict.Irreversible => $"Cannot be undone: {Named(review.Steps.Where(step => step.IsPermanent))}",
            ReviewVerdict.Outage => $"Outage: {Named(review.Steps.Where(step => step.Risk == RiskClass.Outage))}",
            ReviewVerdict.Unplanned => $"Valid: {FormatClusterCount(review)} changed, but not checked against the live state",
            ReviewVerdict.Safe => $"Safe: {Count(Steps(review.Clusters), "step")} for {FormatClusterCount(review)}",
            _ => throw new ArgumentOutOfRangeException(nameof(review), verdict, "Unknown review verdict"),
        };
    }

    public static string Count(int count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";

    internal static string DescribeSkipped(int count) => $"{Count(count, "manifest")} would be skipped because of errors";

    private static string DescribeOtherSteps(Review review)
    {
        var verdict = review.Verdict;
        var steps = Steps(review.Clusters.Where(cluster => cluster.Verdict != verdict));
        return steps > 0 ? $". Also runs {Count(steps, "step")} on other clusters" : "";
    }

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

    private static int Steps(IEnumerable<ClusterReview> clusters) => clusters.Sum(cluster => cluster.Plan?.MajorSteps.Count() ?? 0);

    private static bool IsError(Specs.Finding finding) => finding.Severity == Specs.FindingSeverity.Error;
}
