using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <summary>Validates a user's certificate for a server that does not authenticate its clients, so intermediate CAs are harmless.</summary>
public static class ServerCertificateValidator
{
    /// <summary>OpenSSL's default security level rejects shorter keys.</summary>
    private const int MinRsaBits = 2048;

    private const string AnyUse = "2.5.29.37.0";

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

        if (!AllowsServerUse(certificate))
        {
            return $"{subject} lacks the usage \"server auth\"";
        }

        if (!HasTrustedChain(secret, now, X509VerificationFlags.IgnoreNotTimeValid))
        {
            return $"{subject} has no chain to a root CA in the key {CertificateSecret.TrustKey}. An intermediate CA alone is not enough";
        }

        return HasTrustedChain(secret, now, X509VerificationFlags.NoFlag) ? null : $"a CA of {subject} has expired or is not valid yet";
    }

    /// <summary>A certificate without the extension has every usage.</summary>
    private static bool AllowsServerUse(X509Certificate2 certificate) =>
        certificate
            .Extensions.OfType<X509EnhancedKeyUsageExtension>()
            .All(extension =>
                extension.EnhancedKeyUsages[ChainVerifier.ServerUse] is not null || extension.EnhancedKeyUsages[AnyUse] is not null
            );

    private static bool HasTrustedChain(V1Secret secret, DateTimeOffset now, X509VerificationFlags flags)
    {
        using var verifier = new ChainVerifier(CertificateSecret.ReadText(secret, CertificateSecret.TrustKey));
        verifier.Policy.VerificationFlags = flags;
        verifier.Policy.VerificationTime = now.UtcDateTime;
        var chainPem = CertificateSecret.ReadText(secret, CertificateSecret.CertificateKey);
        return verifier.FindIssuersIfTrusted(chainPem) is not null;
    }
}
