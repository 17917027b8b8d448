using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Reconcile.Certificates;

/// <summary>Verifies server certificates against a trust bundle. It permits intermediate CAs, and ignores validity periods.</summary>
public sealed class ChainVerifier : IDisposable
{
    private const string ServerUse = "1.3.6.1.5.5.7.3.1";

    private readonly X509Certificate2Collection _loaded = [];

    public ChainVerifier(string? trustBundle)
    {
        _loaded.AddRange(Load(trustBundle));
        Policy.CustomTrustStore.AddRange(_loaded);
        Policy.ExtraStore.AddRange(_loaded);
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
    /// <param name="certificates">A certificate in PEM format, followed by any intermediate CAs.</param>
    public string[]? FindIssuers(string? certificates)
    {
        var presented = Load(certificates);
        _loaded.AddRange(presented);
        using var chain = new X509Chain { ChainPolicy = Policy.Clone() };
        chain.ChainPolicy.ExtraStore.AddRange(presented);
        return presented.Length > 0 && chain.Build(presented[0])
            ?
            [
                .. chain
                    .ChainElements.Skip(chain.ChainElements.Count > 1 ? 1 : 0)
                    .Select(element => element.Certificate.ExportCertificatePem()),
            ]
            : null;
    }

    public void Dispose()
    {
        foreach (var certificate in _loaded)
        {
            certificate.Dispose();
        }
    }

    private static X509Certificate2[] Load(string? text) =>
        [.. TrustBundle.Read(text).Select(entry => X509Certificate2.CreateFromPem(entry.Pem))];
}
