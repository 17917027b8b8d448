using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>
/// Converts a pull request review into a commit status. Also extracts the reviewed plans, which the operator compares with the actual plans
/// after the merge.
/// </summary>
internal static class PullOutcome
{
    /// <param name="url">The URL of the review comment.</param>
    public static CommitStatus Status(string context, Review review, string? url) =>
        new(
            context,
            review.Verdict switch
            {
                ReviewVerdict.NothingToDo or ReviewVerdict.Safe => CommitState.Success,
                // These risks do not fail the check, because a user accepts them by merging. A required check that waited for a separate
                // approval would never pass.
                ReviewVerdict.LetsGo or ReviewVerdict.Outage or ReviewVerdict.Irreversible => CommitState.Notice,
                ReviewVerdict.Refused or ReviewVerdict.Invalid => CommitState.Failure,
                ReviewVerdict.Waits => CommitState.Pending,
                _ => CommitState.ActionRequired,
            },
            ReviewMessages.Verdict(review),
            url
        );

    /// <summary>Returns each changed manifest with the plan that the review comment showed for it.</summary>
    public static ImmutableArray<(ClusterDocument Document, ReviewedPlan Plan)> Promised(int number, Proposal proposal, Review review)
    {
        var plans = review.Clusters.Select(cluster => cluster.Plan).OfType<PlanForecast>().ToDictionary(plan => plan.Cluster);
        return
        [
            .. proposal
                .Changes.Where(change => change.Document is not null && plans.ContainsKey(change.Cluster))
                .Select(change => (change.Document!, PlanReview.Summarize(plans[change.Cluster], $"pull request {number}"))),
        ];
    }
}
