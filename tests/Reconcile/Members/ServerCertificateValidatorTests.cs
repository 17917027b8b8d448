using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using GitOpsOperator.Reconcile.Members.Certificates;

namespace GitOpsOperator.Reconcile.Tests.Members;

public sealed class ServerCertificateValidatorTests
{
    private const string ServerUse = "1.3.6.1.5.5.7.3.1";
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";

    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(ServerUse, true, 1, "^$")]
    [InlineData(ClientUse, true, 1, "lacks the usage \"server auth\"$")]
    [InlineData(ServerUse, false, 1, "has no chain to a root CA")]
    [InlineData(ServerUse, true, -1, "^a CA of .* has expired")]
    public void Error_names_the_check_that_failed(string usage, bool trustsRoot, int rootDaysLeft, string expected)
    {
        using var rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var intermediateKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var serverKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var authority = X509BasicConstraintsExtension.CreateForCertificateAuthority();
        var root = Issue("root", rootKey, "root", rootKey, authority, rootDaysLeft);
        var intermediate = Issue("intermediate", intermediateKey, "root", rootKey, authority, daysLeft: 1);
        var usages = new X509EnhancedKeyUsageExtension([new Oid(usage)], critical: false);
        var entries = new Dictionary<string, string>
        {
            ["tls.crt"] = Issue("server", serverKey, "intermediate", intermediateKey, usages, daysLeft: 1),
            ["tls.key"] = serverKey.ExportPkcs8PrivateKeyPem(),
            ["ca.crt"] = trustsRoot ? $"{intermediate}\n{root}" : intermediate,
        };
        var secret = new V1Secret
        {
            Metadata = new() { Name = "tls" },
            Data = entries.ToDictionary(entry => entry.Key, entry => Encoding.UTF8.GetBytes(entry.Value)),
        };

        Assert.Matches(expected, ServerCertificateValidator.FindError(secret, Now) ?? "");
    }

    private static string Issue(string name, ECDsa key, string issuer, ECDsa issuerKey, X509Extension extension, int daysLeft)
    {
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256) { CertificateExtensions = { extension } };
        var signer = X509SignatureGenerator.CreateForECDsa(issuerKey);
        using var certificate = request.Create(new($"CN={issuer}"), signer, Now.AddDays(-2), Now.AddDays(daysLeft), [1]);
        return certificate.ExportCertificatePem();
    }
}
