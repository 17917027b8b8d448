using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Certificates;

/// <summary>The public facts of the certificate in a Secret.</summary>
/// <param name="Issuer">Key id of the authority that signed it.</param>
/// <param name="Names">As <see cref="LeafRequest.AllNames"/>.</param>
/// <param name="Trusted">Key ids of the authorities that the Secret lists, separated by commas.</param>
internal sealed record StoredCertificate(
    string Serial,
    string Issuer,
    string Names,
    string Trusted,
    DateTimeOffset Begins,
    DateTimeOffset Expires
)
{
    /// <summary>Parsing takes milliseconds, and every pass looks at every certificate. A changed Secret is another object.</summary>
    private static readonly ConditionalWeakTable<V1Secret, StrongBox<StoredCertificate?>> Parsed = [];

    /// <summary>Returns null if the Secret holds no certificate with its key.</summary>
    public static StoredCertificate? Read(V1Secret secret) => Parsed.GetValue(secret, unread => new(Parse(unread))).Value;

    /// <summary>Returns its names as <see cref="LeafRequest.AllNames"/>.</summary>
    public static string NamesOf(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().FirstOrDefault() is { } names
            ? LeafRequest.Joined(names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(address => address.ToString())))
            : "";

    private static StoredCertificate? Parse(V1Secret secret)
    {
        using var certificate = CertificateSecret.Open(secret).Certificate;
        if (certificate is null)
        {
            return null;
        }

        var trust = CertificateSecret.TextOf(secret, CertificateSecret.TrustKey);
        return new(
            certificate.SerialNumber,
            TrustBundle.IssuerOf(certificate, trust),
            NamesOf(certificate),
            string.Join(',', TrustBundle.Read(trust).Select(one => one.KeyId)),
            certificate.NotBefore,
            certificate.NotAfter
        );
    }
}
