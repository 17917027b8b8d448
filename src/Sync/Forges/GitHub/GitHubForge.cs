using Octokit;

namespace GitOpsOperator.Sync.Forges.GitHub;

/// <summary>Accesses a repository on GitHub or GitHub Enterprise Server through Octokit.</summary>
internal sealed class GitHubForge : IForge
{
    private const int PageSize = 100;
    private const int RecentlyClosed = 30;

    /// <summary>
    /// The maximum number of pages to search for the operator's comment. The search reads the first page and then the last pages. If the
    /// operator had to post its comment again, the comment is near the end of the list.
    /// </summary>
    private const int MaxCommentPages = 20;

    private readonly GitHubConnection _connection;
    private readonly GitHubClient _client;
    private readonly string _owner;
    private readonly string _name;
    private readonly GitHubChecks? _checks;

    /// <param name="network">The innermost HTTP handler, which tests can replace.</param>
    public GitHubForge(ForgeOptions options, TimeProvider time, HttpMessageHandler? network = null)
    {
        if (options.Repository.Split('/') is not [{ Length: > 0 } owner, { Length: > 0 } name])
        {
            throw new ArgumentException(
                $"Invalid repository name '{Redaction.Printable(options.Repository)}'. Use the format OWNER/NAME.",
                nameof(options)
            );
        }

        _owner = owner;
        _name = name;
        _connection = new(options, time, network);
        _client = new(_connection.Octokit);
        _checks = options.App is null ? null : new(_connection, owner, name);
    }

    /// <summary>The comment length limit that GitHub documents.</summary>
    public int MaxCommentLength => 65_536;

    public bool ShowsFindings => _checks is not null;

    public string HeadRef(int number) => $"refs/pull/{number}/head";

    public async Task<OpenPulls> ListOpenAsync(string target, CancellationToken cancellationToken)
    {
        // Sort pull requests from oldest to newest, so that opening a pull request changes only the last page.
        var request = new PullRequestRequest
        {
            State = ItemStateFilter.Open,
            Base = target,
            SortProperty = PullRequestSort.Created,
            SortDirection = SortDirection.Ascending,
        };
        var found = new OpenPulls();
        for (var page = 1; ; page++)
        {
            var options = new ApiOptions
            {
                StartPage = page,
                PageSize = PageSize,
                PageCount = 1,
            };
            var pulls = await PullsAsync(request, options, cancellationToken);
            if (!found.Add(pulls.Select(pull => (pull.Number, (PullRequest?)pull))) || pulls.Count < PageSize)
            {
                return found;
            }
        }
    }

    public Task<IReadOnlyList<PullRequest>> RecentlyClosedAsync(CancellationToken cancellationToken) =>
        PullsAsync(
            new()
            {
                State = ItemStateFilter.Closed,
                SortProperty = PullRequestSort.Updated,
                SortDirection = SortDirection.Descending,
            },
            new()
            {
                StartPage = 1,
                PageSize = RecentlyClosed,
                PageCount = 1,
            },
            cancellationToken
        );

    /// <summary>
    /// Returns the entries of the merge queue. GitHub stores each entry in a branch that is named after the target branch, the pull request
    /// and the preceding commit.
    /// </summary>
    public Task<IReadOnlyList<QueuedMerge>> QueuedAsync(string target, CancellationToken cancellationToken)
    {
        var branch = string.Join('/', target.Split('/').Select(Uri.EscapeDataString));
        var uri = new Uri(
            $"repos/{Uri.EscapeDataString(_owner)}/{Uri.EscapeDataString(_name)}/git/matching-refs/heads/gh-readonly-queue/{branch}/pr-",
            UriKind.Relative
        );
        return _connection.CallAsync(
            () => _connection.Octokit.Get<List<Reference>>(uri, new Dictionary<string, string>()),
            IReadOnlyList<QueuedMerge> (answer) =>
                [.. answer.Body.Select(reference => GitHubResponses.Queued(reference, target)).OfType<QueuedMerge>()],
            cancellationToken
        );
    }

    public Task<PullRequest?> FindAsync(int number, CancellationToken cancellationToken) =>
        ExistingAsync(() => _client.PullRequest.Get(_owner, _name, number), GitHubResponses.PullRequest, cancellationToken);

    public async Task<ForgeComment?> FindCommentAsync(int number, string start, CancellationToken cancellationToken)
    {
        var login = await _connection.LoginAsync(cancellationToken);
        var (comments, last) = await CommentsAsync(number, 1, cancellationToken);
        if (Ours(comments) is { } early)
        {
            return early;
        }

        for (var page = last; page > Math.Max(1, last - MaxCommentPages + 1); page--)
        {
            (comments, _) = await CommentsAsync(number, page, cancellationToken);
            if (Ours(comments) is { } late)
            {
                return late;
            }
        }

        return null;

        ForgeComment? Ours(IEnumerable<(string Author, ForgeComment Comment)> page) =>
            page.Where(entry =>
                    string.Equals(entry.Author, login, StringComparison.OrdinalIgnoreCase)
                    && entry.Comment.Body.StartsWith(start, StringComparison.Ordinal)
                )
                .Select(entry => entry.Comment)
                .FirstOrDefault();
    }

    public async Task<ForgeComment> CommentAsync(int number, string body, CancellationToken cancellationToken) =>
        await _connection.CallAsync(
            () => _client.Issue.Comment.Create(_owner, _name, number, body),
            GitHubResponses.Comment,
            cancellationToken
        );

    public Task<ForgeComment?> ReadCommentAsync(int number, long comment, CancellationToken cancellationToken) =>
        ExistingAsync(() => _client.Issue.Comment.Get(_owner, _name, comment), GitHubResponses.Comment, cancellationToken);

    public Task<ForgeComment?> EditCommentAsync(int number, long comment, string body, CancellationToken cancellationToken) =>
        ExistingAsync(() => _client.Issue.Comment.Update(_owner, _name, comment, body), GitHubResponses.Comment, cancellationToken);

    public async Task<bool> SetStatusAsync(PullRequest pull, CommitStatus status, CancellationToken cancellationToken) =>
        (_checks is not null && await _checks.TrySetAsync(pull.Head, status, cancellationToken))
        || await _connection.CallAsync(
            () => _client.Repository.Status.Create(_owner, _name, pull.Head, GitHubResponses.Status(status)),
            _ => true,
            cancellationToken
        );

    /// <returns>The result, or null if the resource does not exist.</returns>
    private async Task<TResult?> ExistingAsync<TAnswer, TResult>(
        Func<Task<TAnswer>> call,
        Func<TAnswer, TResult> read,
        CancellationToken cancellationToken
    )
        where TResult : class
    {
        try
        {
            return await _connection.CallAsync(call, read, cancellationToken);
        }
        catch (ForgeException e) when (e.Kind == ForgeErrorKind.NotFound)
        {
            return null;
        }
    }

    private Task<IReadOnlyList<PullRequest>> PullsAsync(
        PullRequestRequest request,
        ApiOptions options,
        CancellationToken cancellationToken
    ) =>
        _connection.CallAsync(
            () => _client.PullRequest.GetAllForRepository(_owner, _name, request, options),
            IReadOnlyList<PullRequest> (answer) => [.. answer.Select(GitHubResponses.PullRequest)],
            cancellationToken
        );

    private Task<(IReadOnlyList<(string Author, ForgeComment Comment)> Comments, int LastPage)> CommentsAsync(
        int number,
        int page,
        CancellationToken cancellationToken
    )
    {
        var uri = new Uri($"repos/{Uri.EscapeDataString(_owner)}/{Uri.EscapeDataString(_name)}/issues/{number}/comments", UriKind.Relative);
        var parameters = new Dictionary<string, string> { ["per_page"] = $"{PageSize}", ["page"] = $"{page}" };
        return _connection.CallAsync(
            () => _connection.Octokit.Get<List<IssueComment>>(uri, parameters),
            answer =>
                (
                    (IReadOnlyList<(string, ForgeComment)>)
                        [.. answer.Body.Select(comment => (comment.User?.Login ?? "", GitHubResponses.Comment(comment)))],
                    GitHubResponses.LastPage(answer.HttpResponse.ApiInfo) ?? page
                ),
            cancellationToken
        );
    }
}
