using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Sync.Tests.Charts;

public sealed class ImageLookupTests : ChartTestBase
{
    private const string Manifest = "/v2/team/app/manifests/1.0";
    private const string Digest = "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    private string Host => new Uri(Server.Origin).Authority;

    private string Image => $"{Host}/team/app:1.0";

    [Theory]
    [InlineData("busybox", "library/busybox/manifests/latest")]
    [InlineData("docker.io/busybox:1", "library/busybox/manifests/1")]
    [InlineData("valkey/valkey:9.1.0", "valkey/valkey/manifests/9.1.0")]
    [InlineData($"valkey/valkey:9.1.0@{Digest}", $"valkey/valkey/manifests/{Digest}")]
    public async Task Name_is_resolved_like_a_container_runtime_resolves_it(string image, string path)
    {
        Server.ServeImage($"/v2/hub/{path}");
        var mirrors = new Dictionary<string, string> { ["docker.io"] = $"{Host}/hub" };
        using var registries = new ImageRegistries([new($"oci+{Server.Origin}")], mirrors, Time);

        Assert.True((await registries.LookUpAsync(image)).Exists);
    }

    [Theory]
    [InlineData(404, false, "does not have it")]
    [InlineData(401, null, "denies access")]
    [InlineData(403, null, "denies access")]
    [InlineData(429, null, "HTTP 429")]
    public async Task Only_status_404_proves_that_an_image_is_missing(int status, bool? exists, string reason)
    {
        Server.Routes[Manifest] = context =>
        {
            context.Response.StatusCode = status;
            return Task.CompletedTask;
        };
        using var registries = Open(new($"oci+{Server.Origin}"));

        var lookup = await registries.LookUpAsync(Image);

        Assert.Equal(exists, lookup.Exists);
        Assert.Contains(reason, lookup.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/login", null)]
    [InlineData("/login-without-head", null)]
    [InlineData("/v2/mirror/app/manifests/1.0", true)]
    [InlineData("/v2/empty/app/manifests/1.0", false)]
    public async Task Redirect_is_followed_but_only_a_registry_decides(string target, bool? exists)
    {
        Server.Redirect(Manifest, target);
        Server.Serve("/login", "<html>Sign in</html>");
        Server.ServeImage("/v2/mirror/app/manifests/1.0");
        using var registries = Open(new($"oci+{Server.Origin}"), new ChartLocation(Server.Origin));

        Assert.Equal(exists, (await registries.LookUpAsync(Image)).Exists);
    }

    [Fact]
    public async Task Page_in_place_of_a_manifest_is_no_image()
    {
        Server.Serve(Manifest, "<html>Sign in</html>");
        using var registries = Open(new($"oci+{Server.Origin}"));

        Assert.Null((await registries.LookUpAsync(Image)).Exists);
    }

    [Fact]
    public async Task Credentials_of_the_location_obtain_a_token()
    {
        Server.Serve("/token", """{"token":"pull"}""");
        Server.Routes[Manifest] = context =>
        {
            context.Response.ContentType = ChartRepositoryServer.ImageType;
            context.Response.Headers.WWWAuthenticate = $"Bearer realm=\"{Server.Origin}/token\"";
            context.Response.StatusCode = context.Request.Headers.Authorization == "Bearer pull" ? 200 : StatusCodes.Status401Unauthorized;
            return Task.CompletedTask;
        };
        using var registries = Open(WithPassword($"oci+{Server.Origin}/team"));

        Assert.True((await registries.LookUpAsync(Image)).Exists);
        Assert.Equal(Basic(), Server.Requests.Single(request => request.Path == "/token").Authorization);
    }

    [Fact]
    public async Task Private_address_is_contacted_only_within_a_listed_location()
    {
        using var publicOnly = Open(new(ChartLocation.Public));
        using var otherPath = Open(new($"oci+{Server.Origin}/other"));

        Assert.Contains($"Add oci://{Host} to imageLookup.locations", (await publicOnly.LookUpAsync(Image)).Reason);
        Assert.Null((await otherPath.LookUpAsync(Image)).Exists);
        Assert.Contains("not a valid image", (await otherPath.LookUpAsync($"{Host}/other/../team/app:1.0")).Reason);
        Assert.Empty(Server.Requests);
    }

    [Fact]
    public async Task Missing_image_is_looked_up_again_after_a_minute_and_an_existing_one_is_not()
    {
        using var registries = Open(new($"oci+{Server.Origin}"));
        await registries.LookUpAsync(Image);
        Server.ServeImage(Manifest);
        Assert.False((await registries.LookUpAsync(Image)).Exists);

        Time.Advance(TimeSpan.FromSeconds(61));
        Assert.False((await registries.LookUpAsync(Image)).Exists, "The old result applies until the new one arrives");
        await Eventually.ReturnsAsync(
            () => registries.LookUpAsync(Image),
            lookup => lookup.Exists == true,
            lookup => lookup.Reason,
            TestContext.Current.CancellationToken
        );
        Time.Advance(TimeSpan.FromSeconds(61));
        Assert.True((await registries.LookUpAsync(Image)).Exists);
        Assert.Equal(2, Server.Requests.Count);
    }

    private ImageRegistries Open(ChartLocation location, params ChartLocation[] others) =>
        new([location, .. others], new Dictionary<string, string>(), Time);
}
