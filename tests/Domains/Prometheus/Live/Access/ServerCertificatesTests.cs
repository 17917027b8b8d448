using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live.Access;

/// <summary>The operator trusts an HTTPS server only if the server presents its configured certificate.</summary>
public sealed class ServerCertificatesTests
{
    private static readonly ServerAddress Address = new(
        new("https://10.0.0.1:9090/"),
        "/etc/prometheus/web_config/secret/shop-tls-cert/tls.crt"
    );

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Certificate_is_untrusted_with_a_reason_until_its_Secret_is_readable()
    {
        using var own = Certificate();
        using var other = Certificate();
        string? stored = null;
        var certificates = new ServerCertificates((_, _, _) => Task.FromResult(stored));

        var unread = await certificates.WithTrustAsync("shop", Address, Token);
        stored = "no certificate";
        var broken = await certificates.WithTrustAsync("shop", Address, Token);
        stored = own.ExportCertificatePem();
        var read = await certificates.WithTrustAsync("shop", Address, Token);
        stored = null;
        var deleted = await certificates.WithTrustAsync("shop", Address, Token);

        Assert.All([unread, broken], address => Assert.False(address.Trust.Accepts(own)));
        Assert.All([read, deleted], address => Assert.Equal((true, false), (address.Trust.Accepts(own), address.Trust.Accepts(other))));
        Assert.Null(read.UnreadCertificate);
        Assert.Contains("Secret shop/shop-tls, key tls.crt", unread.UnreadCertificate, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Any_certificate_is_accepted_when_only_the_container_can_read_the_file()
    {
        using var any = Certificate();
        var certificates = new ServerCertificates((_, _, _) => Task.FromResult<string?>(null));

        var address = await certificates.WithTrustAsync("shop", Address with { CertificateFile = "/certs/tls.crt" }, Token);

        Assert.True(address.Trust.Accepts(any));
    }

    private static X509Certificate2 Certificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        return new CertificateRequest("CN=shop", key, HashAlgorithmName.SHA256).CreateSelfSigned(now.AddHours(-1), now.AddDays(1));
    }
}
