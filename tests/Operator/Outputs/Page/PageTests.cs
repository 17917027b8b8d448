using GitOpsOperator.Operator.Election;
using GitOpsOperator.Operator.Outputs.Http;
using GitOpsOperator.OperatorKit.Page;

namespace GitOpsOperator.Operator.Tests.Outputs.Page;

public sealed class PageTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Test)]
    public async Task Web_UI_lists_clusters_with_their_steps_and_links_to_detail_pages()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator");
        var text = "";
        await OperatorWorld.UntilAsync(
            async () =>
                (text = (await OperatorWorld.QueryAsync(host, "/")).Text).Contains("orders-0, to respond", StringComparison.Ordinal),
            () => $"the cluster is shown: {text}"
        );
        Assert.Contains("<a href=\"/clusters/etcd/default/orders\">etcd/orders</a>", text, StringComparison.Ordinal);
        Assert.Contains(">Progressing</span>", text, StringComparison.Ordinal);
        Assert.Contains($"<code title=\"{world.Head}\">{world.Head[..8]}</code>", text, StringComparison.Ordinal);
        Assert.Contains(">active</span>", text, StringComparison.Ordinal);

        var (code, cluster) = await OperatorWorld.QueryAsync(host, "/clusters/etcd/default/orders");
        Assert.Equal(HttpStatusCode.OK, code);
        Assert.Contains("3 members, etcd 3.5.16", cluster, StringComparison.Ordinal);
        Assert.Contains("orders.yaml", cluster, StringComparison.Ordinal);
        Assert.Contains("<td data-label=\"member\">orders-0</td>", cluster, StringComparison.Ordinal);
    }

    [
        Theory,
        InlineData("/clusters/etcd/default/none"),
        InlineData("/clusters/etcd/default"),
        InlineData("/pulls/platform/1"),
        InlineData("/page.map")
    ]
    public async Task Unknown_path_returns_not_found(string path)
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator");
        await OperatorWorld.UntilAsync(
            async () => (await OperatorWorld.QueryAsync(host, path)).Code != HttpStatusCode.ServiceUnavailable,
            "the first poll"
        );

        Assert.Equal(HttpStatusCode.NotFound, (await OperatorWorld.QueryAsync(host, path)).Code);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Manifest_text_is_escaped_and_responses_have_security_headers()
    {
        await using var world = await OperatorWorld.StartAsync();
        world.Commit("bad.yaml", _ =>
            "apiVersion: gitops-operator.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {name: evil}\nspec: {size: 1, version: "
            + "'<script>alert(1)</script>', storage: {ephemeral: true}}\n"
        );
        var host = await world.StartOperatorAsync("operator");
        var text = "";
        await OperatorWorld.UntilAsync(
            async () => (text = (await OperatorWorld.QueryAsync(host, "/")).Text).Contains("alert(1)", StringComparison.Ordinal),
            () => $"the finding is shown: {text}"
        );
        Assert.DoesNotContain("<script>", text, StringComparison.OrdinalIgnoreCase);

        using var client = new HttpClient { BaseAddress = host.Services.GetRequiredService<HttpEndpoint>().Address };
        foreach (var path in (string[])["/", "/page.css", "/page.js"])
        {
            using var response = await client.GetAsync(path, Token);
            Assert.Equal(
                "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'self'; "
                    + "frame-ancestors 'none'",
                response.Headers.GetValues("Content-Security-Policy").Single()
            );
            Assert.Equal("nosniff", response.Headers.GetValues("X-Content-Type-Options").Single());
            Assert.True(response.Headers.CacheControl?.NoStore);
        }
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Standby_proxies_the_web_UI_to_the_leader()
    {
        await using var world = await OperatorWorld.StartAsync();
        var leader = await world.StartOperatorAsync("leader");
        await OperatorWorld.UntilAsync(() => Task.FromResult(OperatorWorld.State(leader).Leadership.IsLeader), "the first replica acts");
        var standby = await world.StartOperatorAsync("standby");
        await OperatorWorld.UntilAsync(
            async () =>
                (await OperatorWorld.QueryAsync(standby, "/")).Text is var text
                && text.Contains("orders-0, to respond", StringComparison.Ordinal)
                && text.Contains(">active</span>", StringComparison.Ordinal),
            "the page of the second shows what the first knows"
        );
        Assert.Empty(OperatorWorld.State(standby).Clusters.All);
        var (code, cluster) = await OperatorWorld.QueryAsync(standby, "/clusters/etcd/default/orders");
        Assert.Equal(HttpStatusCode.OK, code);
        Assert.Contains("<td data-label=\"member\">orders-0</td>", cluster, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.NotFound, (await OperatorWorld.QueryAsync(standby, "/clusters/etcd/default/none")).Code);

        // Probes are not proxied, because they report the health of the local process.
        Assert.Contains("[+]leadership standby", (await OperatorWorld.QueryAsync(standby, "/readyz")).Text, StringComparison.Ordinal);
    }

    /// <summary>The standby has no cluster data, and the leader rejects requests without a token.</summary>
    [Fact]
    [Tier(Tier.Test)]
    public async Task Standby_forwards_the_viewer_token_to_the_leader()
    {
        await using var world = await OperatorWorld.StartAsync();
        var file = world.Write("token", "of-all");
        var leader = await world.StartOperatorAsync("leader", configure: Guard);
        await OperatorWorld.UntilAsync(() => Task.FromResult(OperatorWorld.State(leader).Leadership.IsLeader), "the first replica acts");
        var standby = await world.StartOperatorAsync("standby", configure: Guard);
        using var client = new HttpClient { BaseAddress = standby.Services.GetRequiredService<HttpEndpoint>().Address };
        client.DefaultRequestHeaders.Authorization = new("Bearer", "of-all");
        await OperatorWorld.UntilAsync(
            async () =>
            {
                using var response = await client.GetAsync("/clusters/etcd/default/orders", Token);
                return response.StatusCode == HttpStatusCode.OK;
            },
            "the page of the second shows what the first knows"
        );

        void Guard(OperatorConfiguration configuration) => configuration.Http.Viewers = [new() { TokenFile = file }];
    }

    [Theory]
    [InlineData("http://127.0.0.1:1/")]
    [InlineData("http://somewhere.example/")]
    [InlineData("file:///etc/passwd")]
    public async Task Standby_names_the_leader_if_it_cannot_proxy_the_web_UI(string page)
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        await client.CoordinationV1.CreateNamespacedLeaseAsync(
            new()
            {
                Metadata = new()
                {
                    Name = "gitops-operator-default",
                    Annotations = new Dictionary<string, string> { [LeaseCalls.PageAnnotation] = page },
                },
                Spec = new() { HolderIdentity = "somebody", LeaseDurationSeconds = 3600 },
            },
            "default",
            cancellationToken: Token
        );
        var standby = await world.StartOperatorAsync("standby");
        await OperatorWorld.UntilAsync(
            async () => (await OperatorWorld.QueryAsync(standby, "/")).Text.Contains("replica is somebody", StringComparison.Ordinal),
            "the page says so"
        );
    }

    [Fact]
    public async Task Cluster_page_shows_the_lines_that_keep_an_edit()
    {
        await using var page = await ServedPage.StartAsync(new PageSample(healthy: 0));
        Assert.Contains("limits: {memory: 4Gi}", await page.GetAsync("/clusters/etcd/default/orders"), StringComparison.Ordinal);
    }
}
