using System.Runtime.CompilerServices;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Certificates;

/// <summary>The authority in a Secret that also holds its key.</summary>
/// <param name="KeyId">Empty if the certificate cannot be read.</param>
/// <param name="Pem">Empty if the certificate cannot be read, or is none of an authority.</param>
/// <param name="Fault">Why it can sign nothing, as a sentence without a full stop. Null if it can.</param>
internal sealed record OpenedAuthority(string KeyId, string Pem, DateTimeOffset Begins, DateTimeOffset Expires, string? Fault)
{
    /// <summary>Parsing takes milliseconds, and every pass looks at the authority. A changed Secret is another object.</summary>
    private static readonly ConditionalWeakTable<V1Secret, OpenedAuthority> Parsed = [];

    /// <summary>When it is time for another one.</summary>
    public DateTimeOffset Renews => CertificateAuthority.RenewalOf(Begins, Expires);

    public static OpenedAuthority Open(V1Secret secret, DateTimeOffset now)
    {
        var authority = Parsed.GetValue(secret, Parse);
        var hasExpired = authority.Fault is null && authority.Expires <= now;
        return hasExpired ? authority with { Fault = $"the certificate in Secret {secret.Metadata.Name} has expired" } : authority;
    }

    private static OpenedAuthority Parse(V1Secret secret)
    {
        var (certificate, fault) = CertificateSecret.Open(secret);
        using (certificate)
        {
            if (certificate is null)
            {
                return new("", "", default, default, fault);
            }

            if (CertificateAuthority.FaultOf(certificate) is { } wrong)
            {
                return new("", "", default, default, $"the certificate in Secret {secret.Metadata.Name} {wrong}");
            }

            return new(
                TrustBundle.KeyIdOf(certificate),
                certificate.ExportCertificatePem(),
                certificate.NotBefore,
                certificate.NotAfter,
                Fault: null
            );
        }
    }
}
