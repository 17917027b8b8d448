using System.Globalization;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Sync.Forges.GitHub;

/// <summary>
/// Converts between Octokit's models and the operator's models. If a field is missing or invalid, the conversion makes the safer
/// assumption. For example, a pull request without a head repository is treated as coming from a fork.
/// </summary>
internal static class GitHubResponses
{
    private const int MaxDescriptionLength = 140;

    public static PullRequest PullRequest(Octokit.PullRequest pull) =>
        new(
            pull.Number,
            GetState(pull),
            RefSelector.IsCommit(pull.Head?.Sha ?? "") ? pull.Head!.Sha : throw NotUsable($"pull request {pull.Number} has no head commit"),
            pull.Base?.Ref ?? throw NotUsable($"pull request {pull.Number} has no target branch"),
            pull.User?.Login ?? "",
            pull.Head.Repository is null || pull.Base.Repository is null || pull.Head.Repository.Id != pull.Base.Repository.Id,
            RefSelector.IsCommit(pull.MergeCommitSha ?? "") ? pull.MergeCommitSha : null,
            pull.Locked
        )
        {
            Title = pull.Title ?? "",
        };

    private static PullRequestState GetState(Octokit.PullRequest pull)
    {
        if (pull.State.Value == Octokit.ItemState.Open)
        {
            return PullRequestState.Open;
        }

        return pull.Merged || pull.MergedAt is not null ? PullRequestState.Merged : PullRequestState.Closed;
    }

    /// <summary>Parses a merge queue ref. Returns null if the ref has a different format.</summary>
    public static QueuedMerge? Queued(Octokit.Reference reference, string target) =>
        reference.Ref?.Split("/pr-") is [.., var last]
        && int.TryParse(last.Split('-')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && RefSelector.IsCommit(reference.Object?.Sha ?? "")
            ? new(
                reference.Ref,
                new(number, PullRequestState.Open, reference.Object!.Sha, target, "", FromFork: false, MergeCommit: null, IsLocked: false)
            )
            : null;

    public static ForgeComment Comment(Octokit.IssueComment comment) => new(comment.Id, comment.Body ?? "", comment.HtmlUrl);

    public static Octokit.NewCommitStatus Status(CommitStatus status) =>
        new()
        {
            Context = status.Context,
            State = status.State switch
            {
                CommitState.Success or CommitState.Notice => Octokit.CommitState.Success,
                CommitState.Failure => Octokit.CommitState.Failure,
                _ => Octokit.CommitState.Pending,
            },
            Description = status.DescriptionWithin(MaxDescriptionLength),
            TargetUrl = status.Url,
        };

    /// <summary>Returns the number of the last page from the <c>Link</c> header, or null if the header has no such link.</summary>
    public static int? LastPage(Octokit.ApiInfo info)
    {
        if (!info.Links.TryGetValue("last", out var last))
        {
            return null;
        }

        var page = last.Query.TrimStart('?').Split('&').FirstOrDefault(part => part.StartsWith("page=", StringComparison.Ordinal));
        return int.TryParse(page?["page=".Length..], NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0
            ? number
            : null;
    }

    private static ForgeException NotUsable(string what) =>
        new(ForgeErrorKind.BadResponse, $"Ignored an invalid response from the Git provider: {what}.");
}
