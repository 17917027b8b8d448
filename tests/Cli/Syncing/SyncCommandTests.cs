namespace GitOpsOperator.Cli.Tests.Syncing;

/// <summary><c>sync</c> succeeds only if all clusters match Git.</summary>
[Tier(Tier.Test)]
public sealed class SyncCommandTests
{
    private const string Broken = "apiVersion: gitops-operator.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {name: NAME}\nspec: {size: 0}\n";

    [Fact]
    public async Task Sync_exits_as_blocked_without_waiting_if_all_manifests_are_invalid()
    {
        await using var world = await OperatorWorld.StartAsync();
        world.Commit("orders.yaml", _ => Broken.Replace("NAME", "orders", StringComparison.Ordinal));

        Assert.Equal(ExitCode.Blocked, await SyncAsync(world, seconds: 600));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Sync_exits_as_progressing_if_a_cluster_does_not_converge_in_time()
    {
        await using var world = await OperatorWorld.StartAsync();

        Assert.Equal(ExitCode.Progressing, await SyncAsync(world, seconds: 3));
    }

    [Fact]
    public async Task Sync_exits_as_blocked_if_a_cluster_is_blocked()
    {
        await using var world = await OperatorWorld.StartAsync();
        world.Commit("orders.yaml", text => text.Replace("name: orders", "name: orders\n  namespace: missing", StringComparison.Ordinal));

        Assert.Equal(ExitCode.Blocked, await SyncAsync(world, seconds: 600));
    }

    /// <summary>Git cannot create the branch <c>gitops-status/default</c> beside a branch named <c>gitops-status</c>.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Sync_fails_if_it_cannot_write_the_status()
    {
        await using var world = await OperatorWorld.StartAsync();
        var toys = new ToyCommands(world);
        ToyCommands.Commit(world, nodes: 1, "a");
        using var remote = new LibGit2Sharp.Repository(world.RepositoryUrl);
        remote.Refs.Add("refs/heads/gitops-status", new LibGit2Sharp.ObjectId(world.Head));

        var (code, _, error) = await toys.RunAsync("sync", "--config", toys.Configure(writeBack: true));

        Assert.Equal((ExitCode.Error, 1), (code, toys.CountNodes("a")));
        Assert.Contains("repository platform: cannot write the status", error, StringComparison.Ordinal);
    }

    /// <summary>The Kustomize components enable a workload type in the operator's environment, which the command does not have.</summary>
    [Fact]
    public async Task Sync_fails_and_keeps_the_status_of_a_managed_cluster_whose_kind_is_not_configured()
    {
        const string StatusPath = "status/default/prometheus-main.yaml";
        await using var world = await OperatorWorld.StartAsync();
        var toys = new ToyCommands(world);
        ToyCommands.Commit(world, nodes: 1, "a");
        var (_, manifest, _) = await toys.RunAsync("init", "prometheus/main");
        world.Commit("main.yaml", _ => manifest);
        Task<(ExitCode Code, string Output, string Error)> SyncWithAsync(string settings) =>
            toys.RunAsync("sync", "--config", toys.Configure(settings: settings, writeBack: true));

        var beforeManagement = await SyncWithAsync(settings: "");
        Assert.Equal(ExitCode.Success, beforeManagement.Code);
        Assert.Contains("[domain-disabled]", beforeManagement.Error, StringComparison.Ordinal);

        await SyncWithAsync("prometheus: {enabled: true}");
        var status = world.StatusFile(StatusPath);
        Assert.NotNull(status);

        var omitted = await SyncWithAsync(settings: "");
        Assert.Equal((ExitCode.Error, status), (omitted.Code, world.StatusFile(StatusPath)));
        Assert.Contains("does not set prometheus.enabled", omitted.Error, StringComparison.Ordinal);

        Assert.Equal(ExitCode.Success, (await SyncWithAsync("prometheus: {enabled: false}")).Code);
    }

    private static async Task<ExitCode> SyncAsync(OperatorWorld world, int seconds)
    {
        var configuration = world.Write(
            "config.yaml",
            $"""
            kubeconfig: {world.Kubeconfig}
            stateDirectory: {world.Folder}/sync
            repositories:
              - name: platform
                url: {world.RepositoryUrl}
                writeBack: false
            """
        );
        return (ExitCode)await CommandLine.RunAsync(["sync", "--config", configuration, "--timeout", $"{seconds}"], Modules.Create);
    }
}
