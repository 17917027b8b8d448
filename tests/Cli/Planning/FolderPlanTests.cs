namespace GitOpsOperator.Cli.Tests.Planning;

/// <summary><c>plan PATH</c> gives the same result as <c>plan --revision</c>, or it names the checks that it skipped.</summary>
[Tier(Tier.Long)]
public sealed class FolderPlanTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_a_renamed_cluster_is_reported_as_unmanaged_without_the_operator()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var host = await world.StartOperatorAsync("operator");
        await OperatorWorld.UntilAsync(
            async () => (await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token)).Items.Count == 1,
            "the cluster has its first member"
        );
        await world.StopOperatorAsync(host);
        world.Write("repository/orders.yaml", world.Document.Replace("name: orders", "name: sales", StringComparison.Ordinal));

        var (code, text) = await PlanAsync(world, new ToyCommands(world).Configure());

        Assert.True(code == 5, text);
        Assert.Contains("etcd/orders\n  removed from Git", text, StringComparison.Ordinal);
        Assert.Equal(1, text.AsSpan().Count("clusters cannot be renamed"));

        // A file with the same name in another folder does not replace the cluster.
        var staging = Directory.CreateDirectory(Path.Combine(world.Repository, "staging")).FullName;
        File.Move(Path.Combine(world.Repository, "orders.yaml"), Path.Combine(staging, "orders.yaml"));

        (code, text) = await PlanAsync(world, new ToyCommands(world).Configure(), staging);

        Assert.True(code == 1, text);
        Assert.DoesNotContain("no longer managed", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Closed_maintenance_window_and_skipped_checks_are_printed_once()
    {
        await using var world = await OperatorWorld.StartAsync();
        world.Commit("stock.yaml", _ => world.Document.Replace("orders", "stock", StringComparison.Ordinal));
        var closedMonth = TimeProvider.System.GetUtcNow().AddMonths(6).Month;
        var window = $", maintenanceWindows: [{{cron: '0 3 1 {closedMonth} *', duration: 1h, clusters: [etcd/orders]}}]";

        var (code, text) = await PlanAsync(world, new ToyCommands(world).Configure(window, "limits: {clustersChangedAtOnce: 1}"));

        Assert.True(code == 1, text);

        // The headline also names the skipped check, but does not start with it.
        Assert.Equal((1, 1), (text.AsSpan().Count("maintenance window"), text.AsSpan().Count("\nNot checked: the limit")));
    }

    private static Task<(int Code, string Text)> PlanAsync(OperatorWorld world, string configuration, string? folder = null) =>
        Programs.RunAsync(
            Path.Combine(AppContext.BaseDirectory, "gitops-operator"),
            ["plan", folder ?? world.Repository, "--config", configuration, "--server", LoopbackPorts.RefusingUrl],
            "",
            Token
        );
}
