using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.EndToEnd.Tests.Etcd.Security;

/// <summary>Simulates an external CA, such as a corporate CA or a cert-manager issuer.</summary>
internal sealed class CorporateCa : IDisposable
{
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly X509Certificate2 _certificate;

    public CorporateCa(string name)
    {
        var request = new CertificateRequest($"CN={name}", _key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(0));
        var id = new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false);
        request.CertificateExtensions.Add(id);
        _certificate = request.CreateSelfSigned(Now.AddMinutes(-1), Now.AddDays(1));
        KeyId = id.SubjectKeyIdentifier!;
    }

    public string KeyId { get; }

    public string Certificate => _certificate.ExportCertificatePem();

    public string Key => _key.ExportPkcs8PrivateKeyPem();

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    /// <summary>Issues a certificate that both members and clients can use.</summary>
    /// <returns>The certificate and its private key in PEM format.</returns>
    public (string Certificate, string Key) Issue(params string[] names)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=etcd", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(_certificate, true, false));
        if (names.Length > 0)
        {
            var alternative = new SubjectAlternativeNameBuilder();
            foreach (var name in names)
            {
                alternative.AddDnsName(name);
            }

            request.CertificateExtensions.Add(alternative.Build());
        }

        using var issuedCertificate = request.Create(_certificate, Now.AddMinutes(-1), Now.AddHours(12), RandomNumberGenerator.GetBytes(8));
        return (issuedCertificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    public void Dispose()
    {
        _certificate.Dispose();
        _key.Dispose();
    }
}
