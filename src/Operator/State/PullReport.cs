using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Reviews.Text;
using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.State;

/// <summary>A pull request with the content of the operator's comment on it.</summary>
/// <param name="Repository">The repository's name in the configuration.</param>
/// <param name="Symbol">The <see cref="Headline"/> symbol of the comment.</param>
/// <param name="Text">The comment as Markdown. A review that needs no comment also has this text.</param>
public sealed record PullReport(
    string Repository,
    PullRequest Pull,
    PullStage Stage,
    string Symbol,
    string Summary,
    string Text,
    ImmutableArray<ClusterKey> Clusters
)
{
    public bool IsOpen => Stage is PullStage.Reviewed or PullStage.Outdated;

    public bool IsActive => IsOpen || Stage == PullStage.RollingOut;

    /// <param name="hasFailed">True if a later attempt to review the pull request has failed.</param>
    public static PullReport FromReview(string repository, PullRequest pull, Review review, string text, bool hasFailed = false)
    {
        var (stage, symbol, summary) =
            pull.Head == review.Head && !hasFailed
                ? (PullStage.Reviewed, ReviewMarkdown.GetSymbol(review), ReviewMessages.DescribeVerdict(review))
                : (PullStage.Outdated, Headline.Waiting, "Outdated: the latest commit has not been reviewed yet");
        return new(repository, pull, stage, symbol, summary, text, [.. review.Clusters.Select(cluster => cluster.Cluster)]);
    }

    public static PullReport FromProgress(string repository, PullRequest pull, MergeProgress progress, string text)
    {
        var stage = progress.Done ? PullStage.RolledOut : PullStage.RollingOut;
        var (symbol, summary) = (ProgressMarkdown.GetSymbol(progress), $"Merged. {ProgressMessages.Summarize(progress)}");
        return new(repository, pull, stage, symbol, summary, text, [.. progress.Clusters.Select(cluster => cluster.Cluster)]);
    }

    /// <summary>The overview lists no finished rollout, so the report needs no symbol.</summary>
    public static PullReport FromFinalComment(string repository, PullRequest pull, string text) =>
        new(repository, pull, PullStage.RolledOut, Symbol: "", "Merged", text, [.. ProgressMarkdown.ExtractClusters(text)]);
}

public enum PullStage
{
    Reviewed,

    /// <summary>The review describes an earlier commit of the pull request.</summary>
    Outdated,

    /// <summary>The pull request was closed, or it was merged and has no rollout to report.</summary>
    Closed,
    RollingOut,
    RolledOut,
}
