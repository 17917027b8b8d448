using System.Text.RegularExpressions;

namespace GitOpsOperator.Sync.Git;

/// <summary>Which repositories may be named. An allowlist: git would also take its own protocol, and commands to run.</summary>
public static partial class RepositoryUrl
{
    /// <summary>Azure DevOps gives URLs to copy that begin with the organisation as a user name, which says nothing.</summary>
    private const string AzureHost = "dev.azure.com";

    /// <summary>The public forges by each of their names. None of them tells upper from lower case in a path.</summary>
    private static readonly Dictionary<string, string> PublicServers = new(StringComparer.Ordinal)
    {
        ["github.com"] = "github.com",
        ["ssh.github.com:443"] = "github.com",
        ["gitlab.com"] = "gitlab.com",
        ["altssh.gitlab.com:443"] = "gitlab.com",
        ["bitbucket.org"] = "bitbucket.org",
        ["altssh.bitbucket.org:443"] = "bitbucket.org",
        [AzureHost] = AzureHost,
        [$"ssh.{AzureHost}"] = AzureHost,
    };

    /// <summary>
    /// Returns what two URLs of the same repository have in common: host and path, however it is reached. A port counts where it is not the
    /// scheme's own, since another server may listen there.
    /// </summary>
    public static string IdentityOf(string url)
    {
        url = Normalize(url);
        if (!Uri.TryCreate(url, UriKind.Absolute, out var parsed) || parsed.IsFile)
        {
            return $"/{Trimmed(parsed?.LocalPath ?? url)}";
        }

        var server = parsed is { Scheme: "ssh", Port: 22 } ? parsed.Host : parsed.Authority;
        var path = Trimmed(parsed.AbsolutePath);
        if (!PublicServers.TryGetValue(server, out var forge))
        {
            return $"{server}/{path}";
        }

        if (forge == AzureHost && path.Split('/') is ["v3", var organisation, var project, var name] && IsSsh(url))
        {
            path = $"{organisation}/{project}/_git/{name}";
        }

        return $"{forge}/{path.ToLowerInvariant()}";
    }

    /// <summary>
    /// The one form of a URL that people write in several: <c>USER@HOST:PATH</c> becomes <c>ssh://USER@HOST/PATH</c>. What is no URL
    /// that is known here stays as it is.
    /// </summary>
    public static string Normalize(string url)
    {
        if (ScpForm().Match(url) is { Success: true } scp)
        {
            return $"ssh://{scp.Groups["login"].Value}/{scp.Groups["path"].Value}";
        }

        return
            Uri.TryCreate(url, UriKind.Absolute, out var parsed)
            && parsed is { Scheme: "https", Host: AzureHost, UserInfo.Length: > 0 }
            && parsed.AbsolutePath.StartsWith($"/{parsed.UserInfo}/", StringComparison.Ordinal)
            ? url.Replace($"{parsed.UserInfo}@", "", StringComparison.Ordinal)
            : url;
    }

    /// <summary>What is wrong with the URL, or null. Never repeats the URL: what is wrong may be the password in it.</summary>
    internal static string? Error(string url)
    {
        if (url.Length == 0)
        {
            return "url is empty; give an https://, ssh://, http:// or file:// URL, or an absolute path";
        }

        if (url.Any(char.IsControl))
        {
            return "url holds a control character";
        }

        if (url.StartsWith('/'))
        {
            return null;
        }

        if (IsSsh(url))
        {
            return SshForm().IsMatch(url)
                ? null
                : "url is no ssh URL that is allowed; give ssh://USER@HOST/PATH or ssh://USER@HOST:PORT/PATH, without a password "
                    + "and with plain characters only";
        }

        if (
            !Uri.TryCreate(url, UriKind.Absolute, out var parsed)
            || parsed.Scheme is not ("file" or "http" or "https")
            || !url.StartsWith(parsed.Scheme, StringComparison.OrdinalIgnoreCase)
        )
        {
            return "url is not of a scheme that is allowed; give an https://, ssh://, http:// or file:// URL, or an absolute path "
                + "(or USER@HOST:PATH for ssh)";
        }

        if (parsed.UserInfo.Length > 0)
        {
            return "url holds a user name or password; give them as username and tokenFile, so that they never show in logs";
        }

        if (parsed.Query.Length > 0 || parsed.Fragment.Length > 0)
        {
            return "url holds a query or fragment, which no git server needs; a secret belongs into tokenFile";
        }

        return parsed.Scheme != "file" && parsed.Host.Length == 0 ? "url names no host" : null;
    }

    /// <summary>Returns host and port; empty for a folder.</summary>
    internal static string ServerOf(string url) => Uri.TryCreate(url, UriKind.Absolute, out var parsed) ? parsed.Authority : "";

    /// <summary>Returns the path of a repository that is a folder on this side.</summary>
    internal static string FolderOf(string url) => url.StartsWith('/') ? url : new Uri(url).LocalPath;

    private static string Trimmed(string path)
    {
        path = path.Trim('/');
        return path.EndsWith(".git", StringComparison.Ordinal) ? path[..^4] : path;
    }

    /// <summary>True where the ssh client makes the connection.</summary>
    internal static bool IsSsh(string url) => url.StartsWith("ssh:", StringComparison.OrdinalIgnoreCase);

    [GeneratedRegex(
        @"\A(?<login>[A-Za-z0-9_][A-Za-z0-9_.-]*@[A-Za-z0-9][A-Za-z0-9.-]*):/?(?<path>[^/].*)\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex ScpForm();

    /// <summary>Nothing in it may look like an option or like shell to the programs on either side.</summary>
    [GeneratedRegex(
        @"\Assh://[A-Za-z0-9_][A-Za-z0-9_.-]*@[A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]{1,5})?/[A-Za-z0-9_~]([A-Za-z0-9._~/+-]|%20)*\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex SshForm();

    /// <summary>True where the repository is a folder on this side.</summary>
    internal static bool IsLocal(string url) => url.StartsWith('/') || url.StartsWith("file:", StringComparison.OrdinalIgnoreCase);
}
