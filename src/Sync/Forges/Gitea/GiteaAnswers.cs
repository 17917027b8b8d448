using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Sync.Forges.Gitea;

/// <summary>As Gitea and Forgejo describe it; any part may be missing.</summary>
internal sealed record GiteaPull(
    int Number,
    string? State,
    bool Merged,
    string? MergeCommitSha,
    bool IsLocked,
    int Flow,
    GiteaUser? User,
    GiteaBranch? Head,
    GiteaBranch? Base,
    string? Title
)
{
    /// <summary>
    /// Null where it has no head that could be looked at. Whatever else is not what it should be is taken for the less trusted.
    /// </summary>
    public PullRequest? ToPullRequest() =>
        RefSelector.IsCommit(Head?.Sha ?? "") && Base?.Ref is not null
            ? new(
                Number,
                GetState(),
                Head!.Sha!,
                Base.Ref,
                User?.Login ?? "",
                IsFromOutside,
                RefSelector.IsCommit(MergeCommitSha ?? "") ? MergeCommitSha : null,
                IsLocked
            )
            {
                Title = Title ?? "",
            }
            : null;

    private PullRequestState GetState()
    {
        if (State == "open")
        {
            return PullRequestState.Open;
        }

        return Merged ? PullRequestState.Merged : PullRequestState.Closed;
    }

    /// <summary>
    /// Also where no branch is behind it: by AGit (<c>git push origin HEAD:refs/for/main</c>) whoever may read the repository proposes
    /// there, and the repository of the head is then said to be this one.
    /// </summary>
    private bool IsFromOutside =>
        Head?.Repo is null
        || Head.RepoId != Base?.RepoId
        || Flow != 0
        || Head.Ref is null or ""
        || Head.Ref.StartsWith("refs/pull/", StringComparison.Ordinal);
}

internal sealed record GiteaBranch(string? Ref, string? Sha, long RepoId, GiteaRepository? Repo);

internal sealed record GiteaRepository(long Id);

internal sealed record GiteaUser(string? Login) : IIdentified
{
    public bool IsIdentified => Login is { Length: > 0 };
}

internal sealed record GiteaComment(long Id, string? Body, string? HtmlUrl, GiteaUser? User) : IIdentified
{
    public bool IsIdentified => Id > 0;

    public ForgeComment ToComment() => new(Id, Body ?? "", HtmlUrl);
}
