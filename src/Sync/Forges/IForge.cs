namespace GitOpsOperator.Sync.Forges;

/// <summary>
/// Accesses one repository on a Git provider to read pull requests and to write comments and commit statuses. An <see cref="IForgeKind"/>
/// creates the implementation for each provider. Every method throws <see cref="ForgeException"/> if a request fails.
/// </summary>
public interface IForge
{
    /// <summary>The maximum length of a comment, in characters.</summary>
    int MaxCommentLength { get; }

    /// <summary>
    /// True if the provider can display validation findings as line annotations. If false, callers must omit the findings from the commit
    /// status.
    /// </summary>
    bool ShowsFindings => false;

    /// <summary>The ref is in the target repository, even for a pull request from a fork.</summary>
    string GetHeadRef(int number);

    /// <summary>If the provider cannot filter by branch, the result also includes pull requests for other branches.</summary>
    /// <param name="targetBranch">The short name of the branch.</param>
    Task<OpenPulls> ListOpenPullsAsync(string targetBranch, CancellationToken cancellationToken);

    /// <summary>
    /// Returns a small number of merged pull requests, with the most recently updated first. The result may also include pull requests that
    /// were closed without a merge.
    /// </summary>
    Task<IReadOnlyList<PullRequest>> ListRecentlyClosedPullsAsync(CancellationToken cancellationToken);

    /// <summary>The list is empty if the provider does not expose a merge queue.</summary>
    /// <param name="targetBranch">The short name of the branch.</param>
    Task<IReadOnlyList<QueuedMerge>> ListMergeQueueAsync(string targetBranch, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<QueuedMerge>>([]);

    /// <summary>Returns the current state of a pull request, or null if the pull request does not exist.</summary>
    Task<PullRequest?> FindPullAsync(int number, CancellationToken cancellationToken);

    /// <summary>
    /// Returns the operator's comment that starts with the given text, or null if no match is found. Comments from other accounts are
    /// ignored. The search reads a limited number of pages, starting with the oldest comments and continuing with the newest.
    /// </summary>
    Task<ForgeComment?> FindCommentAsync(int number, string prefix, CancellationToken cancellationToken);

    Task<ForgeComment> PostCommentAsync(int number, string body, CancellationToken cancellationToken);

    /// <returns>The current version of the comment, or null if the comment was deleted.</returns>
    Task<ForgeComment?> ReadCommentAsync(int number, long commentId, CancellationToken cancellationToken);

    /// <returns>The updated comment, or null if the comment was deleted.</returns>
    Task<ForgeComment?> EditCommentAsync(int number, long commentId, string body, CancellationToken cancellationToken);

    /// <summary>Sets a status on the head commit that was reviewed.</summary>
    /// <returns>
    /// False if the operator's account cannot set the status, for example on a commit in a fork. The review result then appears only in the
    /// pull request comment.
    /// </returns>
    async Task<bool> SetStatusAsync(PullRequest pull, CommitStatus status, CancellationToken cancellationToken)
    {
        await SetCommitStatusAsync(pull.Head, pull.Target, status, cancellationToken);
        return true;
    }

    /// <summary>Throws if the account certainly cannot set commit statuses on the branch.</summary>
    Task VerifyStatusPermissionAsync(string branch, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Returns the pull requests that contain a commit. Needed only for <see cref="PullRequest.MayBeRebased"/>.</summary>
    Task<List<int>> ListPullNumbersAsync(string commit, CancellationToken cancellationToken) => Task.FromResult<List<int>>([]);

    /// <param name="branch">The short name of the commit's branch, for providers that store statuses per branch.</param>
    Task SetCommitStatusAsync(string commit, string branch, CommitStatus status, CancellationToken cancellationToken);

    /// <summary>
    /// Returns an opaque value that identifies where a pull request's status is stored, such as a GitLab pipeline. If the value changes,
    /// the caller must set the status again. Returns null if the provider stores statuses on the commit.
    /// </summary>
    Task<string?> FindStatusTargetAsync(int number, CancellationToken cancellationToken) => Task.FromResult<string?>(null);

    /// <summary>Uses one request to return, for each pull request, a value that usually changes with its status target.</summary>
    Task<Dictionary<int, string>> ReadStatusActivityAsync(IReadOnlyList<PullRequest> pulls, CancellationToken cancellationToken) =>
        Task.FromResult<Dictionary<int, string>>([]);
}

/// <param name="Head">The commit to merge.</param>
/// <param name="Target">The short name of the target branch.</param>
/// <param name="FromFork">
/// True if the source branch is in another repository or a deleted repository. In that case, the author might not have write access to the
/// target repository.
/// </param>
/// <param name="MergeCommit">The commit that the merge added to the target branch, or null if the provider reports no such commit.</param>
/// <param name="IsLocked">True if the conversation is locked. A lock may also prevent the operator from commenting.</param>
public sealed record PullRequest(
    int Number,
    PullRequestState State,
    string Head,
    string Target,
    string Author,
    bool FromFork,
    string? MergeCommit,
    bool IsLocked
)
{
    /// <summary>The author's text. It can be empty if the caller does not need the title.</summary>
    public string Title { get; init; } = "";

    /// <summary>True if the account or the source branch belongs to a bot. See <see cref="Bots"/>.</summary>
    public bool IsFromBot { get; init; }

    /// <summary>A commit of the target branch from before the merge, or null if the provider reports none.</summary>
    public string? Base { get; init; }

    /// <summary>True if the target branch may have received a rebased copy of <see cref="MergeCommit"/>.</summary>
    public bool MayBeRebased { get; init; }
}

/// <summary>
/// An entry in a merge queue. The entry's commit combines the target branch, one pull request and all pull requests that are ahead in the
/// queue.
/// </summary>
/// <param name="Ref">The ref under which the provider stores the combined commit.</param>
/// <param name="Pull">The entry's pull request. Its head is set to the combined commit.</param>
public sealed record QueuedMerge(string Ref, PullRequest Pull);

public enum PullRequestState
{
    Open,
    Merged,

    /// <summary>The pull request was closed without a merge.</summary>
    Closed,
}

/// <param name="Url">The comment's web URL, or null if it is unknown.</param>
public sealed record ForgeComment(long Id, string Body, string? Url);

/// <summary>A status to report on a commit. Two statuses with the same content are equal.</summary>
/// <param name="Context">The name of the check. A commit has one status for each check name.</param>
/// <param name="Description">A single line of any length. The provider's client truncates the line to the provider's limit.</param>
/// <param name="Url">An optional link to the details.</param>
public sealed record CommitStatus(string Context, CommitState State, string Description, string? Url)
{
    /// <summary>The findings to display as line annotations if <see cref="IForge.ShowsFindings"/> is true.</summary>
    public ImmutableArray<Finding> Findings { get; init; } = [];

    public bool Equals(CommitStatus? other) =>
        other is not null
        && (Context, State, Description, Url) == (other.Context, other.State, other.Description, other.Url)
        && Findings.SequenceEqual(other.Findings);

    public override int GetHashCode() => HashCode.Combine(Context, State, Description, Url);

    /// <summary>Returns the description, truncated to the given length without splitting a grapheme cluster.</summary>
    public string TruncateDescription(int maxLength)
    {
        if (Description.Length <= maxLength)
        {
            return Description;
        }

        var graphemeStarts = StringInfo.ParseCombiningCharacters(Description);
        var cutIndex = graphemeStarts.Last(start => start < maxLength);
        return Description[..cutIndex] + "…";
    }
}

public enum CommitState
{
    Success,

    /// <summary>
    /// The pull request can be merged, but reviewers should first read the notice in the operator's review. If the Git provider has no
    /// equivalent state, the commit status is set to success.
    /// </summary>
    Notice,

    /// <summary>The result is not available yet. The operator updates the status when the review finishes.</summary>
    Pending,

    /// <summary>
    /// A user must act before the pull request can be merged. If the provider has no such state, the status is set to pending.
    /// </summary>
    ActionRequired,
    Failure,

    /// <summary>A rollout ended without a result. No provider counts this state as a success.</summary>
    Canceled,
}
