namespace GitOpsOperator.Sync.Forges.GitHub;

/// <summary>Supports github.com, and GitHub Enterprise on any host.</summary>
internal sealed class GitHubKind : IForgeKind
{
    public string Name => "github";

    public string ApiExample => "https://api.github.com/";

    public string RepositoryForm => "OWNER/NAME";

    public IReadOnlyList<string> PublicHosts { get; } = ["github.com"];

    public ForgePages Pages { get; } = new("commit", "blob", "pull");

    public (Uri Api, string Repository)? InferEndpoint(Uri repositoryUrl)
    {
        if (repositoryUrl.Scheme != Uri.UriSchemeHttps)
        {
            return null;
        }

        var path = repositoryUrl.AbsolutePath.Trim('/');
        path = path.EndsWith(".git", StringComparison.Ordinal) ? path[..^".git".Length] : path;
        return IsValidRepositoryName(path) ? (GetApiUrl(repositoryUrl), path) : null;
    }

    public bool IsValidRepositoryName(string repository) => repository.Split('/') is [{ Length: > 0 }, { Length: > 0 }];

    public IEnumerable<string> ValidateApp(ForgeAppOptions app)
    {
        if (app.Id.Length == 0 || !app.Id.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '.'))
        {
            yield return $"id: invalid GitHub App ID '{app.Id}'. Copy the ID from the App's settings page";
        }

        if (app.Installation <= 0)
        {
            yield return $"installation: invalid installation ID {app.Installation}. "
                + "Copy the ID from the URL of the installation's settings page";
        }

        if (app.PrivateKeyFile.Length == 0)
        {
            yield return "privateKeyFile: missing value. Specify the path of the .pem file that GitHub generated for the App";
        }
    }

    public IForge Open(ForgeOptions options, TimeProvider time) => new GitHubForge(options, time);

    public ITokenSource? OpenAppTokens(ForgeOptions options, TimeProvider time) =>
        options.App is { } app ? new GitHubAppTokens(app, new GitHubConnection(options, time, network: null).App!) : null;

    private Uri GetApiUrl(Uri repositoryUrl)
    {
        if (repositoryUrl.Host == "github.com")
        {
            return new(ApiExample);
        }

        // GitHub Enterprise Cloud with data residency serves its API on a separate host. GitHub Enterprise Server serves its API under a
        // path on the same host.
        return repositoryUrl.Host.EndsWith(".ghe.com", StringComparison.OrdinalIgnoreCase)
            ? new($"https://api.{repositoryUrl.Host}/")
            : new($"https://{repositoryUrl.Authority}/api/v3/");
    }
}
