namespace GitOpsOperator.Sync.Forges.Gitea;

/// <summary>A pull request in the API format of Gitea and Forgejo. Any field may be missing.</summary>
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
    string? Title,
    string? MergeBase
)
{
    /// <summary>Returns null without a head commit or target branch. Other missing or invalid fields get the safer value.</summary>
    public PullRequest? ToPullRequest()
    {
        var headCommit = Head?.Sha ?? "";
        if (!RefSelector.IsCommit(headCommit) || Base?.Ref is null)
        {
            return null;
        }

        var mergeCommit = RefSelector.IsCommit(MergeCommitSha ?? "") ? MergeCommitSha : null;
        return new(Number, GetState(), headCommit, Base.Ref, User?.Login ?? "", IsFromOutside, mergeCommit, IsLocked)
        {
            Title = Title ?? "",
            IsFromBot = Bots.IsBot(User?.Login, Head?.Ref),
            Base = MergeBase,
        };
    }

    private PullRequestState GetState()
    {
        if (State == "open")
        {
            return PullRequestState.Open;
        }

        return Merged ? PullRequestState.Merged : PullRequestState.Closed;
    }

    /// <summary>
    /// True if the pull request is from a fork or has no source branch. With AGit (<c>git push origin HEAD:refs/for/main</c>), any user
    /// with read access can open a pull request without a branch. Gitea then reports the target repository as the head repository.
    /// </summary>
    private bool IsFromOutside =>
        Head?.Repo is null
        || Head.RepoId != Base?.RepoId
        || Flow != 0
        || Head.Ref is null or ""
        || Head.Ref.StartsWith("refs/pull/", StringComparison.Ordinal);
}

/// <summary>Forgejo returns null in place of a pull request that it cannot load.</summary>
internal sealed class GiteaPullPage : List<GiteaPull?>, IIdentified
{
    public bool HasIdentifier => true;
}

internal sealed record GiteaBranch(string? Ref, string? Sha, long RepoId, GiteaRepository? Repo);

internal sealed record GiteaRepository(long Id);

internal sealed record GiteaUser(string? Login) : IIdentified
{
    public bool HasIdentifier => Login is { Length: > 0 };
}

internal sealed record GiteaComment(long Id, string? Body, string? HtmlUrl, GiteaUser? User) : IIdentified
{
    public bool HasIdentifier => Id > 0;

    public ForgeComment ToComment() => new(Id, Body ?? "", HtmlUrl);
}
