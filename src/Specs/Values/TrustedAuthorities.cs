using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Specs.Values;

/// <summary>Validates server certificates against the root or intermediate CAs that a user has configured, and no other CAs.</summary>
public sealed class TrustedAuthorities(X509Certificate2Collection authorities)
{
    /// <summary>Implements <see cref="RemoteCertificateValidationCallback"/>.</summary>
    public bool Accepts(object sender, X509Certificate? certificate, X509Chain? presentedChain, SslPolicyErrors errors)
    {
        // Reject a host name mismatch regardless of the issuer.
        var hasNonChainErrors = (errors & ~SslPolicyErrors.RemoteCertificateChainErrors) != 0;
        if (hasNonChainErrors)
        {
            return false;
        }

        if (certificate is not X509Certificate2 serverCertificate)
        {
            return false;
        }

        using var chain = new X509Chain { ChainPolicy = CreatePolicy() };
        chain.ChainPolicy.ExtraStore.AddRange(presentedChain?.ChainPolicy.ExtraStore ?? []);
        return chain.Build(serverCertificate) || IsValidUpToTrustedCertificate(chain);
    }

    /// <summary>Makes a TLS client trust only these CAs.</summary>
    public void ApplyTo(SslClientAuthenticationOptions options)
    {
        options.CertificateChainPolicy = CreatePolicy();
        options.RemoteCertificateValidationCallback = Accepts;
    }

    private X509ChainPolicy CreatePolicy()
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.ApplicationPolicy.Add(new Oid("1.3.6.1.5.5.7.3.1", "server authentication"));
        policy.CustomTrustStore.AddRange(authorities);
        policy.ExtraStore.AddRange(authorities);
        return policy;
    }

    /// <summary>
    /// Returns true if the chain has no errors between the server's certificate and any trusted certificate. Git, curl and kubectl accept
    /// an intermediate CA as a trust anchor, but .NET accepts only a self-signed root.
    /// </summary>
    private static bool IsValidUpToTrustedCertificate(X509Chain chain)
    {
        var now = chain.ChainPolicy.VerificationTime;
        foreach (var element in chain.ChainElements)
        {
            var certificate = element.Certificate;
            var isTrusted = chain.ChainPolicy.CustomTrustStore.Any(authority => IsSameCertificate(authority, certificate));
            if (isTrusted)
            {
                var hasOtherErrors = element.ChainElementStatus.Any(error => error.Status != X509ChainStatusFlags.PartialChain);

                // OpenSSL does not check the validity period of the last certificate in a partial chain.
                return !hasOtherErrors && certificate.NotBefore <= now && now <= certificate.NotAfter;
            }

            if (element.ChainElementStatus.Length > 0)
            {
                return false;
            }
        }

        return false;
    }

    private static bool IsSameCertificate(X509Certificate2 left, X509Certificate2 right) =>
        left.RawDataMemory.Span.SequenceEqual(right.RawDataMemory.Span);
}
