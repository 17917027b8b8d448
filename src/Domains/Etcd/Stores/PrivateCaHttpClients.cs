using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Amazon.Runtime;

namespace GitOpsOperator.Domains.Etcd.Stores;

/// <summary>Creates HTTP clients for an object store whose certificate is signed by a private CA.</summary>
/// <param name="authorities">The CA certificates in PEM format. No other CAs are trusted.</param>
internal sealed class PrivateCaHttpClients(string authorities) : HttpClientFactory
{
    public override HttpClient CreateHttpClient(IClientConfig clientConfig)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPem(authorities);
        return new(new SocketsHttpHandler { SslOptions = new SslClientAuthenticationOptions { CertificateChainPolicy = policy } });
    }
}
