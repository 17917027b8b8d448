namespace GitOpsOperator.Sync.Git.Network;

/// <summary>How <c>git</c> is told where a repository is.</summary>
/// <param name="Url">For its command line.</param>
/// <param name="Protocol">Its name in GIT_ALLOW_PROTOCOL.</param>
internal sealed record RemoteAddress(string Url, string Protocol)
{
    /// <param name="url">Where a server over http has the repository now; others are as the options say.</param>
    public static RemoteAddress Create(RepositoryOptions options, string url)
    {
        if (RepositoryUrl.IsSsh(url))
        {
            return Command(SshCommand.Arguments(options));
        }

        return RepositoryUrl.IsLocal(url) ? Command(["git", "%s", Escaped(RepositoryUrl.FolderOf(url))]) : new(url, new Uri(url).Scheme);
    }

    /// <summary>Has a word reach the command as it is.</summary>
    public static string Escaped(string word) =>
        word.Replace("%", "%%", StringComparison.Ordinal).Replace(" ", "% ", StringComparison.Ordinal);

    /// <summary>
    /// A command that git starts by itself and talks to (git-remote-ext). For ssh and for folders it would otherwise need a shell, which
    /// the image does not have.
    /// </summary>
    private static RemoteAddress Command(IEnumerable<string> words) => new($"ext::{string.Join(' ', words)}", "ext");
}
