using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>Summarizes a review for the first line of a comment and for a commit status.</summary>
public static class ReviewMessages
{
    /// <summary>
    /// Returns the verdict as a sentence without a period. The result can contain two kinds of user-supplied text: names, which are
    /// validated, and file paths, which are not validated.
    /// </summary>
    public static string Verdict(Review review)
    {
        var changed = review.Clusters.Length;
        return review.Verdict switch
        {
            ReviewVerdict.Invalid when review.Blocker is { } blocker => Blocker(blocker),
            ReviewVerdict.Invalid =>
                $"Invalid: {Count(review.Findings.Count(IsError), "error")} in the documents; what is broken would change nothing",
            ReviewVerdict.NothingToDo when changed == 0 => "No cluster is changed",
            ReviewVerdict.NothingToDo => $"Nothing to do for {OfAll(review)}",
            ReviewVerdict.Refused when review.Clusters.Any(IsRefused) =>
                $"Refused: {review.Clusters.Count(IsRefused)} of {Count(changed, "changed cluster")} may not become what is proposed",
            ReviewVerdict.Refused => $"Refused: {Count(review.LeftOut.Length, "document")} would not be followed because of a fault",
            ReviewVerdict.Waits =>
                $"Waits: {review.Clusters.Count(Waits)} of {Count(changed, "changed cluster")} cannot go all the way now",
            ReviewVerdict.LetsGo => $"Stops managing {review.Clusters.Count(cluster => cluster.Change == DocumentChange.Removed)} of "
                + $"{Count(review.ClustersInAll, "cluster")}, left running"
                + (Steps(review) is > 0 and var steps ? $"; and {Count(steps, "step")} for others" : ""),
            ReviewVerdict.NeedsApproval => "Needs approval: "
                + (
                    review.Held
                    ?? $"{review.Clusters.Count(cluster => cluster.NeedsApproval)} of {Count(changed, "changed cluster")} would lose data, "
                        + "and no document approves it"
                ),
            ReviewVerdict.Irreversible => $"Cannot be undone: {Named(review.Steps.Where(step => !step.Reversible))}",
            ReviewVerdict.Outage => $"Outage: {Named(review.Steps.Where(step => step.Risk == RiskClass.Outage))}",
            ReviewVerdict.Unplanned => $"Valid: {OfAll(review)}; not planned on live state",
            ReviewVerdict.Safe => $"Safe: {Count(Steps(review), "step")} for {OfAll(review)}",
            _ => throw new ArgumentOutOfRangeException(nameof(review), review.Verdict, "A verdict without words"),
        };
    }

    public static string Count(int count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";

    private static string Blocker(ReviewBlocker blocker) =>
        blocker.By.Kind == ProposalBlockers.MergeConflict
            ? $"Conflict: the branch does not merge, {Files(blocker.Places)} changed on both sides"
            : "Unreadable: what the merge would give cannot be read";

    /// <summary>Summarizes the files in one line, because a commit status cannot display a list.</summary>
    private static string Files(ImmutableArray<string> places) =>
        places is [var first, .. var others]
            ? $"{first}{(others.Length > 0 ? $" and {Count(others.Length, "more file")}" : "")}"
            : "a file";

    private static string OfAll(Review review) => $"{review.Clusters.Length} of {Count(review.ClustersInAll, "cluster")}";

    private static string Named(IEnumerable<PlannedStep> steps) =>
        steps.ToArray() is [var first, .. var others]
            ? $"{first.Sentence}{(others.Length > 0 ? $"; and {Count(others.Length, "more step")}" : "")}"
            : throw new ArgumentException("A verdict about steps needs one", nameof(steps));

    private static int Steps(Review review) => review.Clusters.Sum(cluster => cluster.Plan?.MajorSteps.Count() ?? 0);

    private static bool Waits(ClusterReview cluster) => cluster.Error is not null || cluster.Plan is { Verdict: PlanVerdict.Waits };

    private static bool IsRefused(ClusterReview cluster) => cluster is { Plan.Verdict: PlanVerdict.Refused, NeedsApproval: false };

    private static bool IsError(Specs.Finding finding) => finding.Severity == Specs.FindingSeverity.Error;
}
