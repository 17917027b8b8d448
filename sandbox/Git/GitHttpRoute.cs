using System.Text.RegularExpressions;

namespace GitOpsOperator.Sandbox.Git;

/// <summary>
/// Matches the three requests of Git's smart HTTP protocol. The server never serves files by path, which prevents path traversal.
/// </summary>
internal sealed partial record GitHttpRoute(string Repository, string Service, string Method)
{
    /// <summary>The PATH_INFO value for git http-backend.</summary>
    public string PathInfo => $"/{Repository}/{(Method == "GET" ? "info/refs" : Service)}";

    /// <summary>
    /// Returns the matching route. Returns null for any other request, or if the repository does not exist under the root.
    /// </summary>
    public static GitHttpRoute? Find(string root, string method, string path, string? service)
    {
        if (Pattern().Match(path) is not { Success: true } match)
        {
            return null;
        }

        var tail = match.Groups["tail"].Value;
        var requested = tail == "info/refs" ? service : tail;
        if (requested is not ("git-upload-pack" or "git-receive-pack") || method != (tail == "info/refs" ? "GET" : "POST"))
        {
            return null;
        }

        var repository = match.Groups["repository"].Value;
        var folder = new DirectoryInfo(Path.Combine(root, repository));
        return folder is { Exists: true, LinkTarget: null } && File.Exists(Path.Combine(folder.FullName, "HEAD"))
            ? new(repository, requested, method)
            : null;
    }

    [GeneratedRegex(
        @"\A/(?<repository>[A-Za-z0-9_][A-Za-z0-9._-]*)/(?<tail>info/refs|git-upload-pack|git-receive-pack)\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Pattern();
}
