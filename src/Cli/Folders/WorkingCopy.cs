using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Cli.Folders;

/// <summary>A local Git checkout.</summary>
/// <param name="root">The directory that contains <c>.git</c>.</param>
internal sealed class WorkingCopy(string root)
{
    /// <summary>Returns the checkout that contains a folder or file, or null if the path is not in a checkout.</summary>
    public static WorkingCopy? Find(string path)
    {
        for (var folder = new DirectoryInfo(RealPath.Resolve(path)); folder is not null; folder = folder.Parent)
        {
            var dotGitPath = Path.Combine(folder.FullName, ".git");
            if (Directory.Exists(dotGitPath) || File.Exists(dotGitPath))
            {
                return new(folder.FullName);
            }
        }

        return null;
    }

    public bool MatchesUrl(string url) =>
        ReadRemoteUrls().Append(root).Any(remote => RepositoryUrl.GetIdentity(remote) == RepositoryUrl.GetIdentity(url));

    /// <summary>Returns the path of a folder or file relative to the checkout's root. The path of the root itself is empty.</summary>
    public string GetRelativePath(string path)
    {
        var relativePath = Path.GetRelativePath(root, RealPath.Resolve(path));
        return relativePath == "." ? "" : relativePath.Replace(Path.DirectorySeparatorChar, '/');
    }

    public string Root => root;

    /// <inheritdoc cref="CheckoutHistory.HeadContainsCommit"/>
    public bool Contains(string commit) => CheckoutHistory.HeadContainsCommit(root, commit);

    public IEnumerable<string> ReadRemoteUrls()
    {
        if (!File.Exists(ConfigurationPath))
        {
            yield break;
        }

        foreach (var line in File.ReadLines(ConfigurationPath))
        {
            if (line.Split('=', count: 2, StringSplitOptions.TrimEntries) is ["url" or "pushurl", var url])
            {
                yield return url;
            }
        }
    }

    /// <summary>
    /// The path of the checkout's Git configuration file. A linked worktree uses the configuration of the main worktree. The
    /// <c>commondir</c> file points to the main worktree's Git directory.
    /// </summary>
    private string ConfigurationPath
    {
        get
        {
            const string GitDirPrefix = "gitdir:";
            var dotGitPath = Path.Combine(root, ".git");
            var dotGitContent = File.Exists(dotGitPath) ? File.ReadAllText(dotGitPath) : "";
            if (!dotGitContent.StartsWith(GitDirPrefix, StringComparison.Ordinal))
            {
                return Path.Combine(dotGitPath, "config");
            }

            var gitDirectory = Path.Combine(root, dotGitContent[GitDirPrefix.Length..].Trim());
            var commonFile = Path.Combine(gitDirectory, "commondir");
            var commonDirectory = File.Exists(commonFile) ? File.ReadAllText(commonFile).Trim() : "";
            return Path.Combine(gitDirectory, commonDirectory, "config");
        }
    }
}
