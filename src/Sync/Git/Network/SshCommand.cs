namespace GitOpsOperator.Sync.Git.Network;

/// <summary>
/// Builds the SSH client's command line. The client uses only the configured key file and known hosts file, and ignores the user-level and
/// system-level SSH configuration. The client reads the two files on every call, so rotated files take effect immediately.
/// </summary>
internal static partial class SshCommand
{
    public static IReadOnlyList<string> BuildArguments(RepositoryOptions options)
    {
        var timeoutSeconds = string.Create(CultureInfo.InvariantCulture, $"{Math.Max(1, (int)options.NetworkTimeout.TotalSeconds)}");
        var url = new Uri(options.Url);
        string[] settings =
        [
            "IdentitiesOnly=yes",
            "IdentityAgent=none",
            $"UserKnownHostsFile={options.KnownHostsFile}",
            "GlobalKnownHostsFile=/dev/null",
            "StrictHostKeyChecking=yes",
            "BatchMode=yes",
            "PasswordAuthentication=no",
            "KbdInteractiveAuthentication=no",
            "ClearAllForwardings=yes",
            $"ConnectTimeout={timeoutSeconds}",
            $"ServerAliveInterval={timeoutSeconds}",
            "SendEnv=GIT_PROTOCOL",
        ];
        var settingFlags = settings.SelectMany(setting => (string[])["-o", setting]);
        var port = url.IsDefaultPort || url.Port < 0 ? "22" : $"{url.Port}";
        var destination = $"{url.UserInfo}@{url.Host}";
        // The remote shell parses these two arguments as one command line.
        string[] remoteCommand = ["%S", $"'{RemoteAddress.Escape(GetRemoteRepositoryPath(options.Url))}'"];
        return ["ssh", "-F", "/dev/null", "-i", options.SshKeyFile!, .. settingFlags, "-p", port, destination, .. remoteCommand];
    }

    /// <summary>
    /// Returns the URL's path without decoding it, because Azure DevOps decodes <c>%20</c> on the server. Removes the leading slash from a
    /// path that starts with <c>/~</c>.
    /// </summary>
    private static string GetRemoteRepositoryPath(string url)
    {
        var path = url[url.IndexOf('/', "ssh://".Length)..];
        return path.StartsWith("/~", StringComparison.Ordinal) ? path[1..] : path;
    }

    /// <summary>Returns whether a file path is safe to use without quoting in the command and in SSH options.</summary>
    public static bool IsSafeUnquotedPath(string path) => PlainPathPattern().IsMatch(path);

    [GeneratedRegex(@"\A/[A-Za-z0-9._/+@-]+\z")]
    private static partial Regex PlainPathPattern();
}
