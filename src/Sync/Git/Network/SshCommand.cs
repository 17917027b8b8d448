using System.Globalization;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>
/// How the ssh client is called: with the one key and the known hosts that the configuration names, and with nothing of the user's or the
/// machine's. Both files are read by ssh itself at each call, so rotated ones are used at once.
/// </summary>
internal static partial class SshCommand
{
    /// <summary>Returns the words of the command, for <see cref="RemoteAddress"/>.</summary>
    public static IReadOnlyList<string> Arguments(RepositoryOptions options)
    {
        var seconds = string.Create(CultureInfo.InvariantCulture, $"{Math.Max(1, (int)options.NetworkTimeout.TotalSeconds)}");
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
            $"ConnectTimeout={seconds}",
            $"ServerAliveInterval={seconds}",
            "SendEnv=GIT_PROTOCOL",
        ];
        return
        [
            .. (string[])["ssh", "-F", "/dev/null", "-i", options.SshKeyFile!],
            .. settings.SelectMany(setting => (string[])["-o", setting]),
            .. (string[])["-p", url.IsDefaultPort || url.Port < 0 ? "22" : $"{url.Port}", $"{url.UserInfo}@{url.Host}"],
            // The shell on the other side reads these two as one line.
            .. (string[])["%S", $"'{RemoteAddress.Escaped(PathOf(options.Url))}'"],
        ];
    }

    /// <summary>The path as it is written: Azure DevOps reads <c>%20</c> itself. Before a home folder there is no slash.</summary>
    private static string PathOf(string url)
    {
        var path = url[url.IndexOf('/', "ssh://".Length)..];
        return path.StartsWith("/~", StringComparison.Ordinal) ? path[1..] : path;
    }

    /// <summary>Whether a file's path can stand in the command and in ssh's own options as it is.</summary>
    public static bool IsUsable(string path) => PlainPath().IsMatch(path);

    /// <summary>Returns what kind of error ssh itself speaks of; null where it is none of ssh's.</summary>
    public static SyncErrorKind? Kind(string said)
    {
        bool Says(string text) => said.Contains(text, StringComparison.OrdinalIgnoreCase);
        if (
            Says("permission denied")
            || Says("host key verification failed")
            || Says("UNPROTECTED PRIVATE KEY")
            || Says("invalid format")
            || Says("error in libcrypto")
        )
        {
            return SyncErrorKind.Auth;
        }

        if (Says("does not appear to be a git repository") || Says("repository not found") || Says("no such file or directory"))
        {
            return SyncErrorKind.NotFound;
        }

        if (
            Says("connection refused")
            || Says("timed out")
            || Says("could not resolve")
            || Says("no route")
            || Says("connection closed")
            || Says("connection reset")
        )
        {
            return SyncErrorKind.Unreachable;
        }

        return null;
    }

    [GeneratedRegex(@"\A/[A-Za-z0-9._/+@-]+\z")]
    private static partial Regex PlainPath();
}
