using System.IO.Compression;

namespace GitOpsOperator.Sync.Tests.Charts;

public sealed class HttpChartTests : ChartTestBase
{
    private const string Index = "/charts/index.yaml";
    private const string Archive = "/charts/app-1.0.0.tgz";

    [Fact]
    public async Task Range_downloads_the_newest_matching_chart()
    {
        Server.Add("another", "1.9.0");
        Server.Add("app", "1.0.0");
        var archive = Server.Add("app", "1.1.0", new Dictionary<string, string> { ["templates/a.yaml"] = "a: 1" });
        Server.Add("app", "2.0.0");
        Server.Add("app-extras", "1.8.0");

        var chart = await GetAsync(App("1.x"));

        Assert.Equal(("1.1.0", TestChart.ComputeDigest(archive)), (chart.Version, chart.Digest));
        Assert.Equal(["Chart.yaml", "templates/a.yaml"], chart.Files.Keys.Order(StringComparer.Ordinal));
        Assert.Equal("a: 1"u8.ToArray(), chart.Files["templates/a.yaml"]);
        await AssertFailsAsync(GetAsync(App("3.x")), "no version matches");
        await AssertFailsAsync(GetAsync(App() with { Name = "missing" }), "no chart with this name");
    }

    [Theory]
    [InlineData("""{"entries":{"b":[{"version":"1.0.0"}],"app":[{"version":"1.0.0","urls":["app-1.0.0.tgz"]}]}}""")]
    [InlineData("entries:\n    app:\n        - version: 1.0.0\n          urls: [/charts/app-1.0.0.tgz]\n")]
    [InlineData("entries:\r\n  b:\r\n  - x: &a [1]\r\n  app:\r\n  - x: *a\r\n\r\n# c\r\n    version: 1.0.0\r\n    urls: [app-1.0.0.tgz]")]
    public async Task Index_can_have_any_layout(string index)
    {
        Server.Add("app", "1.0.0");
        Server.Serve(Index, index);

        Assert.Equal("1.0.0", (await GetAsync(App())).Version);
    }

    [Fact]
    public async Task Large_compressed_index_is_limited_by_its_decoded_size()
    {
        Server.Add("app", "1.0.0");
        var others = string.Concat(Enumerable.Repeat($"  - version: 1.0.0\n    description: {new string('x', 200)}\n", 100_000));
        var index = Encoding.UTF8.GetBytes($"entries:\n  a:\n{others}  app:\n  - version: 1.0.0\n    urls: [app-1.0.0.tgz]\n");
        Server.Routes[Index] = async context =>
        {
            context.Response.Headers.ContentEncoding = "gzip";
            await using var gzip = new GZipStream(context.Response.Body, CompressionLevel.Fastest, leaveOpen: true);
            await gzip.WriteAsync(index);
        };

        Assert.Equal("1.0.0", (await GetAsync(App("*"))).Version);
        Limits = new() { IndexBytes = 4 << 20 };
        await AssertFailsAsync(GetAsync(App("*")), "larger than 4 MiB");
    }

    [Theory]
    [InlineData("")]
    [InlineData("<html>SECRET</html>")]
    [InlineData("entries:\n  app:\n  - version: [SECRET\n")]
    public async Task Invalid_index_is_reported_without_its_content(string index)
    {
        Server.Serve(Index, index);

        await AssertFailsAsync(GetAsync(App()), "invalid index");
    }

    [Fact]
    public async Task Repository_that_is_not_permitted_receives_no_request()
    {
        var exception = await AssertFailsAsync(GetAsync(App(), new ChartLocation(Other.Url)), Server.Url);

        Assert.True(exception.IsNotPermitted);
        Assert.Contains("helm.locations", exception.Message, StringComparison.Ordinal);
        Assert.Empty(Server.Requests);
    }

    [Theory]
    [InlineData(Index)]
    [InlineData(Archive)]
    public async Task Redirect_to_a_location_that_is_not_permitted_is_refused(string path)
    {
        Server.Add("app", "1.0.0");
        Server.Redirect(path, $"{Other.Url}/file?signature=SECRET");

        var exception = await AssertFailsAsync(GetAsync(App()), $"{Other.Url}/file");

        Assert.False(exception.IsNotPermitted);
        Assert.Empty(Other.Requests);
    }

    [Theory]
    [InlineData("/private/a.tgz")]
    [InlineData("/charts/%2e%2e/private/a.tgz")]
    [InlineData("/charts/..%2Fprivate/a.tgz")]
    public async Task Redirect_out_of_the_prefix_is_refused_on_the_same_origin(string target)
    {
        Server.Redirect(Index, target);

        await AssertFailsAsync(GetAsync(App()), "not permitted");
        Assert.Single(Server.Requests);
    }

    [Fact]
    public async Task Redirect_loop_is_stopped()
    {
        Server.Redirect(Index, Index);

        await AssertFailsAsync(GetAsync(App()), "more than 5 times");
    }

    [Fact]
    public async Task Archive_on_another_origin_needs_its_own_location_and_receives_no_credentials()
    {
        Server.AddArchive("app", "1.0.0", Other.Add("app", "1.0.0"), url: Other.Origin + Archive);

        await AssertFailsAsync(GetAsync(App(), WithPassword(Server.Url)), Other.Origin + Archive);
        Assert.Empty(Other.Requests);

        await GetAsync(App(), WithPassword(Server.Url), new(Other.Url));
        Assert.All(Server.Requests, request => Assert.Equal(Basic(), request.Authorization));
        Assert.Equal("", Assert.Single(Other.Requests).Authorization);
    }

    [Fact]
    public async Task Redirect_to_another_origin_drops_the_credentials_for_good()
    {
        Server.Serve("/charts/back", Server.Add("app", "1.0.0"));
        Server.Redirect(Archive, Other.Origin + Archive);
        Other.Redirect(Archive, $"{Server.Url}/back");

        await GetAsync(App(), WithPassword(Server.Url), WithPassword(Other.Url));

        Assert.Equal([Basic(), Basic(), ""], Server.Requests.Select(request => request.Authorization));
        Assert.Equal("", Assert.Single(Other.Requests).Authorization);
    }

    [Fact]
    public async Task Password_file_is_read_for_each_download()
    {
        Server.Add("app", "1.0.0");
        Server.Add("app", "2.0.0");
        using var store = CreateStore(WithPassword(Server.Url));
        await store.GetAsync(App(), Cancellation);

        File.Delete(GetPath("password"));
        await AssertFailsAsync(store.GetAsync(App("2.0.0"), Cancellation), GetPath("password"));
        await File.WriteAllTextAsync(GetPath("password"), "rotated", Cancellation);
        await store.GetAsync(App("2.0.0"), Cancellation);

        Assert.Equal(Basic("rotated"), Server.Requests.Last().Authorization);
    }

    [Fact]
    public async Task Wrong_digest_is_refused_and_not_cached()
    {
        Server.Add("app", "1.0.0");
        Server.Serve(Archive, TestChart.Pack("app", "6.6.6"));

        await AssertFailsAsync(GetAsync(App()), "wrong digest");
        Assert.False(Directory.Exists(CacheFolder));
    }

    [Fact]
    public async Task Oversized_archive_is_refused()
    {
        Server.AddArchive("app", "1.0.0", new byte[(16 << 20) + 1]);

        await AssertFailsAsync(GetAsync(App()), "larger than 16 MiB");
    }

    [Theory]
    [InlineData("HTTP/1.1 403 SECRET\r\nContent-Length: 6\r\n\r\nSECRET", "HTTP 403")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 600\r\n\r\nSECRET", "invalid or incomplete")]
    [InlineData("SECRET SECRET SECRET\r\n\r\n", "invalid or incomplete")]
    [InlineData("HTTP/1.1 302 Found\r\nContent-Length: 0\r\n\r\n", "URL is missing")]
    public async Task Server_error_is_reported_without_the_response(string response, string expected)
    {
        await using var stub = new StubServer(StubServer.RespondWith(response));

        await AssertFailsAsync(GetAsync(new(stub.Url, "app", ""), new ChartLocation(stub.Url)), expected);
    }

    [Fact]
    public async Task Refused_connection_is_reported() =>
        await AssertFailsAsync(GetAsync(new(LoopbackPorts.RefusingUrl, "app", ""), WithPassword(LoopbackPorts.RefusingUrl)), "connection");

    [Fact]
    public async Task Stalled_server_times_out_and_is_tried_again()
    {
        Server.Add("app", "1.0.0");
        var serveIndex = Server.Routes[Index];
        var received = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Server.Routes[Index] = context =>
        {
            received.SetResult();
            return Task.Delay(Timeout.Infinite, context.RequestAborted);
        };
        using var store = CreateStore();

        var download = store.GetAsync(App(), Cancellation);
        await received.Task.WaitAsync(Cancellation);
        Time.Advance(TimeSpan.FromSeconds(15));

        await AssertFailsAsync(download, "no data for 15 s");
        Server.Routes[Index] = serveIndex;
        await store.GetAsync(App(), Cancellation);
    }

    [Fact]
    public async Task Private_CA_is_trusted_only_with_its_file()
    {
        using var certificate = SelfSignedCertificate.Create();
        await using var server = await ChartRepositoryServer.StartAsync(certificate);
        server.Add("app", "1.0.0");
        await File.WriteAllTextAsync(GetPath("ca.pem"), certificate.ExportCertificatePem(), Cancellation);
        var chart = new ChartReference(server.Url, "app", "1.0.0");

        await AssertFailsAsync(GetAsync(chart, new ChartLocation(server.Url)), "caFile");
        await GetAsync(chart, new ChartLocation(server.Url) { CaFile = GetPath("ca.pem") });
    }
}
