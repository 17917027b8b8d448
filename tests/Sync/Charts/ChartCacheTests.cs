namespace GitOpsOperator.Sync.Tests.Charts;

public sealed class ChartCacheTests : ChartTestBase
{
    [Fact]
    public async Task Cached_version_needs_no_request_but_still_needs_its_locations()
    {
        Server.AddArchive("app", "1.0.0", Other.Add("app", "1.0.0"), url: $"{Other.Url}/app-1.0.0.tgz");
        var downloaded = await GetAsync(App(), new(Server.Url), new(Other.Url));
        Server.Requests.Clear();

        Assert.Equal(downloaded.Digest, (await GetAsync(App(), new(Server.Url), new(Other.Url))).Digest);
        Assert.Empty(Server.Requests);
        await AssertFailsAsync(GetAsync(App(), new ChartLocation(Other.Url)), "not permitted");
        await AssertFailsAsync(GetAsync(App(), new ChartLocation(Server.Url)), "not permitted");
    }

    [Fact]
    public async Task Range_is_resolved_again_after_a_minute()
    {
        Server.Add("app", "1.0.0");
        using var store = CreateStore();
        await store.GetAsync(App("1.x"), Cancellation);
        Server.Add("app", "1.1.0");

        Assert.Equal("1.0.0", (await store.GetAsync(App("1.x"), Cancellation)).Version);
        Assert.Equal(2, Server.Requests.Count);
        Time.Advance(TimeSpan.FromSeconds(61));
        Assert.Equal("1.1.0", (await store.GetAsync(App("1.x"), Cancellation)).Version);
    }

    [Fact]
    public async Task Concurrent_calls_share_one_index_download()
    {
        Server.Add("app", "1.0.0");
        Server.Add("app", "2.0.0");
        using var store = CreateStore();
        string[] versions = ["1.0.0", "2.0.0", "1.0.0", "2.0.0"];

        var charts = await Task.WhenAll(versions.Select(version => Task.Run(() => store.GetAsync(App(version), Cancellation))));

        Assert.Equal(versions, charts.Select(chart => chart.Version));
        Assert.Single(Server.Requests, request => request.Path == "/charts/index.yaml");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(60)]
    public async Task Corrupt_entry_is_downloaded_again(int length)
    {
        Server.Add("app", "1.0.0");
        var downloaded = await GetAsync(App());
        var entry = Assert.Single(Directory.GetFiles(CacheFolder));
        await File.WriteAllBytesAsync(entry, (await File.ReadAllBytesAsync(entry, Cancellation))[..length], Cancellation);

        Assert.Equal(downloaded.Digest, (await GetAsync(App())).Digest);
    }

    [Fact]
    public void Least_recently_used_entry_is_evicted()
    {
        var cache = new ChartCache(CacheFolder, maxBytes: 2500, Time);
        Time.AutoAdvanceAmount = TimeSpan.FromSeconds(10);
        cache.Write("used", new byte[1000]);
        cache.Write("unused", new byte[1000]);
        cache.Read("used");

        cache.Write("new", new byte[1000]);

        Assert.Null(cache.Read("unused"));
        Assert.NotNull(cache.Read("used"));
        Assert.NotNull(cache.Read("new"));
    }

    [Fact]
    public async Task Unusable_folder_is_reported()
    {
        Server.Add("app", "1.0.0");
        await File.WriteAllTextAsync(CacheFolder, "", Cancellation);

        await AssertFailsAsync(GetAsync(App()), "cannot use the chart cache");
    }
}
