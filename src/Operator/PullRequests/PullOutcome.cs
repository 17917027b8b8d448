using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Reviews.Text;
using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.PullRequests;

internal static class PullOutcome
{
    /// <param name="url">The URL of the review comment.</param>
    public static CommitStatus CreateStatus(string context, Review review, string? url)
    {
        var commitState = review.Advice switch
        {
            MergeAdvice.Merge => CommitState.Success,
            MergeAdvice.MergeWithCare => CommitState.Notice,
            MergeAdvice.Wait => CommitState.Pending,
            MergeAdvice.ActFirst => CommitState.ActionRequired,
            _ => CommitState.Failure,
        };
        return new(context, commitState, ReviewMessages.DescribeVerdict(review), url);
    }

    /// <summary>
    /// Returns each changed manifest with the plan that the review comment showed for it. If a plan is unknown, the plan from an earlier
    /// review of the same manifest still applies. Otherwise, a failed review would allow a riskier change after the merge.
    /// </summary>
    /// <param name="findEarlierPlan">Returns the plan that was last shown for a manifest, or null if no plan was shown.</param>
    public static ImmutableArray<(ClusterManifest Document, ReviewedPlan Plan)> ListReviewedPlans(
        int number,
        Proposal proposal,
        Review review,
        Func<ClusterManifest, ReviewedPlan?> findEarlierPlan
    )
    {
        var reviewsByCluster = review.Clusters.ToDictionary(clusterReview => clusterReview.Cluster);
        var plans = ImmutableArray.CreateBuilder<(ClusterManifest, ReviewedPlan)>();
        foreach (var manifest in proposal.Changes.Select(change => change.Manifest).OfType<ClusterManifest>())
        {
            var clusterReview = reviewsByCluster.GetValueOrDefault(manifest.Key);
            var reviewedPlan = clusterReview switch
            {
                { Verdict: ReviewVerdict.Unknown } or { Plan.Verdict: PlanVerdict.Unknown } => findEarlierPlan(manifest),
                { Plan: { } plan } when OmitsBlockedSteps(plan) => null,
                { Plan: { } plan } => PlanReview.Summarize(plan, $"pull request {number}") with
                {
                    LostAlerts = PlanReview.ListLostAlerts(review.Alerts, manifest.Key),
                },
                _ => null,
            };
            if (reviewedPlan is not null)
            {
                plans.Add((manifest, reviewedPlan));
            }
        }

        return plans.ToImmutable();
    }

    /// <summary>Such a plan would hold the change after a user has removed the blocker, for example by raising a quota.</summary>
    private static bool OmitsBlockedSteps(PlanForecast plan)
    {
        if (plan.StopsAtExistingBlocker)
        {
            return plan.Stop?.HeldPart is null;
        }

        var isManifestRejected = plan.Stop?.Kind == ReconcileBlockers.WriteForbidden || plan.Stop?.Kind == ReconcileBlockers.WriteRefused;
        return isManifestRejected || (plan.IsStopped && !plan.RefusalKeys.IsEmpty);
    }
}
