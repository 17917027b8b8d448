namespace GitOpsOperator.Sync.Forges.GitLab;

/// <summary>
/// Supports gitlab.com and self-managed GitLab. If GitLab is installed under a URL subpath, the API URL must be configured explicitly. In a
/// repository URL, the subpath cannot be distinguished from a GitLab group.
/// </summary>
internal sealed class GitLabKind : IForgeKind
{
    public string Name => "gitlab";

    public string ApiExample => "https://gitlab.example/api/v4/";

    public string RepositoryForm => "GROUP/…/NAME";

    public IReadOnlyList<string> PublicHosts { get; } = ["gitlab.com"];

    public ForgePages Pages { get; } = new("-/commit", "-/blob", "-/merge_requests");

    public (Uri Api, string Repository)? InferEndpoint(Uri repositoryUrl)
    {
        if (repositoryUrl.Scheme != Uri.UriSchemeHttps)
        {
            return null;
        }

        var projectPath = ForgePath.FromUrl(repositoryUrl);
        return IsValidRepositoryName(projectPath) ? (new Uri($"https://{repositoryUrl.Authority}/api/v4/"), projectPath) : null;
    }

    public bool IsValidRepositoryName(string repository) =>
        repository.Split('/') is { Length: > 1 } parts && Array.TrueForAll(parts, part => part.Length > 0);

    public IForge Open(ForgeOptions options, TimeProvider time) => new GitLabForge(options, time);
}
