using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Reconcile.Reviews.Text;

/// <summary>Summarizes a rollout for the first line of a comment and for a commit status.</summary>
public static class ProgressMessages
{
    public static string Summarize(MergeProgress progress) =>
        progress switch
        {
            { Blocker: not null } => "Failed: cannot read the commit",
            { Errors.IsEmpty: false } => $"Failed: {Plural.Format(progress.Errors.Length, "invalid manifest")} must be corrected",
            { IsInvalid: true, Done: true } => "Superseded: a later commit corrected the errors",
            { Clusters.IsEmpty: true } => "Done: no clusters are affected",
            _ => $"{GetTitle(progress)}: {CountStages(progress)}",
        };

    /// <summary>Names the cause instead of counting clusters, because a direct push has no comment that could explain it.</summary>
    public static string DescribeStatus(MergeProgress progress)
    {
        var stage = progress.Outcome == RolloutOutcome.Failed ? ProgressStage.Failed : ProgressStage.Stopped;
        var clusterCauses = progress
            .Clusters.Where(cluster => cluster.Stage == stage)
            .Select(cluster => $"{cluster.Cluster}: {DescribeCause(cluster)}");
        var cause = progress.Blocker?.Reason ?? progress.Errors.FirstOrDefault()?.ToString() ?? clusterCauses.FirstOrDefault();
        return cause is null ? Summarize(progress) : LogLine.Sanitize($"{GetTitle(progress)}: {cause}");
    }

    internal static string DescribeStage(ClusterProgress cluster) =>
        cluster.Stage switch
        {
            ProgressStage.NotYetSeen => "not yet observed",
            ProgressStage.Underway => "being updated",
            ProgressStage.Stopped => "on hold",
            ProgressStage.Failed => "blocked",
            ProgressStage.Done when cluster.Caveat is { } caveat => $"updated, but {caveat}",
            ProgressStage.Done => "updated",
            ProgressStage.Suspended => "suspended",
            ProgressStage.Unmanaged => "no longer managed by this repository",
            ProgressStage.OfAnotherShard => "handled by another operator shard",
            ProgressStage.FollowsChart => "left to follow its Helm release",
            _ => "superseded by a later commit",
        };

    /// <summary>The reason for a delay can change in every poll, and GitHub allows only 1,000 statuses for each commit.</summary>
    private static string DescribeCause(ClusterProgress cluster) =>
        (cluster.Stage == ProgressStage.Failed ? cluster.Blocker?.Reason : cluster.WaitCause ?? cluster.Blocker?.Rule)
        ?? cluster.Step
        ?? cluster.Summary;

    private static string GetTitle(MergeProgress progress) =>
        progress.Outcome switch
        {
            RolloutOutcome.Failed => "Failed",
            RolloutOutcome.Succeeded => "Done",
            RolloutOutcome.Incomplete => "Incomplete",
            _ when progress.Clusters.Any(cluster => cluster.Stage == ProgressStage.Stopped) => "Waiting",
            _ => "In progress",
        };

    private static string CountStages(MergeProgress progress)
    {
        var counts = progress.Clusters.OrderBy(cluster => (cluster.Stage != ProgressStage.Failed, cluster.Stage)).CountBy(DescribeStage);
        return string.Join(", ", counts.Select(count => $"{Plural.Format(count.Value, "cluster")} {count.Key}"));
    }
}
