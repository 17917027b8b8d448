namespace GitOpsOperator.Sync.Tests.Charts;

public sealed class ChartDependencyTests : ChartTestBase
{
    private readonly Dictionary<string, byte[]> _files = [];

    [Theory]
    [InlineData("Chart.yaml", "Chart.lock", "1.0.0", "charts/db-1.0.0.tgz")]
    [InlineData("requirements.yaml", "requirements.lock", "1.0.0", "charts/db-1.0.0.tgz")]
    [InlineData("Chart.yaml", "Chart.lock", "0.9.0", "charts/db-1.1.0.tgz")]
    public async Task Lock_file_applies_only_if_it_matches(string file, string lockFile, string locked, string expected)
    {
        Server.Add("db", "1.0.0");
        Server.Add("db", "1.1.0");
        Write(file, Declare("1.x"));
        Write(lockFile, Declare(locked));

        Assert.Equal([expected], await ListSubchartFilesAsync());
    }

    [Fact]
    public async Task Vendored_dependency_with_a_matching_version_needs_no_request()
    {
        Write("Chart.yaml", Declare("1.x"));
        _files["charts/any.tgz"] = TestChart.Pack("db", "1.0.0");

        Assert.Equal(["charts/any.tgz"], await ListSubchartFilesAsync());
        Assert.Empty(Server.Requests);
    }

    [Fact]
    public async Task Vendored_dependency_with_the_wrong_version_is_replaced()
    {
        Server.Add("db", "2.0.0");
        Write("Chart.yaml", Declare("2.0.0"));
        Write("charts/db/Chart.yaml", "name: db\nversion: 1.0.0");
        Write("charts/db/values.yaml", "");
        _files["charts/db-1.1.0.tgz"] = TestChart.Pack("db", "1.1.0");

        Assert.Equal(["charts/db-2.0.0.tgz"], await ListSubchartFilesAsync());
    }

    [Fact]
    public async Task Aliases_can_use_two_versions_of_one_chart()
    {
        Server.Add("db", "1.0.0");
        Server.Add("db", "2.0.0");
        Write("Chart.yaml", Declare("1.0.0") + $"- {{name: db, alias: next, version: 2.0.0, repository: '{Server.Url}', enabled: false}}");

        Assert.Equal(["charts/db-1.0.0.tgz", "charts/db-2.0.0.tgz"], await ListSubchartFilesAsync());
    }

    [Fact]
    public async Task Local_subchart_gets_its_own_dependencies()
    {
        Server.Add("db", "1.0.0");
        Write("Chart.yaml", "dependencies: [{name: base, version: 0.x, repository: 'file://../base'}]");
        Write("charts/base/Chart.yaml", "name: base\nversion: 0.1.0\n" + Declare("1.0.0"));

        Assert.Equal(["charts/base/Chart.yaml", "charts/base/charts/db-1.0.0.tgz"], await ListSubchartFilesAsync());
    }

    [Theory]
    [InlineData("@stable", "Replace the alias")]
    [InlineData("alias:stable", "Replace the alias")]
    [InlineData("file://../db", "no local chart")]
    [InlineData("", "no local chart")]
    public async Task Dependency_without_a_URL_is_reported(string repository, string expected)
    {
        Write("Chart.yaml", Declare("1.0.0", repository));

        await AssertFailsAsync(ListSubchartFilesAsync(), expected);
    }

    [Fact]
    public async Task Dependency_that_is_not_permitted_is_refused()
    {
        Write("Chart.yaml", Declare("1.0.0", Other.Url));

        Assert.True((await AssertFailsAsync(ListSubchartFilesAsync(), Other.Url)).IsNotPermitted);
        Assert.Empty(Other.Requests);
    }

    [Fact]
    public async Task All_missing_locations_are_reported_at_once()
    {
        Write("Chart.yaml", Declare("1.0.0", Other.Url) + $"- {{name: cache, version: 1.0.0, repository: '{Other.Origin}/second'}}");

        var exception = await AssertFailsAsync(ListSubchartFilesAsync(), Other.Url);

        Assert.Contains($"{Other.Origin}/second", exception.Message, StringComparison.Ordinal);
    }

    private string Declare(string version, string? repository = null) =>
        $"dependencies:\n- {{name: db, version: {version}, repository: '{repository ?? Server.Url}'}}\n";

    private void Write(string path, string text) => _files[path] = Encoding.UTF8.GetBytes(text);

    private async Task<string[]> ListSubchartFilesAsync()
    {
        using var store = CreateStore();
        var files = await store.AddDependenciesAsync(_files, Cancellation);
        return [.. files.Keys.Where(path => path.StartsWith("charts/", StringComparison.Ordinal)).Order(StringComparer.Ordinal)];
    }
}
