using System.Text;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using static GitOpsOperator.Specs.MarkdownText;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>
/// Renders the rollout progress of a merged pull request. The operator writes this text to the pull request comment that previously showed
/// the plan.
/// </summary>
public static class ProgressMarkdown
{
    /// <summary>Long enough for every recovery option of a cluster without quorum, each with its approval annotation.</summary>
    private const int MaxRemediationLength = 2000;

    private const int ReservedLength = 300;

    private const string DonePrefix = "**Done:";
    private const string MergedAs = " (merged as ";
    private const string DetailsStart = "\n<details><summary>The plan as it was reviewed</summary>\n\n";
    private const string DetailsEnd = "\n</details>";

    public static bool IsDone(string text) => text.StartsWith(DonePrefix, StringComparison.Ordinal);

    /// <param name="reviewedPlan">
    /// The reviewed plan, which is appended in a collapsible section if it fits. Null if the plan is unknown.
    /// </param>
    public static string Write(MergeProgress progress, string? reviewedPlan, int maxLength)
    {
        var prefix = progress.Done ? DonePrefix : "**";
        var text = new StringBuilder($"{prefix}{Summarize(progress)}**{MergedAs}{PlanText.ShortenCommit(progress.MergeCommit)})\n");
        if (progress.Clusters.Length > 0)
        {
            text.Append("\n| cluster | progress | status | current step |\n|---|---|---|---|\n");
        }

        var clusters = progress
            .Clusters.OrderByDescending(cluster => cluster.Stage == ProgressStage.Stopped)
            .ThenBy(cluster => cluster.Cluster)
            .ToArray();
        var rowCount = text.AppendWhileFits(maxLength - ReservedLength, clusters.Select(RenderRow));
        if (rowCount < clusters.Length)
        {
            text.Append(
                $"\n{clusters.Length - rowCount} of {clusters.Length} clusters are omitted, "
                    + $"because a comment is limited to {maxLength} characters.\n"
            );
        }

        text.AppendWhileFits(maxLength, clusters[..rowCount].Where(cluster => cluster.Blocker is not null).Select(RenderBlocker));
        text.AppendWhileFits(maxLength, progress.Errors.Select(error => $"\n- {Escape($"{error}", 600)}\n"));
        if (reviewedPlan is not null && text.Length + DetailsStart.Length + reviewedPlan.Length + DetailsEnd.Length < maxLength)
        {
            text.Append(DetailsStart).Append(reviewedPlan).Append(DetailsEnd).Append('\n');
        }

        return text.ToString();
    }

    /// <summary>
    /// Extracts the reviewed plan from a pull request comment by the operator. Returns null if the comment contains no plan.
    /// </summary>
    public static string? ExtractReviewedPlan(string text)
    {
        var start = text.IndexOf(DetailsStart, StringComparison.Ordinal);
        var end = text.LastIndexOf(DetailsEnd, StringComparison.Ordinal);
        if (start >= 0 && end >= start + DetailsStart.Length)
        {
            return text[(start + DetailsStart.Length)..end];
        }

        var isProgress = text.Split('\n')[0].Contains(MergedAs, StringComparison.Ordinal);
        return isProgress ? null : text;
    }

    private static string RenderRow(ClusterProgress cluster) =>
        $"| {Escape(cluster.Cluster.ToString())} | {FormatStage(cluster.Stage)} | "
        + $"{Escape(cluster.Summary, 200)} | {FormatStep(cluster)} |\n";

    private static string RenderBlocker(ClusterProgress cluster)
    {
        var blocker = cluster.Blocker!;
        var state = cluster.WorseThanReviewed switch
        {
            true when blocker.Kind == ReconcileBlockers.WorseThanReviewed =>
                "is waiting because the plan has become riskier since the review",
            true => "is waiting for a reason that the review did not predict",
            false => "is waiting",
        };
        return $"\n**{Escape(cluster.Cluster.ToString())}** {state} "
            + $"[{blocker.Rule}]: {Escape(blocker.Reason, 600)}. Remediation: {Escape(blocker.Remediation, MaxRemediationLength)}.\n";
    }

    private static string Summarize(MergeProgress progress)
    {
        int CountClusters(ProgressStage stage) => progress.Clusters.Count(cluster => cluster.Stage == stage);
        string DescribeStage(ProgressStage stage, string label) => CountClusters(stage) == 0 ? "" : $", {CountClusters(stage)} {label}";
        var done = progress.Clusters.Count(cluster => cluster.IsFinished);
        var stopped = CountClusters(ProgressStage.Stopped);
        var clusters = Plural.Format(progress.Clusters.Length, "cluster");
        if (progress.Done)
        {
            var updated = CountClusters(ProgressStage.Done);
            return (updated == done ? $" {clusters} updated" : $" {updated} of {clusters} updated")
                + DescribeStage(ProgressStage.Suspended, "suspended")
                + DescribeStage(ProgressStage.Unmanaged, "no longer managed")
                + DescribeStage(ProgressStage.Superseded, "superseded by a later commit")
                + DescribeStage(ProgressStage.OfAnotherShard, "handled by other operator shards");
        }

        if (!progress.Errors.IsEmpty)
        {
            var errors = Plural.Format(progress.Errors.Length, "invalid manifest");
            return $"Waiting: {errors} must be corrected"
                + (progress.Clusters.IsEmpty ? "" : $". Other changes continue ({done} of {clusters} done)");
        }

        return stopped > 0 ? $"Waiting: {stopped} of {clusters} blocked, {done} done" : $"In progress: {done} of {clusters} done";
    }

    private static string FormatStage(ProgressStage stage) =>
        stage switch
        {
            ProgressStage.NotYetSeen => "not yet observed",
            ProgressStage.Underway => "in progress",
            ProgressStage.Stopped => "**waiting**",
            ProgressStage.Done => "done",
            ProgressStage.Suspended => "suspended, so no changes are applied until the cluster resumes",
            ProgressStage.Unmanaged => "still running, but no longer managed",
            ProgressStage.OfAnotherShard => "handled by another operator shard (see that shard's status)",
            _ => "superseded by a later commit",
        };

    private static string FormatStep(ClusterProgress cluster)
    {
        var remainingNote = cluster.Remaining.IsDefaultOrEmpty ? "" : $" ({Plural.Format(cluster.Remaining.Length, "step")} left)";
        return cluster.Step is { } step ? Escape(step, 300) + remainingNote : "";
    }
}
