using System.Runtime.CompilerServices;

namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <param name="KeyId">The CA's key ID. Empty if the certificate is unreadable or is not a usable CA.</param>
/// <param name="Pem">The CA's certificate. Empty if the certificate is unreadable or is not a usable CA.</param>
/// <param name="Error">
/// The reason why the CA cannot sign certificates, or null if the CA is usable. The text has no trailing period.
/// </param>
public sealed record LoadedAuthority(string KeyId, string Pem, DateTimeOffset NotBefore, DateTimeOffset NotAfter, string? Error)
{
    /// <summary>
    /// Caches parsed CAs, because parsing takes milliseconds and every reconcile pass reads the CA. Entries never become stale, because
    /// each version of a Secret is a separate object in memory.
    /// </summary>
    private static readonly ConditionalWeakTable<V1Secret, LoadedAuthority> Cache = [];

    public DateTimeOffset RenewsAt => CertificateAuthority.ComputeRenewalTime(NotBefore, NotAfter);

    /// <summary>
    /// True if the CA was already valid when the API server last wrote its Secret. If such a CA seems not to be valid yet, the operator's
    /// clock is behind.
    /// </summary>
    public bool WasValidWhenStored { get; init; }

    public static LoadedAuthority Load(V1Secret secret, DateTimeOffset now)
    {
        var authority = Cache.GetValue(secret, Parse);
        var hasExpired = authority.Error is null && authority.NotAfter <= now;
        return hasExpired ? authority with { Error = $"the certificate in Secret {secret.Metadata.Name} has expired" } : authority;
    }

    private static LoadedAuthority Parse(V1Secret secret)
    {
        var (certificate, loadError) = CertificateSecret.LoadCertificate(secret);
        using (certificate)
        {
            if (certificate is null)
            {
                return CreateUnusableAuthority(loadError);
            }

            if (CertificateAuthority.FindUnusableCaReason(certificate) is { } caError)
            {
                return CreateUnusableAuthority($"the certificate in Secret {secret.Metadata.Name} {caError}");
            }

            var secretWrittenAt = secret.Metadata.ManagedFields?.Max(managedFields => managedFields.Time);
            return new(
                TrustBundle.GetKeyId(certificate),
                certificate.ExportCertificatePem(),
                certificate.NotBefore,
                certificate.NotAfter,
                Error: null
            )
            {
                WasValidWhenStored = secretWrittenAt >= certificate.NotBefore.ToUniversalTime(),
            };
        }
    }

    private static LoadedAuthority CreateUnusableAuthority(string? error) =>
        new(KeyId: "", Pem: "", NotBefore: default, NotAfter: default, error);
}
