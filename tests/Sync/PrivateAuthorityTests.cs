using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Sync.Tests;

/// <summary>Tests which certificates in <c>caFile</c> can act as a trust anchor.</summary>
public sealed class PrivateAuthorityTests : IDisposable
{
    private const string ServerUsage = "1.3.6.1.5.5.7.3.1";

    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();

    private readonly string _file = Path.GetTempFileName();
    private readonly X509Certificate2 _root = Issue("root", issuer: null);

    public void Dispose()
    {
        File.Delete(_file);
        _root.Dispose();
    }

    [Fact]
    public void Any_certificate_of_the_chain_is_accepted_as_the_anchor()
    {
        var policy = Issue("policy", _root);
        var issuing = Issue("issuing", policy);
        var server = Issue("server", issuing, isAuthority: false);

        Assert.All([_root, policy, issuing, server], anchor => Assert.True(Accepts(anchor, server, issuing, policy), anchor.Subject));
        Assert.True(Accepts(issuing, server));
        Assert.True(Accepts(issuing, server, issuing, policy, _root));
    }

    [Theory]
    [InlineData("sibling CA")]
    [InlineData("same name with another key")]
    [InlineData("expired server")]
    [InlineData("expired anchor")]
    [InlineData("anchor is no CA")]
    [InlineData("client certificate")]
    public void Invalid_chain_below_an_intermediate_CA_is_rejected(string defect)
    {
        var anchor = Issue("issuing", _root, isAuthority: defect != "anchor is no CA", isExpired: defect == "expired anchor");
        var issuer = defect switch
        {
            "sibling CA" => Issue("sibling", _root),
            "same name with another key" => Issue("issuing", _root),
            _ => anchor,
        };
        var usage = defect == "client certificate" ? "1.3.6.1.5.5.7.3.2" : ServerUsage;
        var server = Issue("server", issuer, isAuthority: false, isExpired: defect == "expired server", usage);

        Assert.False(Accepts(anchor, server));
        Assert.False(Accepts(anchor, server, anchor, issuer));
        Assert.False(Accepts(anchor, server, issuer, anchor, _root));
    }

    private bool Accepts(X509Certificate2 anchor, X509Certificate2 server, params X509Certificate2[] sent)
    {
        File.WriteAllText(_file, anchor.ExportCertificatePem());
        using var presented = new X509Chain();
        presented.ChainPolicy.ExtraStore.AddRange(sent);
        return new PrivateAuthority(_file, trustsSystemCas: false).Accepts(
            this,
            server,
            presented,
            SslPolicyErrors.RemoteCertificateChainErrors
        );
    }

    private static X509Certificate2 Issue(
        string name,
        X509Certificate2? issuer,
        bool isAuthority = true,
        bool isExpired = false,
        string usage = ServerUsage
    )
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var issuerKey = issuer?.GetECDsaPrivateKey();
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(usage)], false));
        using var certificate = request.Create(
            issuer?.SubjectName ?? request.SubjectName,
            X509SignatureGenerator.CreateForECDsa(issuerKey ?? key),
            Now.AddDays(-2),
            Now.AddDays(isExpired ? -1 : 1),
            RandomNumberGenerator.GetBytes(8)
        );
        return certificate.CopyWithPrivateKey(key);
    }
}
