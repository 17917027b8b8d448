using System.Collections.Concurrent;
using System.Net;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>Provides the HTTP clients for Git servers. Repositories with the same CA file and proxy share connections.</summary>
internal sealed class GitHttpClients : IDisposable
{
    private readonly ConcurrentDictionary<(string? CaFile, string? Proxy), HttpClient> _clients = [];

    public HttpClient GetOrCreateClient(RepositoryOptions options, Uri url)
    {
        var proxy = ProxyChoice.FindProxy(url, options.Proxy, Environment.GetEnvironmentVariable);
        return _clients.GetOrAdd((options.CaFile, proxy?.AbsoluteUri), _ => CreateClient(options, url));
    }

    public void Dispose()
    {
        foreach (var client in _clients.Values)
        {
            client.Dispose();
        }
    }

    private static HttpClient CreateClient(RepositoryOptions options, Uri url)
    {
        var proxy = ProxyChoice.CreateWebProxy(url, options.Proxy);
        var handler = new SocketsHttpHandler
        {
            SslOptions = options.CaFile is null
                ? new()
                : new() { RemoteCertificateValidationCallback = new PrivateAuthority(options.CaFile, trustsSystemCas: false).Accepts },

            // An automatic redirect would send the token to the redirect target.
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = proxy is not null,
            Proxy = proxy,
            AutomaticDecompression = DecompressionMethods.GZip,
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            MaxResponseHeadersLength = 64,
        };
        return new(handler, disposeHandler: true) { Timeout = Timeout.InfiniteTimeSpan };
    }
}
