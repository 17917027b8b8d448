namespace GitOpsOperator.Sync.Forges;

/// <param name="repository">The URL of the repository's home page, without a trailing slash.</param>
public sealed class ForgeLinks(string repository, ForgePages pages)
{
    /// <param name="kindName">The configured type of Git provider, or null. The type is required for self-hosted servers.</param>
    /// <returns>
    /// The link builder, or null if links cannot be built. Links are unavailable for a local folder, an unknown provider and an SSH URL of
    /// a self-hosted server.
    /// </returns>
    public static ForgeLinks? FromUrl(string repositoryUrl, string? kindName)
    {
        if (!Uri.TryCreate(RepositoryUrl.Normalize(repositoryUrl), UriKind.Absolute, out var url) || url.IsFile)
        {
            return null;
        }

        var path = RemoveGitSuffix(url.AbsolutePath.Trim('/'));
        if (ForgeFactory.Kinds.FirstOrDefault(forgeKind => forgeKind.PublicHosts.Contains(url.Host)) is { } publicKind)
        {
            return new($"https://{url.Host}/{path}", publicKind.Pages);
        }

        var configuredKind = ForgeFactory.Kinds.FirstOrDefault(forgeKind => forgeKind.Name == kindName);
        var isWebUrl = url.Scheme is "https" or "http";
        return isWebUrl && configuredKind is not null ? new($"{url.Scheme}://{url.Authority}/{path}", configuredKind.Pages) : null;
    }

    private static string RemoveGitSuffix(string path) => path.EndsWith(".git", StringComparison.Ordinal) ? path[..^".git".Length] : path;

    public string GetCommitUrl(string commit) => $"{repository}/{pages.Commit}/{commit}";

    /// <param name="path">The path relative to the repository root.</param>
    public string GetFileUrl(string commit, string path) =>
        $"{repository}/{pages.File}/{commit}/{string.Join('/', path.Split('/').Select(Uri.EscapeDataString))}";

    /// <param name="line">The line number, starting at 1. All supported providers use the same anchor format.</param>
    public string GetLineUrl(string commit, string path, int line) =>
        string.Create(CultureInfo.InvariantCulture, $"{GetFileUrl(commit, path)}#L{line}");

    public string GetPullUrl(int number) => string.Create(CultureInfo.InvariantCulture, $"{repository}/{pages.Pull}/{number}");
}
