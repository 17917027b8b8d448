namespace GitOpsOperator.Sync.Forges.GitLab;

/// <param name="Iid">The merge request number that users see, which differs from the global ID.</param>
/// <param name="Sha">The head commit of the source branch, or null while GitLab is still determining it.</param>
/// <param name="SourceProjectId">The ID of the source project, or null if the fork was deleted.</param>
/// <param name="HeadPipeline">The latest pipeline, which may belong to an earlier commit. Lists of merge requests omit this field.</param>
internal sealed record GitLabMergeRequest(
    int Iid,
    string? State,
    string? Sha,
    string? SourceBranch,
    string? TargetBranch,
    long? SourceProjectId,
    long? TargetProjectId,
    string? MergeCommitSha,
    string? SquashCommitSha,
    bool? DiscussionLocked,
    GitLabUser? Author,
    string? Title,
    GitLabPipeline? HeadPipeline,
    GitLabDiffRefs? DiffRefs,
    GitLabPermissions? User
)
{
    /// <summary>Converts the merge request. Returns null if the head commit or the target branch is missing.</summary>
    public PullRequest? ToPullRequest()
    {
        if (Sha is null || !RefSelector.IsCommit(Sha) || TargetBranch is null)
        {
            return null;
        }

        var state = State switch
        {
            // GitLab reports "locked" while a merge is in progress.
            "opened" or "locked" => PullRequestState.Open,
            "merged" => PullRequestState.Merged,
            _ => PullRequestState.Closed,
        };
        var isFromFork = SourceProjectId is null || SourceProjectId != TargetProjectId;
        var commitIfMerged = MergeCommitSha ?? SquashCommitSha ?? Sha;
        var mergeCommit = state == PullRequestState.Merged ? commitIfMerged : null;
        return new(Iid, state, Sha, TargetBranch, Author?.Username ?? "", isFromFork, mergeCommit, DiscussionLocked ?? false)
        {
            Title = Title ?? "",
            IsFromBot = Bots.IsBot(Author?.Username, SourceBranch),
            Base = DiffRefs?.BaseSha,
            MayBeRebased = mergeCommit is not null && MergeCommitSha is null,
        };
    }
}

internal sealed record GitLabPermissions(bool? CanMerge);

internal sealed record GitLabDiffRefs(string? BaseSha);

internal sealed record GitLabUser(string? Username) : IIdentified
{
    public bool HasIdentifier => Username is { Length: > 0 };
}

internal sealed record GitLabProject(long Id, string? WebUrl, bool? OnlyAllowMergeIfPipelineSucceeds, bool? AllowMergeOnSkippedPipeline)
    : IIdentified
{
    public bool HasIdentifier => Id > 0;
}

/// <param name="System">True if GitLab generated the note, for example after a push.</param>
internal sealed record GitLabNote(long Id, string? Body, bool System, GitLabUser? Author) : IIdentified
{
    public bool HasIdentifier => Id > 0;
}

internal sealed record GitLabPipeline(long Id, string? Sha, string? Ref, long? ProjectId, string? Source, string? Status, string? StartedAt)
{
    /// <summary>True if GitLab created the pipeline only to hold commit statuses.</summary>
    public bool IsExternal => Source == "external";

    public bool IsForMergeRequest => Source == "merge_request_event";

    /// <summary>True for a merged results pipeline or a merge train pipeline.</summary>
    public bool IsForMergeResult => IsForMergeRequest && Ref?.Split('/') is [.., "merge" or "train"];

    public bool HasSucceeded => Status == "success";

    public bool IsSkipped => Status == "skipped";

    public bool HasFailedToStart => Status is "failed" or "canceled" && StartedAt is null && !IsExternal;
}

internal sealed record GitLabCommit(IReadOnlyList<string>? ParentIds);

internal sealed record GitLabStatus(long Id, string? Status, string? Name, string? Description, long? PipelineId);
