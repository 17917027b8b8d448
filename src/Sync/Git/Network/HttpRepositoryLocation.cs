namespace GitOpsOperator.Sync.Git.Network;

/// <summary>The resolved location and capabilities of a repository on an HTTP server.</summary>
/// <param name="Url">The repository URL after redirects.</param>
/// <param name="HasProtocol2">True if the server supports protocol version 2, so a single request can query specific refs.</param>
/// <param name="RequiresLogin">True if the server rejected a request that had no credentials.</param>
internal sealed record HttpRepositoryLocation(string Url, bool HasProtocol2, bool RequiresLogin)
{
    /// <summary>
    /// True if the first request may include the credentials. Plain HTTP exposes credentials to the network, so they are sent over plain
    /// HTTP only after the server has requested authentication.
    /// </summary>
    public bool MaySendLogin => RequiresLogin || Url.StartsWith("https:", StringComparison.OrdinalIgnoreCase);

    public static HttpRepositoryLocation From(string url) => new(url.TrimEnd('/'), HasProtocol2: false, RequiresLogin: false);
}
