using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using GitOpsOperator.Reconcile.Members.Certificates;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Certificates;

/// <summary>Tests the validation of externally managed certificate Secrets.</summary>
public sealed class ExternalCertificateTests
{
    private static readonly DateTimeOffset Now = new(2026, 12, 21, 12, 0, 0, TimeSpan.Zero);
    private static readonly KeyPair Authority = CertificateAuthority.Create("etcd", "company", Now);
    private static readonly KeyPair Other = CertificateAuthority.Create("etcd", "other", Now);
    private static readonly KeyPair Member = Issue(Authority, "*.orders-peers.default.svc");

    [Fact]
    public void Certificate_signed_by_any_CA_in_the_bundle_is_accepted()
    {
        var (authority, error) = Check(Member, $"{Other.Certificate}\n{Authority.Certificate}");

        Assert.Equal((Authority.Certificate, null), (authority, error));
    }

    /// <summary>By default, cert-manager writes a private key in its algorithm-specific format, which is SEC1 for EC keys.</summary>
    [Fact]
    public void EC_private_key_in_SEC1_format_is_accepted()
    {
        using var key = ECDsa.Create();
        key.ImportFromPem(Member.Key);

        Assert.Null(Check(new(Member.Certificate, key.ExportECPrivateKeyPem()), Authority.Certificate).Error);
    }

    [Fact]
    public void Unusable_certificate_Secret_is_rejected_with_a_specific_error()
    {
        var old = Issue(Authority, "a");
        var client = CertificateAuthority.Issue(Authority, new("app", []), TimeSpan.FromDays(1), Now);
        var cases = new Dictionary<string, (KeyPair Pair, string Trust, DateTimeOffset At)>
        {
            ["Secret given has no tls.key"] = (new(Member.Certificate, ""), Authority.Certificate, Now),
            ["tls.crt and tls.key in Secret given are not a valid key pair"] = (
                new(Member.Certificate, old.Key),
                Authority.Certificate,
                Now
            ),
            ["the certificate in Secret given is not signed by any CA in ca.crt"] = (Member, Other.Certificate, Now),
            ["the certificate in Secret given has expired"] = (Member, Authority.Certificate, Now.AddDays(2)),
            ["the certificate in Secret given is not valid yet"] = (Member, Authority.Certificate, Now.AddDays(-1)),
            ["the certificate in Secret given does not have the serverAuth extended key usage"] = (client, Authority.Certificate, Now),
            ["the CA certificate (ca.crt) in Secret given has a 1024-bit RSA key, but the minimum is 2048 bits"] = Weak(),
        };
        foreach (var (expected, (pair, trust, at)) in cases)
        {
            Assert.Equal((null, expected), Check(pair, trust, at));
        }

        Assert.EndsWith("any CA in ca.crt", Check(Member, "").Error, StringComparison.Ordinal);
        Assert.EndsWith("any CA in ca.crt", Check(Member, "nothing of the kind").Error, StringComparison.Ordinal);
        Assert.EndsWith("any CA in ca.crt", Check(Member, Member.Certificate).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, true, false)]
    [InlineData(false, true, true)]
    [InlineData(false, false, true)]
    public void Certificate_from_an_intermediate_CA_is_rejected_with_the_true_reason(bool isInChain, bool trustsRoot, bool trustsIssuer)
    {
        using var root = X509Certificate2.CreateFromPem(Authority.Certificate, Authority.Key);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=vault", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using var created = request.Create(root, Now, Now.AddDays(2), [1]);
        var issuer = new KeyPair(created.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
        var leaf = Issue(issuer, "a");

        var (authority, error) = Check(
            new(isInChain ? $"{leaf.Certificate}\n{issuer.Certificate}" : leaf.Certificate, leaf.Key),
            $"{(trustsRoot ? Authority.Certificate : "")}\n{(trustsIssuer ? issuer.Certificate : "")}"
        );

        Assert.Null(authority);
        Assert.Contains("is signed by the intermediate CA \"CN=vault\"", error, StringComparison.Ordinal);
    }

    private static (KeyPair, string, DateTimeOffset) Weak()
    {
        using var key = RSA.Create(1024);
        var request = new CertificateRequest("CN=weak", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var created = request.CreateSelfSigned(Now.AddDays(-1), Now.AddDays(1));
        var weak = new KeyPair(created.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
        return (Issue(weak, "a"), weak.Certificate, Now);
    }

    private static KeyPair Issue(KeyPair authority, string name) =>
        CertificateAuthority.Issue(authority, new("", [name]), TimeSpan.FromDays(1), Now);

    private static (string? Authority, string? Error) Check(KeyPair pair, string trust, DateTimeOffset? at = null) =>
        ExternalCertificateValidator.ValidateAndFindSigningCa(
            new V1Secret
            {
                Metadata = new() { Name = "given" },
                Data = new Dictionary<string, byte[]>
                {
                    ["tls.crt"] = Encoding.UTF8.GetBytes(pair.Certificate),
                    ["tls.key"] = Encoding.UTF8.GetBytes(pair.Key),
                    ["ca.crt"] = Encoding.UTF8.GetBytes(trust),
                },
            },
            isServer: true,
            at ?? Now
        );
}
