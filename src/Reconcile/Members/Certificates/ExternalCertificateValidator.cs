using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <summary>Validates an externally issued certificate against the private key and trust bundle in its Secret.</summary>
public static class ExternalCertificateValidator
{
    private const string ServerAuthOid = "1.3.6.1.5.5.7.3.1";
    private const string ClientAuthOid = "1.3.6.1.5.5.7.3.2";

    /// <param name="isServer">True if the certificate must be valid for server authentication as well as client authentication.</param>
    /// <returns>
    /// The PEM certificate of the issuing CA, or an error message if validation fails. The message has no trailing period.
    /// </returns>
    public static (string? Authority, string? Error) ValidateAndFindSigningCa(V1Secret secret, bool isServer, DateTimeOffset now)
    {
        var secretDescription = $"Secret {secret.Metadata.Name}";
        var (certificate, loadError) = CertificateSecret.LoadCertificate(secret);
        using (certificate)
        {
            if (certificate is null)
            {
                return (Authority: null, Error: loadError);
            }

            var leafError = FindValidityError(certificate, now) ?? FindUsageError(certificate, isServer);
            if (leafError is not null)
            {
                return (Authority: null, Error: $"the certificate in {secretDescription} {leafError}");
            }

            return FindSigningCa(certificate, secret, now);
        }
    }

    private static (string? Authority, string? Error) FindSigningCa(X509Certificate2 certificate, V1Secret secret, DateTimeOffset now)
    {
        var secretDescription = $"Secret {secret.Metadata.Name}";
        var trustedCas = new X509Certificate2Collection();
        try
        {
            trustedCas.ImportFromPem(CertificateSecret.ReadText(secret, CertificateSecret.TrustKey) ?? "");
            if (trustedCas.FirstOrDefault(authority => IsSignedDirectlyBy(certificate, authority, now)) is not { } signer)
            {
                return (Authority: null, Error: $"the certificate in {secretDescription} {DescribeMissingSigner(certificate, secret)}");
            }

            if (CertificateAuthority.FindUnusableCaReason(signer) is { } caError)
            {
                return (Authority: null, Error: $"the CA certificate ({CertificateSecret.TrustKey}) in {secretDescription} {caError}");
            }

            return (Authority: signer.ExportCertificatePem(), Error: null);
        }
        catch (CryptographicException)
        {
            return (
                Authority: null,
                Error: $"{CertificateSecret.TrustKey} or {CertificateSecret.CertificateKey} in {secretDescription} "
                    + "contains invalid certificate data"
            );
        }
        finally
        {
            foreach (var trustedCa in trustedCas)
            {
                trustedCa.Dispose();
            }
        }
    }

    /// <summary>
    /// Explains why no trusted CA has signed the certificate directly. Issuers such as Vault put an intermediate CA either after the
    /// certificate or into the trust bundle.
    /// </summary>
    private static string DescribeMissingSigner(X509Certificate2 certificate, V1Secret secret)
    {
        var candidates = new X509Certificate2Collection();
        try
        {
            candidates.ImportFromPem(CertificateSecret.ReadText(secret, CertificateSecret.TrustKey) ?? "");
            candidates.ImportFromPem(CertificateSecret.ReadText(secret, CertificateSecret.CertificateKey) ?? "");
            var hasIntermediate = candidates.Any(issuer => issuer.Subject == certificate.Issuer && issuer.Subject != issuer.Issuer);
            return hasIntermediate
                ? $"is signed by the intermediate CA \"{certificate.Issuer}\", but intermediate CAs are not supported. "
                    + "Issue the certificate directly from a self-signed CA"
                : $"is not signed by any CA in {CertificateSecret.TrustKey}";
        }
        finally
        {
            foreach (var candidate in candidates)
            {
                candidate.Dispose();
            }
        }
    }

    private static string? FindValidityError(X509Certificate2 certificate, DateTimeOffset now)
    {
        if (certificate.NotAfter <= now)
        {
            return "has expired";
        }

        return certificate.NotBefore > now ? "is not valid yet" : null;
    }

    private static string? FindUsageError(X509Certificate2 certificate, bool isServer)
    {
        // A certificate without the extended key usage extension is valid for all purposes.
        var usages = certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().SingleOrDefault()?.EnhancedKeyUsages.OfType<Oid>();
        if (usages is null)
        {
            return null;
        }

        if (usages.All(usage => usage.Value != ClientAuthOid))
        {
            return "does not have the clientAuth extended key usage, which is required to connect to a member";
        }

        return isServer && usages.All(usage => usage.Value != ServerAuthOid) ? "does not have the serverAuth extended key usage" : null;
    }

    private static bool IsSignedDirectlyBy(X509Certificate2 certificate, X509Certificate2 authority, DateTimeOffset now)
    {
        using var chain = new X509Chain
        {
            ChainPolicy =
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
                VerificationTime = now.UtcDateTime,
                CustomTrustStore = { authority },
            },
        };
        const int ChainLengthWithoutIntermediates = 2;
        return chain.Build(certificate) && chain.ChainElements.Count == ChainLengthWithoutIntermediates;
    }
}
