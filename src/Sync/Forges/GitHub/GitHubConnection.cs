using System.Net;

namespace GitOpsOperator.Sync.Forges.GitHub;

/// <summary>Configures <see cref="ForgeApi"/> for GitHub, and authenticates with either a token file or a GitHub App.</summary>
internal sealed class GitHubConnection
{
    private string? _login;

    public GitHubConnection(ForgeOptions options, TimeProvider time, HttpMessageHandler? network)
    {
        _login = options.Login.Length > 0 ? options.Login : null;
        var permissions = options.App is null ? "pull requests and commit statuses" : "pull requests, commit statuses and checks";
        var conventions = new ForgeApiConventions(
            Name: "GitHub",
            TokenHeader: "Authorization",
            TokenPrefix: "Token ",
            RateLimitHeaders: "x-ratelimit-",
            Permissions: $"Grant the token write permission for {permissions}"
        )
        {
            FollowsRedirects = true,
        };
        var handler = new GitHubHandler(this, network ?? ForgeHttp.CreateNetworkHandler(options));
        var tokenFileApi = new ForgeApi(options, conventions, time, handler);
        if (options.App is null)
        {
            Api = tokenFileApi;
            return;
        }

        App = new GitHubApp(options.App, options.Api.Host, tokenFileApi, time);
        Api = new ForgeApi(tokenFileApi, App.InstallationCredentials);
    }

    public ForgeApi Api { get; }

    /// <summary>The GitHub App, or null if a token file is used.</summary>
    public GitHubApp? App { get; }

    public async Task<string> GetLoginAsync(CancellationToken cancellationToken)
    {
        if (App is null)
        {
            return await Api.ReadLoginAsync<GitHubUser>(user => user.Login!, cancellationToken);
        }

        return _login ??= await App.GetLoginAsync(cancellationToken);
    }

    /// <summary>
    /// Pins the GitHub API version, because newer API versions do not report a pull request's merge commit. Also repeats a request if
    /// GitHub does not recognize a new token yet. This handler runs below <see cref="ForgeHttp"/>, so such a retry starts no backoff.
    /// </summary>
    private sealed class GitHubHandler(GitHubConnection connection, HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            request.Headers.Accept.Add(new("application/vnd.github+json"));
            request.Headers.Add("X-GitHub-Api-Version", "2022-11-28");
            var response = await base.SendAsync(request, cancellationToken);
            while (
                response.StatusCode == HttpStatusCode.Unauthorized
                && connection.App is { } app
                && await app.TryWaitForTokenReplicationAsync(cancellationToken)
            )
            {
                response.Dispose();
                response = await base.SendAsync(request, cancellationToken);
            }

            return response;
        }
    }
}
