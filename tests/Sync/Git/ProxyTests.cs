using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Sync.Tests.Git;

/// <summary>Tests proxy selection, which is the same for Git and for the Git provider's API.</summary>
public sealed class ProxyTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("https://git.example/a", "", "https_proxy=http://p:1", "http://p:1/")]
    [InlineData("https://git.example/a", "", "HTTPS_PROXY=http://p:1", "http://p:1/")]
    [InlineData("https://git.example/a", "", "HTTPS_PROXY=p:1", "http://p:1/")]
    [InlineData("https://git.example/a", "", "ALL_PROXY=http://p:1", "http://p:1/")]
    [InlineData("http://git.example/a", "http://q:2", "HTTP_PROXY=http://p:1", null)]
    [InlineData("ssh://git@git.example/a", "http://q:2", "ALL_PROXY=http://p:1", null)]
    [InlineData("https://git.example/a", "http://q:2", "HTTPS_PROXY=http://p:1;NO_PROXY=*", "http://q:2/")]
    [InlineData("https://git.example/a", "none", "HTTPS_PROXY=http://p:1", null)]
    [InlineData("https://git.example/a", "", "HTTPS_PROXY=http://p:1;NO_PROXY=example", null)]
    [InlineData("https://git.example/a", "", "HTTPS_PROXY=http://p:1;no_proxy=other, .example", null)]
    [InlineData("https://git.example/a", "", "HTTPS_PROXY=http://p:1;no_proxy=*.example", null)]
    [InlineData("https://git.example/a", "", "HTTPS_PROXY=http://p:1;NO_PROXY=git.example:443", null)]
    [InlineData("https://git.example/a", "", "HTTPS_PROXY=http://p:1;NO_PROXY=git.example:80", "http://p:1/")]
    [InlineData("https://git.example/a", "", "HTTPS_PROXY=http://p:1;NO_PROXY=t.example,ample,,", "http://p:1/")]
    [InlineData("https://10.1.2.3/a", "", "HTTPS_PROXY=http://p:1;NO_PROXY=10.0.0.0/8", null)]
    [InlineData("https://10.1.2.3/a", "", "HTTPS_PROXY=http://p:1;NO_PROXY=10.1.2.3", null)]
    [InlineData("https://11.1.2.3/a", "", "HTTPS_PROXY=http://p:1;NO_PROXY=10.0.0.0/8", "http://p:1/")]
    [InlineData("https://[fd00::1]/a", "", "HTTPS_PROXY=http://p:1;NO_PROXY=fd00::/8", null)]
    public void Proxy_is_selected_from_the_configuration_and_environment(string url, string configured, string environment, string? proxy)
    {
        var variables = environment.Split(';').Select(entry => entry.Split('=', 2)).ToDictionary(entry => entry[0], entry => entry[1]);
        Assert.Equal(proxy, ProxyChoice.FindProxy(new(url), configured, variables.GetValueOrDefault)?.AbsoluteUri);
    }

    [Theory]
    [InlineData("", "ALL_PROXY=socks5://ana:hush@p:1", true)]
    [InlineData("", "HTTPS_PROXY=https://p:1", true)]
    [InlineData("", "ALL_PROXY=socks5://p:1;HTTPS_PROXY=http://p:1", false)]
    [InlineData("", "ALL_PROXY=socks5://p:1;NO_PROXY=example", false)]
    [InlineData("none", "ALL_PROXY=socks5://p:1", false)]
    public void Non_HTTP_proxy_is_reported_as_ignored(string configured, string environment, bool isReported)
    {
        var variables = environment.Split(';').Select(entry => entry.Split('=', 2)).ToDictionary(entry => entry[0], entry => entry[1]);

        var note = ProxyChoice.DescribeIgnoredProxy(new("https://git.example/a"), configured, variables.GetValueOrDefault);

        Assert.Equal(isReported, note.Contains("was ignored", StringComparison.Ordinal));
        Assert.DoesNotContain("hush", note, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Git_and_provider_API_requests_use_the_configured_proxy()
    {
        using var repository = new TestRepository();
        var revision = repository.Commit("one", ("a.yaml", "1"));
        using var certificate = Certificate("git.example");
        var authority = repository.Folder("ca.pem");
        await File.WriteAllTextAsync(authority, certificate.ExportCertificatePem(), Token);
        await using var server = await GitHttpServer.StartAsync(new() { Root = repository.Root, Certificate = certificate }, Token);
        await using var proxy = new Proxy(server.Address.Port);
        using var network = new GitNetwork(TimeProvider.System);
        using var mirror = GitMirror.Open(
            repository.Folder("mirror"),
            new()
            {
                Url = "https://git.example/repo.git",
                Proxy = proxy.Url,
                CaFile = authority,
            },
            network
        );

        Assert.Equal(revision, Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision);
        Assert.Contains("git.example", proxy.Requests, StringComparison.Ordinal);

        var handler = Assert.IsType<SocketsHttpHandler>(
            ForgeHttp.CreateNetworkHandler(
                new()
                {
                    Kind = "github",
                    Api = new("https://forge.example/"),
                    Repository = "a/b",
                    Proxy = proxy.Url,
                }
            )
        );
        using var client = new HttpClient(handler);

        // The request reaches the proxy and then fails, because the certificate is for the Git host.
        await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(new Uri("https://forge.example/"), Token));
        Assert.Contains("forge.example", proxy.Requests, StringComparison.Ordinal);

        using var direct = GitMirror.Open(
            repository.Folder("direct"),
            new() { Url = $"{LoopbackPorts.RefusingUrl}/repo.git", Proxy = ProxyChoice.None },
            network
        );
        Assert.Equal(SyncErrorKind.Unreachable, Expect.Is<PollResult.Failed>(await direct.PollAsync(Token)).Error.Kind);
        Assert.DoesNotContain(new Uri(LoopbackPorts.RefusingUrl).Authority, proxy.Requests, StringComparison.Ordinal);
    }

    private static X509Certificate2 Certificate(string host)
    {
        using var key = RSA.Create(2048);
        var request = new CertificateRequest($"CN={host}", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        var now = TimeProvider.System.GetUtcNow();
        return request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
    }

    /// <summary>A proxy that forwards every CONNECT request to one server, regardless of the requested host.</summary>
    private sealed class Proxy : IAsyncDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
        private readonly CancellationTokenSource _stop = new();
        private readonly StringBuilder _requests = new();
        private readonly int _port;
        private readonly Task _serving;

        public Proxy(int port)
        {
            _port = port;
            _listener.Start();
            _serving = ServeAsync();
        }

        public string Url => $"http://{_listener.LocalEndpoint}";

        /// <summary>The request line of each connection.</summary>
        public string Requests
        {
            get
            {
                lock (_requests)
                {
                    return _requests.ToString();
                }
            }
        }

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync();
            _listener.Dispose();
            await _serving;
            _stop.Dispose();
        }

        private async Task ServeAsync()
        {
            var open = new List<Task>();
            try
            {
                while (true)
                {
                    open.Add(PassAsync(await _listener.AcceptTcpClientAsync(_stop.Token)));
                }
            }
            catch (Exception e) when (e is OperationCanceledException or SocketException)
            {
                await Task.WhenAll(open);
            }
        }

        private async Task PassAsync(TcpClient client)
        {
            using var server = new TcpClient();
            using (client)
            {
                try
                {
                    await server.ConnectAsync(IPAddress.Loopback, _port, _stop.Token);
                    var buffer = new byte[64 * 1024];
                    var length = await client.GetStream().ReadAsync(buffer, _stop.Token);
                    var head = Encoding.ASCII.GetString(buffer, 0, length).Split("\r\n")[0];
                    lock (_requests)
                    {
                        _requests.AppendLine(head);
                    }

                    await client.GetStream().WriteAsync("HTTP/1.1 200 OK\r\n\r\n"u8.ToArray(), _stop.Token);
                    await Task.WhenAny(
                        client.GetStream().CopyToAsync(server.GetStream(), _stop.Token),
                        server.GetStream().CopyToAsync(client.GetStream(), _stop.Token)
                    );
                }
                catch (Exception e) when (e is OperationCanceledException or IOException)
                {
                    // The test has ended, or one side closed the connection.
                }
            }
        }
    }
}
