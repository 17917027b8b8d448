using System.Text;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>
/// The whole configuration that a call of <c>git</c> reads: nothing of the user's or the machine's, where an <c>insteadOf</c> or a proxy
/// could send the token elsewhere.
/// </summary>
internal static class GitConfiguration
{
    /// <summary>For calls that reach no server.</summary>
    public const string Local = """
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
    /// Every fetch leaves one pack, whose size the kernel limits. Redirects are followed by <see cref="HttpListing"/>, which stays on the
    /// host.
    /// </summary>
    private const string Remote = """
        [fetch]
        	unpackLimit = 1
        [protocol]
        	version = 2
        [http]
        	followRedirects = false
        	emptyAuth = false

        """;

    /// <param name="login">The value of the header <c>Authorization</c>; null: none is sent.</param>
    /// <param name="proxy">Null: the server is reached directly.</param>
    public static string For(RepositoryOptions options, string? login, Uri? proxy)
    {
        var text = new StringBuilder(Local).Append(Remote).Append($"\tproxy = {Quoted(proxy?.AbsoluteUri ?? "")}\n");
        if (AuthoritiesFile(options) is { } authorities)
        {
            // git runs in the folder of the repository.
            text.Append($"\tsslCAInfo = {Quoted(Path.GetFullPath(authorities))}\n");
        }

        if (options.CaFile is not null)
        {
            // Otherwise curl trusts the machine's folder of authorities as well.
            text.Append("\tsslCAPath = /dev/null\n");
        }

        // Sent with the first request: a server that refuses it is not asked again.
        return login is null ? text.ToString() : text.Append($"\textraHeader = {Quoted($"Authorization: {login}")}\n").ToString();
    }

    /// <summary>Returns the file that requests of this process use as well; null for the machine's own.</summary>
    private static string? AuthoritiesFile(RepositoryOptions options)
    {
        var ofEnvironment = Environment.GetEnvironmentVariable("SSL_CERT_FILE");
        return options.CaFile ?? (File.Exists(ofEnvironment) ? ofEnvironment : null);
    }

    private static string Quoted(string value) =>
        $"\"{value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
}
