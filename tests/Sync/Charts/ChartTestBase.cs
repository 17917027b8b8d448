namespace GitOpsOperator.Sync.Tests.Charts;

/// <summary>Provides two servers with different origins, a cache folder and a password file.</summary>
public abstract class ChartTestBase : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("chart-store-");

    protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    protected ChartRepositoryServer Server { get; private set; } = null!;

    protected ChartRepositoryServer Other { get; private set; } = null!;

    protected FakeTimeProvider Time { get; } = new(TimeProvider.System.GetUtcNow());

    protected string CacheFolder => GetPath("cache");

    private protected ChartLimits Limits { get; set; } = new();

    public async ValueTask InitializeAsync()
    {
        Server = await ChartRepositoryServer.StartAsync();
        Other = await ChartRepositoryServer.StartAsync();
        await File.WriteAllTextAsync(GetPath("password"), "hunter2\n", Cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await Server.DisposeAsync();
        await Other.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    protected static string Basic(string password = "hunter2") =>
        $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"ci:{password}"))}";

    protected static async Task<ChartException> AssertFailsAsync(Task task, string expected)
    {
        var exception = await Assert.ThrowsAsync<ChartException>(() => task);
        Assert.Contains(expected, exception.Message, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"hunter2|SECRET|\.$", exception.Message);
        return exception;
    }

    protected string GetPath(string name) => Path.Combine(_folder.FullName, name);

    protected ChartLocation WithPassword(string url) => new(url) { Username = "ci", PasswordFile = GetPath("password") };

    /// <summary>Permits the main server's repository by default.</summary>
    protected ChartStore CreateStore(params ChartLocation[] locations) =>
        new(locations is [] ? [new(Server.Url)] : locations, CacheFolder, Time) { Limits = Limits, Proxy = ProxyChoice.None };

    /// <summary>Uses a new store, so only the disk cache is shared between calls.</summary>
    protected async Task<Chart> GetAsync(ChartReference chart, params ChartLocation[] locations)
    {
        using var store = CreateStore(locations);
        return await store.GetAsync(chart, Cancellation);
    }

    protected ChartReference App(string version = "1.0.0") => new(Server.Url, "app", version);
}
