namespace GitOpsOperator.Sync.Forges.Gitea;

/// <summary>Supports Gitea and Forgejo on any host and under any URL subpath.</summary>
internal sealed class GiteaKind : IForgeKind
{
    public string Name => "gitea";

    public string ApiExample => "https://gitea.example/api/v1/";

    public string RepositoryForm => "OWNER/NAME";

    public IReadOnlyList<string> PublicHosts { get; } = ["codeberg.org"];

    public ForgePages Pages { get; } = new("commit", "src/commit", "pulls");

    public (Uri Api, string Repository)? InferEndpoint(Uri repositoryUrl)
    {
        if (repositoryUrl is not ({ Scheme: "https" } or { Scheme: "http", IsLoopback: true }))
        {
            return null;
        }

        if (ForgePath.FromUrl(repositoryUrl).Split('/') is not [.. var subpathSegments, var owner, var repositoryName])
        {
            return null;
        }

        var subpath = string.Concat(subpathSegments.Select(segment => segment + "/"));
        return (new Uri($"{repositoryUrl.Scheme}://{repositoryUrl.Authority}/{subpath}api/v1/"), $"{owner}/{repositoryName}");
    }

    public bool IsValidRepositoryName(string repository) => repository.Split('/') is [{ Length: > 0 }, { Length: > 0 }];

    public IForge Open(ForgeOptions options, TimeProvider time) => new GiteaForge(options, time);
}
