namespace GitOpsOperator.Cli.Tests.Planning;

/// <summary>Commands that observe the clusters directly report the same problems with a commit as the operator would.</summary>
[Tier(Tier.Long)]
public sealed class DirectObservationTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Folder_plan_notes_that_the_bulk_change_limit_is_not_checked()
    {
        await using var world = await OperatorWorld.StartAsync();
        world.Commit("stock.yaml", _ => world.Document.Replace("orders", "stock", StringComparison.Ordinal));
        var host = await StartAsync(world, clusters: 2);
        var config = WriteConfiguration(world, world.RepositoryUrl);
        foreach (var file in Directory.GetFiles(world.Repository, "*.yaml"))
        {
            await File.WriteAllTextAsync(file, File.ReadAllText(file).Replace("size: 3", "size: 5", StringComparison.Ordinal), Token);
        }

        var (code, text) = await RunAsync(host, "plan", world.Repository, "--config", config);

        Assert.Matches(@"\n\nNot checked: the limit .+ \(1\)\. .*plan --revision", text);
        Assert.True(code is 1 or 3, text);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Folder_plan_rejects_a_cluster_owned_by_another_repository()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await StartAsync(world, clusters: 1);
        var shop = Path.Combine(world.Folder, "shop");
        LibGit2Sharp.Repository.Init(shop);
        world.Write("shop/copied.yaml", world.Document);

        var (code, text) = await RunAsync(host, "plan", shop, "--config", WriteConfiguration(world, world.RepositoryUrl, shop));

        Assert.Contains("etcd/orders belongs to repository 'platform'", text, StringComparison.Ordinal);
        Assert.Contains("Problems found: 1 error in the manifests.", text, StringComparison.Ordinal);
        Assert.Equal(4, code);
    }

    /// <summary>No pod runs here, so the cluster waits for its first member.</summary>
    [Fact]
    public async Task Diff_with_config_reports_an_unapplied_commit_as_out_of_sync_but_not_a_slow_start()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await StartAsync(world, clusters: 1);
        await world.StopOperatorAsync(host);
        string[] diff =
        [
            "diff",
            "--config",
            WriteConfiguration(world, world.RepositoryUrl),
            "--operator",
            "default/default",
            "--server",
            LoopbackPorts.RefusingUrl,
        ];
        var program = Path.Combine(AppContext.BaseDirectory, "gitops-operator");

        var (code, text) = await Programs.RunAsync(program, diff, "", Token);

        Assert.True(code == 3, text);
        Assert.Contains("cluster (not-checked)", text, StringComparison.Ordinal);
        Assert.DoesNotContain("not yet in sync", text, StringComparison.Ordinal);

        world.Commit("orders.yaml", document => document.Replace("size: 3", "size: 5", StringComparison.Ordinal));
        (code, text) = await Programs.RunAsync(program, diff, "", Token);

        Assert.True(code is 1 or 3, text);
        Assert.Contains("Problems found: 1 item not yet in sync.", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Diff_with_config_reports_the_rule_that_rejects_a_manifest()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await StartAsync(world, clusters: 1);
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var foreign = new V1Service
        {
            Metadata = new() { Name = "stock-client" },
            Spec = new() { Ports = [new() { Port = 80 }] },
        };
        await client.CoreV1.CreateNamespacedServiceAsync(foreign, "default", cancellationToken: Token);
        world.Commit("stock.yaml", _ => world.Document.Replace("orders", "stock", StringComparison.Ordinal));

        var (code, text) = await RunAsync(host, "diff", "--config", WriteConfiguration(world, world.RepositoryUrl));

        Assert.True(code == 4, text);
        Assert.Contains("etcd/stock: the latest change was refused [foreign-objects]", text, StringComparison.Ordinal);
    }

    private static async Task<IHost> StartAsync(OperatorWorld world, int clusters)
    {
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var host = await world.StartOperatorAsync("operator");
        await OperatorWorld.UntilAsync(
            async () => (await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token)).Items.Count == clusters,
            "each cluster has its first member"
        );
        return host;
    }

    private static string WriteConfiguration(OperatorWorld world, params string[] urls) =>
        world.Write(
            "config.yaml",
            $"kubeconfig: {world.Kubeconfig}\nlimits: {{clustersChangedAtOnce: 1}}\nrepositories:\n"
                + string.Concat(urls.Select(url => $"- {{name: {Path.GetFileNameWithoutExtension(url)}, url: {url}, writeBack: false}}\n"))
        );

    private static Task<(int Code, string Text)> RunAsync(IHost host, params string[] arguments) =>
        Programs.RunAsync(
            Path.Combine(AppContext.BaseDirectory, "gitops-operator"),
            [.. arguments, "--operator", "default/default", "--server", $"{host.Services.GetRequiredService<HttpEndpoint>().Address}"],
            "",
            Token
        );
}
