namespace GitOpsOperator.Sync.Forges.GitHub;

internal sealed record GitHubPull(
    int Number,
    string? State,
    string? Title,
    GitHubBranch? Head,
    GitHubBranch? Base,
    GitHubUser? User,
    string? MergeCommitSha,
    string? MergedAt,
    bool? Merged,
    bool? Locked
)
{
    /// <summary>Converts the pull request. A pull request without a head repository is treated as coming from a fork.</summary>
    /// <returns>Null if a required field is missing.</returns>
    public PullRequest? ToPullRequest()
    {
        var headCommit = Head?.Sha ?? "";
        if (State is null || !RefSelector.IsCommit(headCommit) || Base?.Ref is null)
        {
            return null;
        }

        var isMerged = Merged ?? false;
        var closedState = isMerged || MergedAt is not null ? PullRequestState.Merged : PullRequestState.Closed;
        var state = State == "open" ? PullRequestState.Open : closedState;
        var sourceRepositoryId = Head?.Repo?.Id;
        var isFromFork = sourceRepositoryId is null || sourceRepositoryId != Base.Repo?.Id;
        var mergeCommit = RefSelector.IsCommit(MergeCommitSha ?? "") ? MergeCommitSha : null;
        return new(Number, state, headCommit, Base.Ref, User?.Login ?? "", isFromFork, mergeCommit, Locked ?? false)
        {
            Title = Title ?? "",
            IsFromBot = User?.Type == "Bot" || Bots.IsBot(User?.Login, Head?.Ref),
            Base = Base.Sha,
        };
    }
}

internal sealed record GitHubBranch(string? Sha, string? Ref, GitHubRepository? Repo);

internal sealed record GitHubRepository(long? Id);

internal sealed record GitHubUser(string? Login, string? Type) : IIdentified
{
    public bool HasIdentifier => Login is { Length: > 0 };
}

internal sealed record GitHubComment(long Id, string? Body, string? HtmlUrl, GitHubUser? User) : IIdentified
{
    public bool HasIdentifier => Id > 0;

    public ForgeComment ToComment() => new(Id, Body ?? "", HtmlUrl);
}

internal sealed record GitHubReference(string? Ref, GitHubObject? Object)
{
    /// <summary>Parses a merge queue ref. Returns null if the ref has a different format.</summary>
    public QueuedMerge? ToQueuedMerge(string targetBranch)
    {
        var commit = Object?.Sha ?? "";
        if (Ref is null || !RefSelector.IsCommit(commit))
        {
            return null;
        }

        var pullNumberText = Ref.Split("/pr-")[^1].Split('-')[0];
        if (!int.TryParse(pullNumberText, NumberStyles.None, CultureInfo.InvariantCulture, out var pullNumber))
        {
            return null;
        }

        return new(
            Ref,
            new PullRequest(
                pullNumber,
                PullRequestState.Open,
                commit,
                targetBranch,
                Author: "",
                FromFork: false,
                MergeCommit: null,
                IsLocked: false
            )
        );
    }
}

internal sealed record GitHubObject(string? Sha);

internal sealed record GitHubStatus(string? Context);

internal sealed record GitHubCombinedStatus(IReadOnlyList<GitHubStatus?>? Statuses) : IIdentified
{
    public bool HasIdentifier => Statuses is not null;
}

/// <summary>A GitHub App, which the API calls an integration.</summary>
internal sealed record GitHubIntegration(string? Slug) : IIdentified
{
    public bool HasIdentifier => Slug is { Length: > 0 };

    public string Login => $"{Slug}[bot]";
}

internal sealed record GitHubToken(string? Token, DateTimeOffset ExpiresAt) : IIdentified
{
    public bool HasIdentifier => Token is { Length: > 0 } && !Token.Any(char.IsControl);

    // The generated ToString method would print the token.
    public override string ToString() => $"installation token that expires at {ExpiresAt:O}";
}

internal sealed record GitHubCheckRun(long Id, string? Status, string? ExternalId, GitHubIntegration? App, GitHubCheckCounts? Output)
    : IIdentified
{
    public bool HasIdentifier => Id > 0;
}

internal sealed record GitHubCheckCounts(int? AnnotationsCount);

internal sealed record GitHubCheckRunList(IReadOnlyList<GitHubCheckRun?>? CheckRuns) : IIdentified
{
    public bool HasIdentifier => CheckRuns is not null;
}
