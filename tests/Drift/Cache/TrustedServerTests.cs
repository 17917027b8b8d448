using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Drift.Tests.Cache;

public sealed class TrustedServerTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task API_server_is_trusted_only_through_the_configured_CA()
    {
        await using var server = await ApiServer.StartAsync(new(), Token);
        await ProbeAsync(server.ClientConfiguration());

        await using var other = await ApiServer.StartAsync(new(), Token);
        var foreign = server.ClientConfiguration();
        foreign.SslCaCerts = other.ClientConfiguration().SslCaCerts;
        var refused = await Assert.ThrowsAsync<HttpRequestException>(() => ProbeAsync(foreign));
        Assert.IsType<AuthenticationException>(refused.InnerException);
    }

    [Fact]
    public async Task Trusted_certificate_need_not_be_a_root()
    {
        await using var server = await ApiServer.StartAsync(new(), Token);
        var configuration = server.ClientConfiguration();
        var address = new Uri(configuration.Host);
        using var socket = new TcpClient(address.Host, address.Port);
        await using var tls = new SslStream(socket.GetStream());
        var options = new SslClientAuthenticationOptions { TargetHost = address.Host };
        new TrustedAuthorities(configuration.SslCaCerts).ApplyTo(options);
        await tls.AuthenticateAsClientAsync(options, Token);
        Assert.NotEqual(tls.RemoteCertificate!.Issuer, tls.RemoteCertificate.Subject);

        configuration.SslCaCerts = [new(tls.RemoteCertificate)];

        Assert.Null(await Record.ExceptionAsync(() => ProbeAsync(configuration)));
    }

    /// <summary>The certificate is valid for the server's address, so only the name can make the handshake fail.</summary>
    [Fact]
    public async Task Lists_and_watches_verify_the_certificate_against_tls_server_name()
    {
        await using var server = await ApiServer.StartAsync(new() { CertificateNames = ["kube.example"] }, Token);
        var configuration = server.ClientConfiguration();
        configuration.TlsServerName = "kube.example";
        var maxAge = TimeSpan.FromSeconds(10);
        using var connection = ApiConnection.Open(configuration, maxAge, TimeProvider.System);
        var cache = new KubernetesCache(connection, new("default"), new(), TimeProvider.System, NullLoggerFactory.Instance);
        var view = new KubernetesView(cache);
        using var stop = new CancellationTokenSource();
        var watching = cache.RunAsync(stop.Token);
        await view.WaitSyncedAsync(Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watching);

        configuration.TlsServerName = "other.example";
        var refused = await Assert.ThrowsAsync<HttpRequestException>(() => ProbeAsync(configuration));
        Assert.IsType<AuthenticationException>(refused.InnerException);
    }

    private static async Task ProbeAsync(KubernetesClientConfiguration configuration)
    {
        using var connection = ApiConnection.Open(configuration, TimeSpan.FromSeconds(10), TimeProvider.System);
        await connection.Reader.ProbeAsync(Token);
    }
}
