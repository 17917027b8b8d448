using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Monitoring.Migration;

/// <summary>The location from which the operator reads the converted manifests.</summary>
/// <param name="Folder">The manifest folder, relative to the root of the repository.</param>
internal sealed record TargetRepository(string Url, string Ref, string Folder)
{
    private const string SymbolicRefPrefix = "ref: ";
    private const string LinkedCheckoutPrefix = "gitdir: ";

    /// <exception cref="CommandException">The URL contains credentials, or the folder is not on a branch of a Git checkout.</exception>
    public static TargetRepository Locate(string url, string manifestFolder)
    {
        if (Uri.TryCreate(url, UriKind.Absolute, out var uri) && uri is { Scheme: "http" or "https", UserInfo.Length: > 0 })
        {
            throw new CommandException("--repository: the URL contains credentials. Remove them, and set tokenFile (see docs/install.md)");
        }

        var folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(manifestFolder));
        var root = FindCheckoutRoot(folder);
        if (root is null)
        {
            throw new CommandException(
                $"{manifestFolder} is not in a Git checkout. Run the command in a clone of the repository, or set --manifests"
            );
        }

        var relativePath = Path.GetRelativePath(root, folder).Replace(Path.DirectorySeparatorChar, '/');
        return new(url, ReadBranch(root), relativePath == "." ? "" : relativePath);
    }

    private static string ReadBranch(string root)
    {
        // In a worktree or a submodule, .git is a file that points to the real directory.
        var gitPath = Path.Combine(root, ".git");
        var directory = File.Exists(gitPath) ? Path.Combine(root, ReadTextAfterPrefix(gitPath, LinkedCheckoutPrefix) ?? "") : gitPath;
        return ReadTextAfterPrefix(Path.Combine(directory, "HEAD"), SymbolicRefPrefix)
            ?? throw new CommandException($"{root} is not on a branch. Check out the branch that the operator should track");
    }

    private static string? FindCheckoutRoot(string folder)
    {
        string? directory = folder;
        while (directory is not null && !Path.Exists(Path.Combine(directory, ".git")))
        {
            directory = Path.GetDirectoryName(directory);
        }

        return directory;
    }

    private static string? ReadTextAfterPrefix(string file, string prefix)
    {
        var content = File.ReadAllText(file).Trim();
        return content.StartsWith(prefix, StringComparison.Ordinal) ? content[prefix.Length..] : null;
    }
}
