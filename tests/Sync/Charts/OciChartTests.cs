using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Sync.Tests.Charts;

public sealed class OciChartTests : ChartTestBase
{
    private const string Api = "/v2/team/app";

    private string Repository => Server.Origin.Replace("http://", "oci://", StringComparison.Ordinal) + "/team";

    private ChartLocation Location => WithPassword($"oci+{Server.Origin}/team");

    [Fact]
    public async Task Range_is_resolved_from_all_pages_of_tags()
    {
        Push("1.2.0_build", "1.2.0+build");
        Server.Serve($"{Api}/tags/more", """{"tags":["1.2.0_build","2.0.0"]}""");
        Server.Routes[$"{Api}/tags/list"] = context =>
        {
            context.Response.Headers.Link = $"<{Api}/tags/more?last=latest>; rel=\"next\"";
            return context.Response.WriteAsync("""{"tags":["1.0.0","latest"]}""");
        };

        Assert.Equal("1.2.0+build", (await PullAsync("^1")).Version);
        Assert.Equal("1.2.0+build", (await PullAsync("1.2.0+build")).Version);
        await AssertFailsAsync(PullAsync("^3"), "no tag matches");
    }

    [Fact]
    public async Task Moving_tag_is_resolved_again()
    {
        Push("latest", "1.0.0");
        await PullAsync("latest");
        Push("latest", "2.0.0");

        Assert.Equal("2.0.0", (await GetAsync(new($"{Repository}/app", "", "latest"), Location)).Version);
        Assert.Equal("2.0.0", (await PullAsync("latest")).Version);
    }

    [Theory]
    [InlineData("^1", "1.0.0")]
    [InlineData("latest", "latest")]
    public async Task Manifest_is_downloaded_again_only_if_its_digest_changes(string version, string tag)
    {
        var downloads = 0;
        void Publish(string chartVersion)
        {
            var digest = Push(tag, chartVersion).Manifest;
            Server.Routes[$"{Api}/manifests/{tag}"] = context =>
            {
                downloads += HttpMethods.IsGet(context.Request.Method) ? 1 : 0;
                context.Response.Headers["Docker-Content-Digest"] = digest;
                return Server.Routes[$"{Api}/manifests/{digest}"](context);
            };
        }

        Server.Serve($"{Api}/tags/list", """{"tags":["1.0.0"]}""");
        Publish("1.0.0");
        await PullAsync(version);
        await PullAsync(version);
        Assert.Equal(1, downloads);

        Publish("1.0.1");
        Assert.Equal("1.0.1", (await PullAsync(version)).Version);
    }

    [Fact]
    public async Task Registry_without_HEAD_requests_is_supported()
    {
        var serve = Server.Routes[$"{Api}/manifests/{Push("1.0.0", "1.0.0").Manifest}"];
        Server.Routes[$"{Api}/manifests/1.0.0"] = context =>
        {
            context.Response.StatusCode = HttpMethods.IsHead(context.Request.Method) ? 405 : 200;
            return serve(context);
        };

        Assert.Equal("1.0.0", (await PullAsync("1.0.0")).Version);
    }

    [Fact]
    public async Task Pinned_manifest_is_verified_and_cached()
    {
        var first = Push("1.0.0", "1.0.0");
        var second = Push("2.0.0", "2.0.0");
        Server.Routes[$"{Api}/manifests/{second.Manifest}"] = Server.Routes[$"{Api}/manifests/1.0.0"];

        await AssertFailsAsync(PullAsync("", second.Manifest), "wrong digest for the manifest");
        Assert.Equal("1.0.0", (await PullAsync("2.0.0", first.Manifest)).Version);
        Server.Requests.Clear();
        await PullAsync("", first.Manifest);
        Assert.Empty(Server.Requests);
    }

    [Fact]
    public async Task Wrong_layer_digest_is_refused()
    {
        Server.Serve(Push("1.0.0", "1.0.0").BlobPath, TestChart.Pack("app", "6.6.6"));

        await AssertFailsAsync(PullAsync("1.0.0"), "wrong digest for the archive");
    }

    [Theory]
    [InlineData("../../other/manifests/1", null)]
    [InlineData("1.0.0", "sha256:../x")]
    public async Task Invalid_tag_or_digest_sends_no_request(string version, string? digest)
    {
        await AssertFailsAsync(PullAsync(version, digest), "is not a valid version");
        Assert.Empty(Server.Requests);
    }

    [Theory]
    [InlineData("SECRET", "not valid JSON")]
    [InlineData("""{"layers":[{"mediaType":"\ud800"}]}""", "not valid JSON")]
    [InlineData("""{"layers":[1,{"mediaType":"image"}]}""", "no Helm chart layer")]
    [InlineData("""{"layers":[{"mediaType":"application/tar+gzip","digest":"../SECRET"}]}""", "no Helm chart layer")]
    public async Task Invalid_manifest_is_reported(string manifest, string expected)
    {
        Server.Serve($"{Api}/manifests/1.0.0", manifest);

        await AssertFailsAsync(PullAsync("1.0.0"), expected);
    }

    [Fact]
    public async Task Basic_challenge_is_answered_with_the_password()
    {
        Push("1.0.0", "1.0.0");
        RequireAuthorization(Basic(), "Basic realm=\"registry\"");

        await AssertFailsAsync(GetAsync(new(Repository, "app", "1.0.0"), new ChartLocation(Location.Url)), "HTTP 401");
        await PullAsync("1.0.0");
    }

    [Fact]
    public async Task Token_from_the_same_origin_is_not_sent_to_the_blob_store()
    {
        var blobPath = Push("1.0.0", "1.0.0").BlobPath;
        Other.Routes["/blob"] = Server.Routes[blobPath];
        Server.Redirect(blobPath, $"{Other.Origin}/blob?signature=SECRET");
        RequireToken(Server);

        await AssertFailsAsync(PullAsync("1.0.0"), $"{Other.Origin}/blob");
        Assert.Empty(Other.Requests);

        await GetAsync(new(Repository, "app", "1.0.0"), Location, new(Other.Origin));
        Assert.Equal("", Assert.Single(Other.Requests).Authorization);
    }

    [Fact]
    public async Task Token_service_on_another_origin_needs_its_own_location()
    {
        Push("1.0.0", "1.0.0");
        RequireToken(Other);

        await AssertFailsAsync(PullAsync("1.0.0"), $"{Other.Origin}/token");
        Assert.Empty(Other.Requests);

        await GetAsync(new(Repository, "app", "1.0.0"), Location, new($"{Other.Origin}/token"));
        Assert.Equal(new("/token", "?service=registry&scope=repository%3Ateam%2Fapp%3Apull", Basic()), Assert.Single(Other.Requests));
    }

    [Fact]
    public async Task Challenge_after_a_redirect_to_another_origin_is_not_answered()
    {
        Server.Redirect($"{Api}/manifests/1.0.0", $"{Other.Origin}/manifest");
        Other.Routes["/manifest"] = context => Challenge(context, $"Bearer realm=\"{Other.Origin}/token\"");

        await AssertFailsAsync(GetAsync(new(Repository, "app", "1.0.0"), Location, new(Other.Origin)), "HTTP 401");
        Assert.Equal(new("/manifest", "", ""), Assert.Single(Other.Requests.Distinct()));
    }

    [Fact]
    public async Task Index_can_link_to_a_permitted_registry()
    {
        Push("1.0.0", "1.0.0");
        Other.AddArchive("app", "1.0.0", [], url: $"{Repository}/app:1.0.0");
        var chart = new ChartReference(Other.Url, "app", "1.0.0");

        await AssertFailsAsync(GetAsync(chart, new ChartLocation(Other.Url)), "not permitted");
        Assert.Empty(Server.Requests);
        Assert.Equal("1.0.0", (await GetAsync(chart, new(Other.Url), Location)).Version);
    }

    private static Task Challenge(HttpContext context, string challenge)
    {
        context.Response.StatusCode = StatusCodes.Status401Unauthorized;
        context.Response.Headers.WWWAuthenticate = challenge;
        return Task.CompletedTask;
    }

    private Task<Chart> PullAsync(string version, string? digest = null) =>
        GetAsync(new(Repository, "app", version) { Digest = digest }, Location);

    private PushedChart Push(string tag, string version)
    {
        var archive = TestChart.Pack("app", version);
        var layer = TestChart.ComputeDigest(archive);
        var manifest = $$"""{"layers":[{"mediaType":"application/vnd.cncf.helm.chart.content.v1.tar+gzip","digest":"{{layer}}"}]}""";
        var pushed = new PushedChart(TestChart.ComputeDigest(Encoding.UTF8.GetBytes(manifest)), $"{Api}/blobs/{layer}");
        Server.Serve($"{Api}/manifests/{tag}", manifest);
        Server.Serve($"{Api}/manifests/{pushed.Manifest}", manifest);
        Server.Serve(pushed.BlobPath, archive);
        return pushed;
    }

    private void RequireToken(ChartRepositoryServer tokenService)
    {
        RequireAuthorization("Bearer SECRET", $"Bearer realm=\"{tokenService.Origin}/token\",service=\"registry\",scope=\"a:b:pull,push\"");
        tokenService.Serve("/token", """{"token":"SECRET"}""");
    }

    private void RequireAuthorization(string expected, string challenge)
    {
        foreach (var (path, handler) in Server.Routes.ToArray())
        {
            Server.Routes[path] = context =>
                context.Request.Headers.Authorization == expected ? handler(context) : Challenge(context, challenge);
        }
    }

    private sealed record PushedChart(string Manifest, string BlobPath);
}
