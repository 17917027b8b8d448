namespace GitOpsOperator.Sync.Git.Network;

/// <summary>The address of a remote repository in the form that is passed to <c>git</c>.</summary>
/// <param name="Protocol">The transport's name in GIT_ALLOW_PROTOCOL.</param>
internal sealed record RemoteAddress(string Url, string Protocol)
{
    /// <param name="url">The URL after redirects for an HTTP server, or the configured URL for other transports.</param>
    public static RemoteAddress Create(RepositoryOptions options, string url)
    {
        if (RepositoryUrl.IsSsh(url))
        {
            return FromCommand(SshCommand.BuildArguments(options));
        }

        return RepositoryUrl.IsLocal(url)
            ? FromCommand(["git", "%s", Escape(RepositoryUrl.GetFolder(url))])
            : new(url, new Uri(url).Scheme);
    }

    /// <summary>Escapes an argument so that git-remote-ext passes it to the command unchanged.</summary>
    public static string Escape(string argument) =>
        argument.Replace("%", "%%", StringComparison.Ordinal).Replace(" ", "% ", StringComparison.Ordinal);

    /// <summary>
    /// Creates an address that makes Git run a command directly (see git-remote-ext). Git's normal SSH and local transports require a
    /// shell, and the container image has no shell.
    /// </summary>
    private static RemoteAddress FromCommand(IEnumerable<string> arguments) => new($"ext::{string.Join(' ', arguments)}", "ext");
}
