using System.Globalization;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Sync.Forges;

/// <summary>Addresses at which people find a repository on its forge.</summary>
/// <param name="repository">Its own page, without a slash at the end.</param>
public sealed class ForgeLinks(string repository, ForgePages pages)
{
    /// <param name="kind">Name of the kind of forge where the configuration says it, for hosts that are not known to everybody.</param>
    /// <returns>Null where the URL does not tell: a folder, an unknown forge, or one of which only the ssh server is known.</returns>
    public static ForgeLinks? FromUrl(string repositoryUrl, string? kind)
    {
        if (!Uri.TryCreate(RepositoryUrl.Normalize(repositoryUrl), UriKind.Absolute, out var url) || url.IsFile)
        {
            return null;
        }

        var path = url.AbsolutePath.Trim('/');
        path = path.EndsWith(".git", StringComparison.Ordinal) ? path[..^4] : path;
        if (ForgeFactory.Kinds.FirstOrDefault(forge => forge.PublicHosts.Contains(url.Host)) is { } known)
        {
            return new($"https://{url.Host}/{path}", known.Pages);
        }

        return url.Scheme is "https" or "http" && ForgeFactory.Kinds.FirstOrDefault(forge => forge.Name == kind) is { } configured
            ? new($"{url.Scheme}://{url.Authority}/{path}", configured.Pages)
            : null;
    }

    public string Commit(string commit) => $"{repository}/{pages.Commit}/{commit}";

    /// <param name="path">Below the repository's root.</param>
    public string File(string commit, string path) =>
        $"{repository}/{pages.File}/{commit}/{string.Join('/', path.Split('/').Select(Uri.EscapeDataString))}";

    /// <param name="line">From 1; every forge that is known here has the same mark for it.</param>
    public string Line(string commit, string path, int line) =>
        string.Create(CultureInfo.InvariantCulture, $"{File(commit, path)}#L{line}");

    public string Pull(int number) => string.Create(CultureInfo.InvariantCulture, $"{repository}/{pages.Pull}/{number}");
}
