using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <summary>Verifies server certificates against a trust bundle. It permits intermediate CAs, and ignores validity periods.</summary>
public sealed class ChainVerifier : IDisposable
{
    internal const string ServerUse = "1.3.6.1.5.5.7.3.1";

    private readonly X509Certificate2Collection _certificatesToDispose = [];

    public ChainVerifier(string? trustBundle)
    {
        _certificatesToDispose.AddRange(LoadCertificates(trustBundle));
        Policy.CustomTrustStore.AddRange(_certificatesToDispose);
        Policy.ExtraStore.AddRange(_certificatesToDispose);
    }

    public X509ChainPolicy Policy { get; } =
        new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid,
            ApplicationPolicy = { new Oid(ServerUse) },
        };

    /// <summary>Returns the CAs from the certificate's issuer to its root, or null if the certificate is not trusted.</summary>
    /// <param name="chainPem">A certificate in PEM format, followed by any intermediate CAs.</param>
    public string[]? FindIssuersIfTrusted(string? chainPem)
    {
        var presentedCertificates = LoadCertificates(chainPem);
        _certificatesToDispose.AddRange(presentedCertificates);
        using var chain = new X509Chain { ChainPolicy = Policy.Clone() };
        chain.ChainPolicy.ExtraStore.AddRange(presentedCertificates);
        var isTrusted = presentedCertificates.Length > 0 && chain.Build(presentedCertificates[0]);
        if (!isTrusted)
        {
            return null;
        }

        var isOwnIssuer = chain.ChainElements.Count <= 1;
        var issuers = isOwnIssuer ? chain.ChainElements : chain.ChainElements.Skip(1);
        return [.. issuers.Select(issuer => issuer.Certificate.ExportCertificatePem())];
    }

    public void Dispose()
    {
        foreach (var certificate in _certificatesToDispose)
        {
            certificate.Dispose();
        }
    }

    private static X509Certificate2[] LoadCertificates(string? pem) =>
        [.. TrustBundle.Read(pem).Select(certificate => X509Certificate2.CreateFromPem(certificate.Pem))];
}
