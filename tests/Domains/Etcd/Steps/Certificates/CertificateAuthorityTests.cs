using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using GitOpsOperator.Reconcile.Members.Certificates;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Certificates;

public sealed class CertificateAuthorityTests
{
    private static readonly DateTimeOffset Now = new(2026, 12, 19, 12, 0, 0, TimeSpan.Zero);
    private static readonly LeafRequest Member = new("orders-0", ["orders-0-0.orders-peers.default.svc", "127.0.0.1"]);

    [Fact]
    public void Issued_certificate_is_trusted_for_its_hostnames_and_key_usages()
    {
        var authority = CertificateAuthority.Create("etcd", "orders", Now);

        using var member = Open(CertificateAuthority.Issue(authority, Member, TimeSpan.FromDays(90), Now));

        Assert.True(member.MatchesHostname("orders-0-0.orders-peers.default.svc"));
        Assert.False(member.MatchesHostname("orders-1-0.orders-peers.default.svc"));
        Assert.Equal(["1.3.6.1.5.5.7.3.2", "1.3.6.1.5.5.7.3.1"], ListKeyUsages(member));
        Assert.True(IsTrusted(member, authority.Certificate, Now));
        Assert.False(IsTrusted(member, CertificateAuthority.Create("etcd", "orders", Now).Certificate, Now));
        using var client = Open(CertificateAuthority.Issue(authority, new("app", []), TimeSpan.FromDays(90), Now));
        Assert.Equal(["1.3.6.1.5.5.7.3.2"], ListKeyUsages(client));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Issued_certificate_validity_is_limited_to_that_of_a_custom_CA(bool isRsa)
    {
        var authority = Own(isRsa ? 2048 : 0, Now.AddMinutes(-1), Now.AddDays(10));

        using var member = Open(CertificateAuthority.Issue(authority, Member, TimeSpan.FromDays(90), Now));

        Assert.Equal((Now.AddMinutes(-1), Now.AddDays(10)), (member.NotBefore.ToUniversalTime(), member.NotAfter.ToUniversalTime()));
        Assert.True(IsTrusted(member, authority.Certificate, Now));
        using var opened = Open(authority);
        Assert.Null(CertificateAuthority.FindUnusableCaReason(opened));
    }

    [Fact]
    public void Short_RSA_key_and_leaf_certificate_are_rejected_as_a_CA()
    {
        using var weak = Open(Own(1024, Now, Now.AddDays(1)));
        Assert.Matches("1024.*2048", CertificateAuthority.FindUnusableCaReason(weak));

        var authority = CertificateAuthority.Create("etcd", "orders", Now);
        using var leaf = Open(CertificateAuthority.Issue(authority, Member, TimeSpan.FromDays(1), Now));
        Assert.Contains("self-signed CA", CertificateAuthority.FindUnusableCaReason(leaf), StringComparison.Ordinal);
    }

    [Fact]
    public void Private_key_is_omitted_from_ToString_and_JSON_output()
    {
        var pair = CertificateAuthority.Create("etcd", "orders", Now);

        Assert.Equal("certificate and key", $"{pair}");
        Assert.DoesNotContain("PRIVATE", System.Text.Json.JsonSerializer.Serialize(pair), StringComparison.Ordinal);
    }

    private static KeyPair Own(int rsaBits, DateTimeOffset from, DateTimeOffset to)
    {
        using var rsa = RSA.Create(rsaBits == 0 ? 2048 : rsaBits);
        using var ecdsa = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        var request =
            rsaBits == 0
                ? new CertificateRequest("CN=company", ecdsa, HashAlgorithmName.SHA384)
                : new CertificateRequest("CN=company", rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var created = request.CreateSelfSigned(from, to);
        return new(created.ExportCertificatePem(), rsaBits == 0 ? ecdsa.ExportPkcs8PrivateKeyPem() : rsa.ExportPkcs8PrivateKeyPem());
    }

    private static X509Certificate2 Open(KeyPair pair) => X509Certificate2.CreateFromPem(pair.Certificate, pair.Key);

    private static IEnumerable<string?> ListKeyUsages(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().Single().EnhancedKeyUsages.OfType<Oid>().Select(use => use.Value);

    private static bool IsTrusted(X509Certificate2 certificate, string authority, DateTimeOffset at)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(authority);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.VerificationTime = at.UtcDateTime;
        return chain.Build(certificate);
    }
}
