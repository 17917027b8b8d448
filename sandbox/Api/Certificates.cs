using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Sandbox.Api;

/// <summary>A server certificate, its key and the CA certificate that clients must trust, all in PEM format.</summary>
internal sealed record ServerCertificate(string Pem, string KeyPem, string AuthorityPem);

/// <summary>Creates a temporary CA and a server certificate signed by it. Both are kept only in memory.</summary>
internal static class Certificates
{
    public static (X509Certificate2 Server, string AuthorityPem) Create(IEnumerable<string> names, TimeProvider time)
    {
        var pem = CreatePem(names, time);
        using var withKey = X509Certificate2.CreateFromPem(pem.Pem, pem.KeyPem);
        // Export and reload the key as PKCS#12, because TLS cannot use an ephemeral key on some platforms.
        return (X509CertificateLoader.LoadPkcs12(withKey.Export(X509ContentType.Pkcs12), null), pem.AuthorityPem);
    }

    /// <summary>Creates a certificate in PEM format for a server in another process. The caller must protect the key.</summary>
    public static ServerCertificate CreatePem(IEnumerable<string> names, TimeProvider time)
    {
        // Backdate the certificate by a day in case the client's clock is behind.
        var from = time.GetUtcNow().AddDays(-1);
        var until = from.AddYears(1);

        using var authorityKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var authorityRequest = new CertificateRequest("CN=gitops-operator-sandbox-ca", authorityKey, HashAlgorithmName.SHA256);
        authorityRequest.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        authorityRequest.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, true)
        );
        authorityRequest.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(authorityRequest.PublicKey, false));
        using var authority = authorityRequest.CreateSelfSigned(from, until);

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=kube-apiserver", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], false));
        request.CertificateExtensions.Add(AlternativeNames(names));
        using var issued = request.Create(authority, from, until, RandomNumberGenerator.GetBytes(16));
        return new(issued.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem(), authority.ExportCertificatePem());
    }

    private static X509Extension AlternativeNames(IEnumerable<string> names)
    {
        var builder = new SubjectAlternativeNameBuilder();
        foreach (var name in names.Distinct(StringComparer.OrdinalIgnoreCase))
        {
            if (IPAddress.TryParse(name, out var address))
            {
                builder.AddIpAddress(address);
            }
            else
            {
                builder.AddDnsName(name);
            }
        }

        return builder.Build();
    }
}
