using System.Security.Cryptography.X509Certificates;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Certificates;

/// <summary>Validates a user's certificate for a server that does not authenticate its clients, so intermediate CAs are harmless.</summary>
public static class ServerCertificateValidator
{
    /// <summary>OpenSSL's default security level rejects shorter keys.</summary>
    private const int MinRsaBits = 2048;

    /// <summary>Returns null if the certificate is usable. The message has no trailing period.</summary>
    public static string? FindError(V1Secret secret, DateTimeOffset now)
    {
        var (loadedCertificate, error) = CertificateSecret.LoadCertificate(secret);
        using var certificate = loadedCertificate;
        if (certificate is null)
        {
            return error;
        }

        var subject = $"the certificate in Secret {secret.Metadata.Name}";
        if (now < certificate.NotBefore || now >= certificate.NotAfter)
        {
            return $"{subject} has expired or is not valid yet";
        }

        using var rsaKey = certificate.GetRSAPublicKey();
        if (rsaKey?.KeySize < MinRsaBits)
        {
            return $"{subject} has an RSA key of less than {MinRsaBits} bits";
        }

        return HasTrustedChain(secret, now)
            ? null
            : $"{subject} needs the usage \"server auth\", and a chain to a valid root CA in the key {CertificateSecret.TrustKey}";
    }

    private static bool HasTrustedChain(V1Secret secret, DateTimeOffset now)
    {
        using var verifier = new ChainVerifier(CertificateSecret.ReadText(secret, CertificateSecret.TrustKey));
        verifier.Policy.VerificationFlags = X509VerificationFlags.NoFlag;
        verifier.Policy.VerificationTime = now.UtcDateTime;
        var chainPem = CertificateSecret.ReadText(secret, CertificateSecret.CertificateKey);
        return verifier.FindIssuersIfTrusted(chainPem) is not null;
    }
}
