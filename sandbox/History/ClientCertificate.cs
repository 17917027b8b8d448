using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Sandbox.History;

/// <summary>
/// Loads a client's TLS settings from a directory with <c>tls.crt</c>, <c>tls.key</c> and <c>ca.crt</c>, such as a mounted Secret. The
/// files are read for each connection, so rotated certificates take effect.
/// </summary>
internal static class ClientCertificate
{
    public static SslClientAuthenticationOptions In(string folder)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPemFile(Path.Combine(folder, "ca.crt"));
        return new()
        {
            CertificateChainPolicy = policy,
            ClientCertificateContext = SslStreamCertificateContext.Create(
                X509Certificate2.CreateFromPemFile(Path.Combine(folder, "tls.crt"), Path.Combine(folder, "tls.key")),
                additionalCertificates: null,
                offline: true
            ),
        };
    }
}
