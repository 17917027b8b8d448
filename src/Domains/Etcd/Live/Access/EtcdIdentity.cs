using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <summary>
/// The client certificate and the trusted CAs with which the operator connects to a member. Changing the identity requires a new
/// connection.
/// </summary>
public sealed class EtcdIdentity(KeyPair keyPair, string trustBundle) : IEquatable<EtcdIdentity>
{
    /// <summary>
    /// Creates TLS options that trust only the cluster's CAs and verify host names. Downloads of intermediate certificates and revocation
    /// lists are disabled, because the cluster's CAs publish neither.
    /// </summary>
    /// <param name="onSerialPresented">Receives the serial number of the member's certificate for each new connection.</param>
    public SslClientAuthenticationOptions CreateTlsOptions(Action<string> onSerialPresented) =>
        new()
        {
            // Each handshake uses a copy of the policy, so the connections can share one instance.
            CertificateChainPolicy = Policy,

            // A resumed session would report the certificate from the first handshake instead of the current certificate.
            AllowTlsResume = false,
            RemoteCertificateValidationCallback = (_, certificate, _, errors) =>
            {
                onSerialPresented(certificate?.GetSerialNumberString() ?? "");
                return errors == SslPolicyErrors.None;
            },
            ClientCertificateContext = ClientCertificate,
        };

    public bool Equals(EtcdIdentity? other) => other is not null && other.Certificate == keyPair.Certificate && other.Trust == trustBundle;

    public override bool Equals(object? obj) => Equals(obj as EtcdIdentity);

    public override int GetHashCode() => HashCode.Combine(keyPair.Certificate, trustBundle);

    internal string Certificate => keyPair.Certificate;

    internal string Trust => trustBundle;

    private X509ChainPolicy Policy => LazyInitializer.EnsureInitialized(ref field, CreatePolicy);

    private SslStreamCertificateContext ClientCertificate => LazyInitializer.EnsureInitialized(ref field, LoadClientCertificate);

    private SslStreamCertificateContext LoadClientCertificate() =>
        SslStreamCertificateContext.Create(
            X509Certificate2.CreateFromPem(keyPair.Certificate, keyPair.Key),
            additionalCertificates: null,
            offline: true
        );

    private X509ChainPolicy CreatePolicy()
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.ImportFromPem(trustBundle);
        return policy;
    }
}
