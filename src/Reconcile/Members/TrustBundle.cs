using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Reconcile.Members;

/// <summary>
/// Reads concatenated CA certificates in PEM format. CAs are identified by key ID, because several CAs can have the same name.
/// </summary>
public static class TrustBundle
{
    /// <summary>Returns the CAs in the bundle, or an empty list if the text is not a valid bundle.</summary>
    public static IReadOnlyList<(string KeyId, string Pem)> Read(string? pemBundle)
    {
        if (string.IsNullOrEmpty(pemBundle))
        {
            return [];
        }

        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(pemBundle);
            return [.. certificates.Select(certificate => (GetKeyId(certificate), certificate.ExportCertificatePem()))];
        }
        catch (CryptographicException)
        {
            return [];
        }
        finally
        {
            foreach (var certificate in certificates)
            {
                certificate.Dispose();
            }
        }
    }

    public static string GetKeyId(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault()?.SubjectKeyIdentifier
        ?? Convert.ToHexString(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()));

    /// <summary>Returns the key ID of the issuing CA, or an empty string if the issuer is unknown.</summary>
    /// <param name="trustBundle">
    /// The trust bundle. If the certificate has no authority key identifier, the issuer is looked up by name in this bundle.
    /// </param>
    public static string GetIssuerKeyIdOrEmpty(X509Certificate2 certificate, string? trustBundle)
    {
        if (certificate.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier is { } id)
        {
            return Convert.ToHexString(id.Span);
        }

        foreach (var (keyId, pem) in Read(trustBundle))
        {
            using var authority = X509Certificate2.CreateFromPem(pem);
            if (authority.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData))
            {
                return keyId;
            }
        }

        return "";
    }
}
