using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Cli;

/// <summary>A local Git checkout.</summary>
/// <param name="root">The directory that contains <c>.git</c>.</param>
internal sealed class WorkingCopy(string root)
{
    /// <summary>Returns the checkout that contains a folder or file, or null if the path is not in a checkout.</summary>
    public static WorkingCopy? Find(string path)
    {
        for (var folder = new DirectoryInfo(RealPath.Resolve(path)); folder is not null; folder = folder.Parent)
        {
            var git = Path.Combine(folder.FullName, ".git");
            if (Directory.Exists(git) || File.Exists(git))
            {
                return new(folder.FullName);
            }
        }

        return null;
    }

    public bool MatchesUrl(string url) =>
        ReadRemotes().Append(root).Any(remote => RepositoryUrl.GetIdentity(remote) == RepositoryUrl.GetIdentity(url));

    /// <summary>Returns the path of a folder or file relative to the checkout's root. The path of the root itself is empty.</summary>
    public string GetRelativePath(string path)
    {
        var relative = Path.GetRelativePath(root, RealPath.Resolve(path));
        return relative == "." ? "" : relative.Replace(Path.DirectorySeparatorChar, '/');
    }

    public string Root => root;

    /// <inheritdoc cref="CheckoutHistory.Contains"/>
    public bool Contains(string commit) => CheckoutHistory.Contains(root, commit);

    public IEnumerable<string> ReadRemotes() =>
        File.Exists(ConfigurationPath)
            ? from line in File.ReadLines(ConfigurationPath)
            let parts = line.Split('=', 2, StringSplitOptions.TrimEntries)
            where parts is ["url" or "pushurl", _]
            select parts[1]
            : [];

    /// <summary>
    /// The path of the checkout's Git configuration file. A linked worktree uses the configuration of the main worktree. The
    /// <c>commondir</c> file points to the main worktree's Git directory.
    /// </summary>
    private string ConfigurationPath
    {
        get
        {
            const string Link = "gitdir:";
            var git = Path.Combine(root, ".git");
            var text = File.Exists(git) ? File.ReadAllText(git) : "";
            if (!text.StartsWith(Link, StringComparison.Ordinal))
            {
                return Path.Combine(git, "config");
            }

            var gitDirectory = Path.Combine(root, text[Link.Length..].Trim());
            var commonFile = Path.Combine(gitDirectory, "commondir");
            return Path.Combine(gitDirectory, File.Exists(commonFile) ? File.ReadAllText(commonFile).Trim() : "", "config");
        }
    }
}
