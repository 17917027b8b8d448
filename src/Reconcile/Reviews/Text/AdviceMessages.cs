using static GitOpsOperator.Specs.Text.MarkdownText;

namespace GitOpsOperator.Reconcile.Reviews.Text;

/// <summary>Renders the "Next steps" of a cluster in a review.</summary>
internal static class AdviceMessages
{
    private const int MaxErrorLength = 500;
    private const string RecomputesPlanPhrase = "recomputes the plan from the live state and runs one step at a time.";

    /// <param name="overallVerdict">
    /// The verdict on the whole pull request. A pull request cannot be merged for only some of its clusters.
    /// </param>
    public static string DescribeNextSteps(ClusterReview cluster, ReviewVerdict overallVerdict)
    {
        var canFollowClusterVerdict = overallVerdict.AllowsMerge() || cluster.Verdict == overallVerdict;
        var advice = canFollowClusterVerdict ? AdviseOnCluster(cluster, overallVerdict) : AdviseOnPullRequest(overallVerdict);
        return $"{advice} {ExplainConsequenceOrFix(cluster)}".Trim();
    }

    private static string AdviseOnPullRequest(ReviewVerdict overallVerdict) =>
        overallVerdict.ToAdvice() == MergeAdvice.DoNotMerge
            ? "Do not merge this pull request in its current form. The verdict at the top of this comment states the reason."
            : "This pull request is not ready to merge. The verdict at the top of this comment states the reason.";

    private static string AdviseOnCluster(ClusterReview cluster, ReviewVerdict overallVerdict) =>
        cluster.Verdict switch
        {
            _ when cluster.Verdict == ReviewVerdict.AtRisk || overallVerdict == ReviewVerdict.AtRisk =>
                "Remove the risk that is listed under Effects, or merge only if it is acceptable. The operator does not prevent it.",
            _ when cluster.Verdict == ReviewVerdict.Outage || overallVerdict == ReviewVerdict.Outage =>
                "Merge only if the loss that is listed under Effects is acceptable. The operator does not prevent it.",
            ReviewVerdict.NeedsApproval when cluster.Plan!.Stop!.ApprovalSkipsCheck => "The restart waits until its checks pass.",
            ReviewVerdict.NothingToDo => "You can merge this pull request. The cluster needs no changes.",
            ReviewVerdict.ReportOnly or ReviewVerdict.Suspended => "You can merge this pull request.",
            ReviewVerdict.Safe or ReviewVerdict.PartlyChecked =>
                $"To apply the change, merge this pull request. The operator then {RecomputesPlanPhrase}",
            ReviewVerdict.Irreversible => "Review the irreversible effects carefully, because merging this pull request approves them. "
                + $"After the merge, the operator {RecomputesPlanPhrase}",
            ReviewVerdict.Waits => "If you merge now, the operator runs only the steps shown and then waits.",
            ReviewVerdict.NeedsApproval => "Without an approval, this change will not be applied.",
            ReviewVerdict.Refused => "Do not merge this change in its current form.",
            _ => "",
        };

    /// <summary>Returns the consequence or the fix for one cluster. The text does not recommend whether to merge.</summary>
    private static string ExplainConsequenceOrFix(ClusterReview cluster) =>
        cluster.Verdict switch
        {
            ReviewVerdict.LetsGo => "After the merge, the cluster keeps running and keeps its data, but the operator no longer manages it. "
                + "To keep the cluster managed, restore the manifest.",
            ReviewVerdict.Suspended => "After the merge, the operator does not update or repair the cluster. "
                + "Any pending changes are planned in the pull request that resumes the cluster.",
            ReviewVerdict.ReportOnly => "The cluster is in report mode, so the operator does not correct its drift.",
            ReviewVerdict.Unplanned =>
                "A plan is shown only if the branch is pushed to this repository by a user who may view the live state.",
            ReviewVerdict.Unknown when cluster.Plan is { Verdict: PlanVerdict.Unknown, Stop: { } failure } =>
                $"Cannot compute the plan: {Escape(failure.Reason, MaxErrorLength)}. "
                    + $"{Escape(failure.Remediation)}. If an administrator merges without a plan, the change is applied like a direct "
                    + "push, unless an earlier review showed a plan for the same manifest.",
            ReviewVerdict.Unknown => $"Cannot compute the plan: {Escape(cluster.Error ?? "", MaxErrorLength)}. "
                + "The operator retries automatically.",
            ReviewVerdict.Refused when !cluster.IsForbidden => "Correct the skipped manifests that are listed under Warnings.",
            ReviewVerdict.Refused or ReviewVerdict.NeedsApproval or ReviewVerdict.Waits when cluster.Plan?.Stop is { } stop =>
                $"{Escape(stop.Remediation)}.",
            _ => "",
        };
}
