namespace GitOpsOperator.Sync.Forges.Gitea;

/// <summary>Accesses a repository on Gitea or Forgejo. The endpoints that this class uses are identical on both.</summary>
internal sealed class GiteaForge : IForge
{
    /// <summary>The requested page size. A server may return smaller pages, so only an empty page marks the end of a list.</summary>
    private const int PageSize = 50;

    private const int MaxRecentlyClosed = 30;

    private static readonly ForgeApiConventions ApiConventions = new(
        "Gitea",
        "Authorization",
        "token ",
        "x-ratelimit-",
        "Grant the token the read:user, write:issue and write:repository scopes. The token's user also needs write access to the repository"
    );

    private readonly ForgeApi _api;
    private readonly string _repositoryPath;

    public GiteaForge(ForgeOptions options, TimeProvider time, HttpMessageHandler? network = null)
    {
        _api = new(options, ApiConventions, time, network);
        _repositoryPath = $"repos/{string.Join('/', options.Repository.Split('/').Select(Uri.EscapeDataString))}";
    }

    /// <summary>Gitea documents no limit. This value matches the other providers and is enough for a readable comment.</summary>
    public int MaxCommentLength => 65_536;

    public string GetHeadRef(int number) => $"refs/pull/{number}/head";

    /// <summary>Lists the open pull requests for all target branches, because no branch filter works on both Gitea and Forgejo.</summary>
    public async Task<OpenPulls> ListOpenPullsAsync(string targetBranch, CancellationToken cancellationToken)
    {
        var openPulls = new OpenPulls();
        for (var page = 1; ; page++)
        {
            var pulls = await ListPullsAsync($"state=open&sort=oldest&limit={PageSize}&page={page}", cancellationToken);
            var shouldReadNextPage = openPulls.AddPageAndCheckForMore(
                pulls.Select((pull, index) => (GetNumberOrPlaceholder(pull, index), pull?.ToPullRequest()))
            );
            if (!shouldReadNextPage)
            {
                return openPulls;
            }
        }
    }

    public async Task<IReadOnlyList<PullRequest>> ListRecentlyClosedPullsAsync(CancellationToken cancellationToken)
    {
        var pulls = await ListPullsAsync($"state=closed&sort=recentupdate&limit={MaxRecentlyClosed}&page=1", cancellationToken);
        return [.. pulls.Select(pull => pull?.ToPullRequest()).OfType<PullRequest>()];
    }

    public async Task<PullRequest?> FindPullAsync(int number, CancellationToken cancellationToken) =>
        (
            await _api.FindAsync<GiteaPull>(HttpMethod.Get, $"{_repositoryPath}/pulls/{number}", body: null, cancellationToken)
        )?.ToPullRequest();

    /// <summary>Searches for the operator's comment. Gitea returns all comments in a single response.</summary>
    public async Task<ForgeComment?> FindCommentAsync(int number, string prefix, CancellationToken cancellationToken)
    {
        var login = await _api.ReadLoginAsync<GiteaUser>(user => user.Login!, cancellationToken);
        var comments = await _api.SendRequestAsync<List<GiteaComment>>(
            HttpMethod.Get,
            GetCommentsPath(number),
            body: null,
            cancellationToken
        );
        var operatorComments = comments.Where(comment => string.Equals(comment.User?.Login, login, StringComparison.OrdinalIgnoreCase));
        return operatorComments.FirstOrDefault(comment => (comment.Body ?? "").StartsWith(prefix, StringComparison.Ordinal))?.ToComment();
    }

    public async Task<ForgeComment> PostCommentAsync(int number, string body, CancellationToken cancellationToken) =>
        (await _api.SendRequestAsync<GiteaComment>(HttpMethod.Post, GetCommentsPath(number), new { body }, cancellationToken)).ToComment();

    public async Task<ForgeComment?> ReadCommentAsync(int number, long commentId, CancellationToken cancellationToken) =>
        (await _api.FindAsync<GiteaComment>(HttpMethod.Get, GetCommentPath(commentId), body: null, cancellationToken))?.ToComment();

    public async Task<ForgeComment?> EditCommentAsync(int number, long commentId, string body, CancellationToken cancellationToken) =>
        (await _api.FindAsync<GiteaComment>(HttpMethod.Patch, GetCommentPath(commentId), new { body }, cancellationToken))?.ToComment();

    public async Task SetCommitStatusAsync(string commit, string branch, CommitStatus status, CancellationToken cancellationToken)
    {
        var state = status.State switch
        {
            CommitState.Success or CommitState.Notice => "success",
            CommitState.Failure => "failure",
            CommitState.Canceled => "error",
            _ => "pending",
        };
        var body = new
        {
            state,
            context = status.Context,
            description = status.Description,
            target_url = status.Url,
        };
        var response = await _api.SendRequestAsync(HttpMethod.Post, $"{_repositoryPath}/statuses/{commit}", body, cancellationToken);
        if ((int)response.Status >= 300)
        {
            throw _api.CreateException(response);
        }
    }

    /// <summary>An unreadable row has no number. Its placeholder is never positive, so it cannot collide with a real number.</summary>
    private static int GetNumberOrPlaceholder(GiteaPull? row, int rowIndex) => row?.Number ?? -rowIndex;

    private string GetCommentsPath(int number) => $"{_repositoryPath}/issues/{number}/comments";

    private string GetCommentPath(long id) => $"{_repositoryPath}/issues/comments/{id}";

    private Task<GiteaPullPage> ListPullsAsync(string query, CancellationToken cancellationToken) =>
        _api.SendRequestAsync<GiteaPullPage>(HttpMethod.Get, $"{_repositoryPath}/pulls?{query}", body: null, cancellationToken);
}
