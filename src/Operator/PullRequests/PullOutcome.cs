using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>What follows from a review beside its comment.</summary>
internal static class PullOutcome
{
    /// <param name="url">Of the comment.</param>
    public static CommitStatus Status(string context, Review review, string? url) =>
        new(
            context,
            review.Verdict switch
            {
                ReviewVerdict.NothingToDo or ReviewVerdict.Safe => CommitState.Success,
                // Merging is the consent: nothing that a required check could wait for would come.
                ReviewVerdict.LetsGo or ReviewVerdict.Outage or ReviewVerdict.Irreversible => CommitState.Notice,
                ReviewVerdict.Refused or ReviewVerdict.Invalid => CommitState.Failure,
                ReviewVerdict.Waits => CommitState.Pending,
                _ => CommitState.ActionRequired,
            },
            ReviewMessages.Verdict(review),
            url
        );

    /// <summary>What a comment says that the documents would do.</summary>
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
