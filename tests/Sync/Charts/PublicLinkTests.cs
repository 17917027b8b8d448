using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Sync.Tests.Charts;

/// <summary>A listed repository may lead to unlisted public servers. An HTTPS server on loopback stands in for them.</summary>
public sealed class PublicLinkTests : ChartTestBase
{
    private static readonly PublicNetwork LoopbackIsPublic = new() { Accepts = IPAddress.IsLoopback };

    [Fact]
    public async Task Release_download_and_its_redirect_need_no_location_and_receive_no_credentials()
    {
        await using var cdn = await StartCdnAsync();
        Server.AddArchive("app", "1.0.0", cdn.Add("app", "1.0.0"), url: $"{cdn.Origin}/releases/app.tgz");
        cdn.Redirect("/releases/app.tgz", "/charts/app-1.0.0.tgz?signature=SECRET");

        await DownloadAsync(LoopbackIsPublic);

        Assert.Equal(Basic(), Assert.Single(Server.Requests).Authorization);
        Assert.Equal(["", ""], cdn.Requests.Select(request => request.Authorization));
    }

    [Theory]
    [InlineData("127.0.0.1", ProxyChoice.None)]
    [InlineData("cdn.test", ProxyChoice.None)]
    [InlineData("cdn.test", "proxy")]
    [InlineData("unknown.test", "proxy")]
    public async Task Redirect_to_a_private_address_is_refused_with_a_location_for_all_versions(string host, string proxy)
    {
        await using var cdn = await StartCdnAsync();
        var origin = cdn.Origin.Replace("127.0.0.1", host, StringComparison.Ordinal);
        Server.AddArchive("app", "1.0.0", cdn.Add("app", "1.0.0"));
        Server.Redirect("/charts/app-1.0.0.tgz", $"{origin}/charts/app-1.0.0.tgz?signature=SECRET");
        var network = new PublicNetwork
        {
            ResolveAsync = (name, _) =>
                name == "cdn.test"
                    ? Task.FromResult<IPAddress[]>([IPAddress.Loopback])
                    : throw new SocketException((int)SocketError.HostNotFound),
        };

        var download = DownloadAsync(network, proxy == "proxy" ? Other.Origin : proxy);

        await AssertFailsAsync(download, $"no public address. Add {origin} to helm.locations");
        Assert.Empty(cdn.Requests.Concat(Other.Requests));
    }

    [Fact]
    public async Task Public_server_cannot_redirect_to_a_server_without_TLS()
    {
        await using var cdn = await StartCdnAsync();
        Server.AddArchive("app", "1.0.0", Other.Add("app", "1.0.0"), url: $"{cdn.Origin}/app.tgz");
        cdn.Redirect("/app.tgz", $"{Other.Url}/app-1.0.0.tgz");

        await AssertFailsAsync(DownloadAsync(LoopbackIsPublic), "does not use HTTPS");
        Assert.Empty(Other.Requests);
    }

    [Theory]
    [InlineData(false, "the token service returned no valid token")]
    [InlineData(true, "it would receive the password")]
    public async Task Unlisted_token_service_is_used_only_without_a_password(bool hasPassword, string expected)
    {
        await using var service = await StartCdnAsync();
        service.Serve("/token", "{}");
        Server.Routes["/v2/app/manifests/1.0.0"] = context =>
        {
            context.Response.StatusCode = StatusCodes.Status401Unauthorized;
            context.Response.Headers.WWWAuthenticate = $"Bearer realm=\"{service.Origin}/token\"";
            return Task.CompletedTask;
        };
        var registry = $"oci+{Server.Origin}";

        await AssertFailsAsync(DownloadAsync(LoopbackIsPublic, location: hasPassword ? WithPassword(registry) : new(registry)), expected);
        Assert.Equal(hasPassword ? [] : [""], service.Requests.Select(request => request.Authorization));
    }

    [Fact]
    public async Task Index_can_link_to_a_public_registry()
    {
        await using var registry = await StartCdnAsync();
        var archive = TestChart.Pack("app", "1.0.0");
        var digest = TestChart.ComputeDigest(archive);
        registry.Serve("/v2/app/manifests/1.0.0", $$"""{"layers":[{"mediaType":"application/tar+gzip","digest":"{{digest}}"}]}""");
        registry.Serve($"/v2/app/blobs/{digest}", archive);
        Server.AddArchive("app", "1.0.0", [], url: $"oci://{new Uri(registry.Origin).Authority}/app:1.0.0");

        await AssertFailsAsync(DownloadAsync(new()), "no public address");
        Assert.Empty(registry.Requests);
        Assert.Equal("1.0.0", (await DownloadAsync(LoopbackIsPublic)).Version);
    }

    [Fact]
    public async Task Location_public_permits_only_public_repositories_with_TLS()
    {
        await using var server = await StartCdnAsync();
        server.Add("app", "1.0.0");
        var location = new ChartLocation(ChartLocation.Public) { CaFile = GetPath("ca.pem") };
        using var strictStore = CreateStore(location);
        using var store = new ChartStore([location], CacheFolder, Time) { Proxy = ProxyChoice.None, Network = LoopbackIsPublic };
        var chart = new ChartReference(server.Url, "app", "1.0.0");

        Assert.True((await AssertFailsAsync(strictStore.GetAsync(chart, Cancellation), $"repository {server.Url}:")).IsNotPermitted);
        await AssertFailsAsync(store.GetAsync(App(), Cancellation), "not permitted");
        Assert.Empty(server.Requests.Concat(Server.Requests));
        Assert.Equal("1.0.0", (await store.GetAsync(chart, Cancellation)).Version);
    }

    [Theory]
    [InlineData(true, "203.0.113.7 172.32.0.1 2606:50c0::1 ::ffff:203.0.113.7 64:ff9b::cb00:7107")]
    [InlineData(false, "0.0.0.0 10.1.2.3 100.64.0.1 127.0.0.2 169.254.1.1 172.31.0.1 192.168.0.1 255.255.255.255")]
    [InlineData(false, ":: ::1 fd00::1 fe80::1 ff02::1 ::ffff:10.0.0.1 64:ff9b::a00:1 2002:a00:1::")]
    public void Only_global_addresses_are_public(bool isPublic, string addresses) =>
        Assert.All(addresses.Split(' '), address => Assert.Equal(isPublic, PublicNetwork.IsPublic(IPAddress.Parse(address))));

    private async Task<ChartRepositoryServer> StartCdnAsync()
    {
        var certificate = SelfSignedCertificate.Create();
        await File.WriteAllTextAsync(GetPath("ca.pem"), certificate.ExportCertificatePem(), Cancellation);
        return await ChartRepositoryServer.StartAsync(certificate);
    }

    private async Task<Chart> DownloadAsync(PublicNetwork network, string proxy = ProxyChoice.None, ChartLocation? location = null)
    {
        location = (location ?? WithPassword(Server.Url)) with { CaFile = GetPath("ca.pem") };
        using var store = new ChartStore([location], CacheFolder, Time) { Proxy = proxy, Network = network };
        return await store.GetAsync(new(location.Url, "app", "1.0.0"), Cancellation);
    }
}
