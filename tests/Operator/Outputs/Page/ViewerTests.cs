using System.Net.Http.Headers;
using GitOpsOperator.Operator.Outputs.Commands;
using GitOpsOperator.Operator.Outputs.Viewers;
using GitOpsOperator.OperatorKit.Page;

namespace GitOpsOperator.Operator.Tests.Outputs.Page;

public sealed class ViewerTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("viewers-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Viewer_needs_a_token_and_sees_only_the_clusters_of_its_repositories()
    {
        await using var page = await StartAsync();
        foreach (var path in (string[])["/", "/api/status"])
        {
            Assert.Equal(HttpStatusCode.Unauthorized, (await QueryAsync(page, path, null)).Code);
            Assert.Equal(HttpStatusCode.Unauthorized, (await QueryAsync(page, path, new("Bearer", "of-nobody"))).Code);
            Assert.Equal(HttpStatusCode.Unauthorized, (await QueryAsync(page, path, new("Bearer", ""))).Code);

            var (code, text) = await QueryAsync(page, path, new("Bearer", "of-teams"));
            Assert.Equal(HttpStatusCode.OK, code);
            Assert.Contains("team-000", text, StringComparison.Ordinal);
            foreach (var others in (string[])["platform", "orders", "team-001", "ledger", "billing"])
            {
                Assert.DoesNotContain(others, text, StringComparison.Ordinal);
            }
        }
    }

    [Theory]
    [InlineData("/clusters/etcd/default/orders")]
    [InlineData("/pulls/platform/128")]
    [InlineData("/api/clusters/etcd/default/orders/explanation")]
    public async Task Resources_of_other_repositories_return_404(string path)
    {
        await using var page = await StartAsync();
        Assert.Equal(HttpStatusCode.NotFound, (await QueryAsync(page, path, new("Bearer", "of-teams"))).Code);
        Assert.Equal(HttpStatusCode.OK, (await QueryAsync(page, path, new("Bearer", "new"))).Code);
    }

    [Fact]
    public async Task Pull_request_page_omits_the_status_of_another_repositorys_cluster()
    {
        var sample = new PageSample(healthy: 1);
        var report = PageSample.Open(7, "A change", "alice", PageSample.Review([]));
        sample.State.PullRequests.SetOpen(
            "platform",
            [report with { Clusters = [new("etcd", "default", "team-000"), new("etcd", "default", "orders")] }]
        );
        await using var page = await ServedPage.StartAsync(sample, new Viewer(Write("of-platform"), ["platform"]));

        var (_, text) = await QueryAsync(page, "/pulls/platform/7", new("Bearer", "of-platform"));

        Assert.Contains("etcd/orders", text, StringComparison.Ordinal);
        Assert.DoesNotContain("team-000", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Settings_list_only_the_namespaces_of_visible_clusters()
    {
        var sample = new PageSample(healthy: 0);
        sample.Add("teams", PageSample.Converged("own", 0) with { Cluster = new("etcd", "team-a", "own") });
        await using var page = await ServedPage.StartAsync(sample, new(Write("of-teams"), ["teams"]), new(Write("of-all"), null));

        var (_, own) = await QueryAsync(page, CommandRoutes.Settings, new("Bearer", "of-teams"));
        Assert.Contains("namespaces: [team-a]", own, StringComparison.Ordinal);
        var (_, all) = await QueryAsync(page, CommandRoutes.Settings, new("Bearer", "of-all"));
        Assert.Contains("namespaces: [all]", all, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Namespace_token_hides_the_other_namespaces_of_its_repository_but_not_that_the_repository_fails()
    {
        var sample = new PageSample(healthy: 0).WithTroubles();
        sample.Add("platform", PageSample.Converged("own", 0) with { Cluster = new("etcd", "shop-eu", "own") });
        await using var page = await ServedPage.StartAsync(sample, new Viewer(Write("of-shop"), null, ["shop-*"]));

        foreach (var path in (string[])["/", "/api/status"])
        {
            var (_, text) = await QueryAsync(page, path, new("Bearer", "of-shop"));
            Assert.Contains("shop-eu", text, StringComparison.Ordinal);
            Assert.Contains("cannot read the error", text, StringComparison.Ordinal);
            Assert.DoesNotMatch("orders|ledger|billing|teams|gitops-status", text);
        }

        var (_, cluster) = await QueryAsync(page, "/clusters/etcd/shop-eu/own", new("Bearer", "of-shop"));
        var (code, pull) = await QueryAsync(page, "/pulls/platform/128", new("Bearer", "of-shop"));
        Assert.Equal(HttpStatusCode.NotFound, code);
        Assert.Equal((code, pull), await QueryAsync(page, "/pulls/platform/999", new("Bearer", "of-shop")));
        Assert.Contains("cannot read the error", cluster, StringComparison.Ordinal);
        Assert.DoesNotMatch("orders|ledger|billing|teams|gitops-status", cluster + pull);
    }

    [Fact]
    public async Task Basic_authentication_accepts_any_token_in_the_file_as_the_password()
    {
        await using var page = await StartAsync();
        foreach (var token in (string[])["new", "old"])
        {
            var basic = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"me:{token}")));
            var (code, text) = await QueryAsync(page, "/", basic);
            Assert.Equal(HttpStatusCode.OK, code);
            Assert.Contains("etcd/orders", text, StringComparison.Ordinal);
            Assert.Contains("etcd/team-000", text, StringComparison.Ordinal);
        }
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private Task<ServedPage> StartAsync() =>
        ServedPage.StartAsync(
            new PageSample(healthy: 10).WithTroubles(),
            new(Path.Combine(_folder.FullName, "gone"), null),
            new(Write("of-teams"), ["teams"]),
            new(Write("new\nold\n"), null)
        );

    private string Write(string text)
    {
        var file = Path.Combine(_folder.FullName, Guid.NewGuid().ToString());
        File.WriteAllText(file, text);
        return file;
    }

    private static async Task<(HttpStatusCode Code, string Text)> QueryAsync(
        ServedPage page,
        string path,
        AuthenticationHeaderValue? authorization
    )
    {
        using var client = new HttpClient();
        client.DefaultRequestHeaders.Authorization = authorization;
        using var response = await client.GetAsync(new Uri(page.Address, path), Token);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(Token));
    }
}
