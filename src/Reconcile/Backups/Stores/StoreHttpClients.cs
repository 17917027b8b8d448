using System.Security.Cryptography.X509Certificates;
using Amazon.Runtime;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Backups.Stores;

/// <summary>Creates the HTTP clients for an object store. The AWS SDK's own clients wait forever for S3.</summary>
/// <param name="authorities">The only trusted CAs in PEM format, or null to trust the system's CAs.</param>
/// <param name="onStall">Runs when a connection is closed because it has transferred nothing for <paramref name="stallLimit"/>.</param>
internal sealed class StoreHttpClients(string? authorities, TimeSpan stallLimit, Action onStall) : HttpClientFactory
{
    public override HttpClient CreateHttpClient(IClientConfig clientConfig)
    {
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = clientConfig.AllowAutoRedirect,
            ConnectTimeout = TimeSpan.FromSeconds(20),
            // An unused connection must close before it counts as stalled.
            PooledConnectionIdleTimeout = stallLimit / 4,
            PlaintextStreamFilter = (context, _) =>
                ValueTask.FromResult<Stream>(new StallLimitedStream(context.PlaintextStream, stallLimit, onStall)),
        };
        if (authorities is not null)
        {
            var certificates = new X509Certificate2Collection();
            certificates.ImportFromPem(authorities);
            new TrustedAuthorities(certificates).ApplyTo(handler.SslOptions);
        }

        return new(handler) { Timeout = Timeout.InfiniteTimeSpan };
    }
}
