namespace GitOpsOperator.Sync.Git;

/// <summary>
/// Validates and normalizes repository URLs. Validation uses an allowlist, because Git also accepts the git:// protocol and URLs that run
/// commands.
/// </summary>
public static partial class RepositoryUrl
{
    /// <summary>Azure DevOps clone URLs include the organization as a username, which has no effect on authentication.</summary>
    private const string AzureHost = "dev.azure.com";

    /// <summary>
    /// Maps each host name of a public Git provider to the provider's canonical host name. All of these providers treat paths as
    /// case-insensitive.
    /// </summary>
    private static readonly Dictionary<string, string> CanonicalHostByPublicServer = new(StringComparer.Ordinal)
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
    /// Returns a host and path that identify a repository regardless of the transport. A non-default port is included, because a different
    /// server may listen on that port.
    /// </summary>
    public static string GetIdentity(string url)
    {
        var normalizedUrl = Normalize(url);
        if (!Uri.TryCreate(normalizedUrl, UriKind.Absolute, out var uri) || uri.IsFile)
        {
            var localPath = uri?.LocalPath ?? normalizedUrl;
            return $"/{TrimPath(localPath)}";
        }

        var hasDefaultSshPort = uri is { Scheme: "ssh", Port: 22 };
        var server = hasDefaultSshPort ? uri.Host : uri.Authority;
        var path = TrimPath(uri.AbsolutePath);
        if (!CanonicalHostByPublicServer.TryGetValue(server, out var canonicalHost))
        {
            return $"{server}/{path}";
        }

        var isAzureSshUrl = canonicalHost == AzureHost && IsSsh(normalizedUrl);
        if (isAzureSshUrl && path.Split('/') is ["v3", var organization, var project, var repositoryName])
        {
            path = $"{organization}/{project}/_git/{repositoryName}";
        }

        return $"{canonicalHost}/{path.ToLowerInvariant()}";
    }

    /// <summary>
    /// Converts a URL to its canonical form. For example, <c>USER@HOST:PATH</c> becomes <c>ssh://USER@HOST/PATH</c>. An unrecognized URL is
    /// returned unchanged.
    /// </summary>
    public static string Normalize(string url)
    {
        if (ScpFormPattern().Match(url) is { Success: true } scp)
        {
            return $"ssh://{scp.Groups["login"].Value}/{scp.Groups["path"].Value}";
        }

        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || uri is not { Scheme: "https", Host: AzureHost })
        {
            return url;
        }

        var isUsernameTheOrganization =
            uri.UserInfo.Length > 0 && uri.AbsolutePath.StartsWith($"/{uri.UserInfo}/", StringComparison.Ordinal);
        return isUsernameTheOrganization ? url.Replace($"{uri.UserInfo}@", "", StringComparison.Ordinal) : url;
    }

    /// <summary>
    /// Returns the validation error, or null if the URL is valid. The message never includes the URL, which may contain a password.
    /// </summary>
    internal static string? FindError(string url)
    {
        if (url.Length == 0)
        {
            return "url is empty. Specify an https://, ssh://, http:// or file:// URL, or an absolute path";
        }

        if (url.Any(char.IsControl))
        {
            return "url contains a control character";
        }

        if (url.StartsWith('/'))
        {
            return null;
        }

        if (IsSsh(url))
        {
            return SshFormPattern().IsMatch(url)
                ? null
                : "url is not a valid SSH URL. Use ssh://USER@HOST/PATH or ssh://USER@HOST:PORT/PATH, without a password "
                    + "or special characters";
        }

        return FindHttpOrFileUrlError(url);
    }

    private static string? FindHttpOrFileUrlError(string url)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || !HasExplicitHttpOrFileScheme(url, uri))
        {
            return "url has an unsupported scheme. Specify an https://, ssh://, http:// or file:// URL, an absolute path, "
                + "or USER@HOST:PATH for SSH";
        }

        if (uri.UserInfo.Length > 0)
        {
            return "url must not contain credentials, because they could appear in logs. Set username and tokenFile instead";
        }

        if (uri.Query.Length > 0 || uri.Fragment.Length > 0)
        {
            return "url must not contain a query string or fragment. To use a token, set tokenFile";
        }

        return uri.Scheme != "file" && uri.Host.Length == 0 ? "url has no host name" : null;
    }

    private static bool HasExplicitHttpOrFileScheme(string url, Uri parsedUrl) =>
        parsedUrl.Scheme is "file" or "http" or "https" && url.StartsWith(parsedUrl.Scheme, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the host and port, or an empty string for a local folder.</summary>
    internal static string GetServer(string url) => Uri.TryCreate(url, UriKind.Absolute, out var uri) ? uri.Authority : "";

    internal static string GetFolder(string url) => url.StartsWith('/') ? url : new Uri(url).LocalPath;

    private static string TrimPath(string path)
    {
        path = path.Trim('/');
        return path.EndsWith(".git", StringComparison.Ordinal) ? path[..^".git".Length] : path;
    }

    internal static bool IsSsh(string url) => url.StartsWith("ssh:", StringComparison.OrdinalIgnoreCase);

    [GeneratedRegex(
        @"\A(?<login>[A-Za-z0-9_][A-Za-z0-9_.-]*@[A-Za-z0-9][A-Za-z0-9.-]*):/?(?<path>[^/].*)\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex ScpFormPattern();

    /// <summary>Rejects any URL that a local or remote program could interpret as an option or as shell syntax.</summary>
    [GeneratedRegex(
        @"\Assh://[A-Za-z0-9_][A-Za-z0-9_.-]*@[A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]{1,5})?/[A-Za-z0-9_~]([A-Za-z0-9._~/+-]|%20)*\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex SshFormPattern();

    internal static bool IsLocal(string url) => url.StartsWith('/') || url.StartsWith("file:", StringComparison.OrdinalIgnoreCase);
}
