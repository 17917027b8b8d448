using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <summary>Reads the certificate in a Secret, and determines whether it is in use and whether it is due for renewal.</summary>
public sealed class CertificateReader(DateTimeOffset now)
{
    /// <summary>
    /// The maximum time that a kubelet needs to update a mounted Secret. This is the kubelet's sync period plus its cache lifetime
    /// (https://kubernetes.io/docs/concepts/configuration/secret/#mounted-secrets-are-updated-automatically). The test scripts
    /// shorten the delay, because the sandbox updates mounts immediately. A shorter delay would lock out clients on a real cluster.
    /// </summary>
    private static readonly TimeSpan SecretSyncDelay =
        Environment.GetEnvironmentVariable("TEST_FAST_SECRET_SYNC") == "1" ? TimeSpan.FromSeconds(20) : TimeSpan.FromMinutes(2);

    /// <param name="signer">The CA that would sign the next certificate, or null if the operator cannot sign certificates.</param>
    public IssuedCertificate Read(V1Secret secret, LoadedAuthority? signer = null, string? presentedSerial = null)
    {
        if (StoredCertificate.Read(secret) is not { } certificate)
        {
            return new(Serial: "", Issuer: "", Names: "", TrustSet.Empty) { IsRenewalDue = true };
        }

        var isLoaded = presentedSerial is null ? HasSyncDelayElapsed(secret) : presentedSerial == certificate.Serial;
        return new(certificate.Serial, certificate.Issuer, certificate.Names, certificate.Trusted)
        {
            Expires = certificate.NotAfter,
            Renews = CertificateAuthority.ComputeRenewalTime(certificate.NotBefore, certificate.NotAfter),
            IsRenewalDue = IsRenewalDue(certificate, signer),
            IsAnonymous = certificate is { HasCommonName: false, Names.Length: 0 },
            IsLoaded = isLoaded,
        };
    }

    public bool HasSyncDelayElapsed(V1Secret secret) => now >= GetWriteTime(secret) + SecretSyncDelay;

    /// <summary>
    /// Returns true if the certificate should be renewed. An expired certificate is always renewed. Otherwise, a renewal is skipped if the
    /// CA's own validity period would prevent a new certificate from starting earlier or expiring later.
    /// </summary>
    private bool IsRenewalDue(StoredCertificate certificate, LoadedAuthority? signer)
    {
        if (now >= certificate.NotAfter)
        {
            return true;
        }

        if (now < certificate.NotBefore)
        {
            // The certificate is not valid yet, because the operator's clock was ahead when the certificate was issued.
            return signer is null || signer.NotBefore < certificate.NotBefore;
        }

        var canExpireLater = signer is null || certificate.NotAfter < signer.NotAfter;
        return now >= CertificateAuthority.ComputeRenewalTime(certificate.NotBefore, certificate.NotAfter) && canExpireLater;
    }

    /// <summary>
    /// Returns the time at which the operator last wrote a Secret, according to the operator's clock. Secrets from the operator's first
    /// release do not record this time. For those Secrets, the API server's timestamp is used.
    /// </summary>
    private DateTimeOffset GetWriteTime(V1Secret secret)
    {
        if (TrustHistory.Read(secret) is { WrittenAt: var operatorTime } && operatorTime <= now)
        {
            return operatorTime;
        }

        var apiServerTime = DataWriteTime.Find(secret.Metadata) ?? secret.Metadata.CreationTimestamp;
        return apiServerTime ?? DateTimeOffset.MinValue;
    }
}
