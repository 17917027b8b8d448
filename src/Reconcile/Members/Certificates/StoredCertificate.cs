using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <summary>The public attributes of the certificate in a Secret.</summary>
/// <param name="Issuer">The key ID of the issuing CA.</param>
/// <param name="Names">The subject alternative names, in the format of <see cref="LeafRequest.AllNames"/>.</param>
/// <param name="Trusted">The CAs in the Secret's trust bundle.</param>
public sealed record StoredCertificate(
    string Serial,
    string Issuer,
    string Names,
    TrustSet Trusted,
    DateTimeOffset NotBefore,
    DateTimeOffset NotAfter
)
{
    /// <summary>
    /// Caches parsed certificates, because parsing takes milliseconds and every reconcile pass reads every certificate. Entries never
    /// become stale, because each version of a Secret is a separate object in memory.
    /// </summary>
    private static readonly ConditionalWeakTable<V1Secret, StrongBox<StoredCertificate?>> Cache = [];

    public bool HasCommonName { get; private init; }

    /// <summary>Parses the Secret's certificate. Returns null if the Secret has no valid certificate and key pair.</summary>
    public static StoredCertificate? Read(V1Secret secret) => Cache.GetValue(secret, uncached => new(Parse(uncached))).Value;

    /// <summary>Returns the subject alternative names in the format of <see cref="LeafRequest.AllNames"/>.</summary>
    public static string FormatAlternativeNames(X509Certificate2 certificate)
    {
        var extension = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().FirstOrDefault();
        if (extension is null)
        {
            return "";
        }

        var dnsNames = extension.EnumerateDnsNames();
        var ipAddresses = extension.EnumerateIPAddresses().Select(address => address.ToString());
        return LeafRequest.JoinNames(dnsNames.Concat(ipAddresses));
    }

    private static StoredCertificate? Parse(V1Secret secret)
    {
        using var certificate = CertificateSecret.LoadCertificate(secret).Certificate;
        if (certificate is null)
        {
            return null;
        }

        var trustBundle = CertificateSecret.ReadText(secret, CertificateSecret.TrustKey);
        return new(
            certificate.SerialNumber,
            TrustBundle.GetIssuerKeyIdOrEmpty(certificate, trustBundle),
            FormatAlternativeNames(certificate),
            new([.. TrustBundle.Read(trustBundle).Select(authority => authority.KeyId)]),
            certificate.NotBefore,
            certificate.NotAfter
        )
        {
            HasCommonName = certificate.Subject.Contains("CN=", StringComparison.Ordinal),
        };
    }
}
