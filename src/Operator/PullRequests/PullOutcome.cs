using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.PullRequests;

internal static class PullOutcome
{
    /// <param name="url">The URL of the review comment.</param>
    public static CommitStatus CreateStatus(string context, Review review, string? url) =>
        new(
            context,
            review.Verdict.ToAdvice() switch
            {
                MergeAdvice.Merge => CommitState.Success,
                MergeAdvice.MergeWithCare => CommitState.Notice,
                MergeAdvice.Wait => CommitState.Pending,
                MergeAdvice.ActFirst => CommitState.ActionRequired,
                _ => CommitState.Failure,
            },
            ReviewMessages.DescribeVerdict(review),
            url
        );

    /// <summary>
    /// Returns each changed manifest with the plan that the review comment showed for it. If a plan is unknown, the plan from an earlier
    /// review of the same manifest still applies. Otherwise, a failed review would allow a riskier change after the merge.
    /// </summary>
    /// <param name="findEarlier">Returns the plan that was last shown for a manifest, or null if no plan was shown.</param>
    public static ImmutableArray<(ClusterManifest Document, ReviewedPlan Plan)> ListReviewedPlans(
        int number,
        Proposal proposal,
        Review review,
        Func<ClusterManifest, ReviewedPlan?> findEarlier
    )
    {
        var reviews = review.Clusters.ToDictionary(cluster => cluster.Cluster);
        var plans = ImmutableArray.CreateBuilder<(ClusterManifest, ReviewedPlan)>();
        foreach (var manifest in proposal.Changes.Select(change => change.Manifest).OfType<ClusterManifest>())
        {
            var cluster = reviews.GetValueOrDefault(manifest.Key);
            var reviewedPlan = cluster switch
            {
                { Verdict: ReviewVerdict.Unknown } or { Plan.Verdict: PlanVerdict.Unknown } => findEarlier(manifest),
                { Plan: { } plan } => PlanReview.Summarize(plan, $"pull request {number}"),
                _ => null,
            };
            if (reviewedPlan is not null)
            {
                plans.Add((manifest, reviewedPlan));
            }
        }

        return plans.ToImmutable();
    }
}
