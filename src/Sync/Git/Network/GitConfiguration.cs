namespace GitOpsOperator.Sync.Git.Network;

/// <summary>
/// Builds the complete configuration for a <c>git</c> process. The user-level and system-level Git configuration files are excluded,
/// because an <c>insteadOf</c> or proxy setting could send the token to another host.
/// </summary>
internal static class GitConfiguration
{
    /// <summary>The settings for commands that do not contact a server.</summary>
    public const string BaseSettings = """
        [safe]
        	directory = *
        [core]
        	hooksPath = /dev/null
        	deltaBaseCacheLimit = 32m
        [pack]
        	threads = 1
        [gc]
        	auto = 0
        [maintenance]
        	auto = false

        """;

    /// <summary>
    /// Additional settings for commands that contact a server. Each fetch writes a single pack, so the kernel's file size limit also limits
    /// the size of the fetch. Git does not follow redirects. <see cref="HttpListing"/> resolves redirects beforehand and allows only
    /// redirects to the same host.
    /// </summary>
    private const string NetworkSettings = """
        [fetch]
        	unpackLimit = 1
        [protocol]
        	version = 2
        [http]
        	followRedirects = false
        	emptyAuth = false

        """;

    /// <param name="authorizationHeader">The value of the <c>Authorization</c> header, or null to omit the header.</param>
    /// <param name="proxy">The proxy, or null for a direct connection.</param>
    public static string Render(RepositoryOptions options, string? authorizationHeader, Uri? proxy)
    {
        var configuration = new StringBuilder(BaseSettings)
            .Append(NetworkSettings)
            .Append($"\tproxy = {Quote(proxy?.AbsoluteUri ?? "")}\n");
        if (FindCaFile(options) is { } caFile)
        {
            // The path must be absolute, because Git runs in the repository's folder.
            configuration.Append($"\tsslCAInfo = {Quote(Path.GetFullPath(caFile))}\n");
        }

        if (options.CaFile is not null)
        {
            // Without this setting, curl would also trust the system's CA directory.
            configuration.Append("\tsslCAPath = /dev/null\n");
        }

        // Pass the credentials as a header, so that Git sends them with the first request and does not retry if the server rejects them.
        if (authorizationHeader is not null)
        {
            var header = $"Authorization: {authorizationHeader}";
            configuration.Append($"\textraHeader = {Quote(header)}\n");
        }

        return configuration.ToString();
    }

    /// <summary>Returns the CA file for Git, or null to use the system's CAs. The operator's own HTTP requests use the same file.</summary>
    private static string? FindCaFile(RepositoryOptions options)
    {
        if (options.CaFile is not null)
        {
            return options.CaFile;
        }

        var environmentFile = Environment.GetEnvironmentVariable("SSL_CERT_FILE");
        return File.Exists(environmentFile) ? environmentFile : null;
    }

    private static string Quote(string value) =>
        $"\"{value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
}
