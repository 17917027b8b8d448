using GitOpsOperator.Sandbox.Git;

namespace GitOpsOperator.Cli.Tests.Syncing;

/// <summary>One run of <c>sync</c> takes a commit through all waves, but it never skips a soak time or a canary that is stuck.</summary>
[Tier(Tier.Long)]
public sealed class SyncWaveTests
{
    [Theory]
    [InlineData("0s", ExitCode.Success, 2)]
    [InlineData("2s", ExitCode.Success, 2)]
    [InlineData("1h", ExitCode.Progressing, 1)]
    public async Task Sync_completes_the_waves_whose_soak_time_ends_before_the_timeout(string soak, ExitCode code, int laterNodes)
    {
        await using var world = await OperatorWorld.StartAsync();
        var toys = new ToyCommands(world);
        var sync = await CreateClustersAsync(world, toys, nodes: 1, soak);
        ToyCommands.Commit(world, nodes: 2, "a", "b", "c");

        var result = await toys.RunAsync(sync);

        Assert.Equal((code, 2, laterNodes, laterNodes), (result.Code, toys.CountNodes("a"), toys.CountNodes("b"), toys.CountNodes("c")));
    }

    /// <summary>Removing a node needs an approval, which the manifests lack.</summary>
    [Fact]
    public async Task Blocked_canary_holds_the_later_waves()
    {
        await using var world = await OperatorWorld.StartAsync();
        var toys = new ToyCommands(world);
        var sync = await CreateClustersAsync(world, toys, nodes: 2, soak: "0s");
        world.Commit("toys.yaml", _ =>
            string.Join("---\n", ToyCommands.Manifest("a", 1), ToyCommands.Manifest("b", 3), ToyCommands.Manifest("c", 3))
        );

        var result = await toys.RunAsync(sync);

        Assert.Equal((ExitCode.Blocked, 2, 2), (result.Code, toys.CountNodes("b"), toys.CountNodes("c")));
    }

    [Fact]
    public async Task Sync_completes_the_waves_while_the_Git_server_is_unreachable()
    {
        await using var world = await OperatorWorld.StartAsync();
        var toys = new ToyCommands(world);
        Task<(ExitCode Code, string Output, string Error)> running;
        await using (var server = await GitHttpServer.StartAsync(new() { Root = world.Folder }, TestContext.Current.CancellationToken))
        {
            var sync = await CreateClustersAsync(world, toys, nodes: 1, soak: "2s", $"{server.Address}platform.git");
            ToyCommands.Commit(world, nodes: 2, "a", "b", "c");
            running = toys.RunAsync(sync);
            await OperatorWorld.UntilAsync(() => Task.FromResult(toys.CountNodes("a") == 2), "the canary has changed");
        }

        Assert.Equal((ExitCode.Error, 2), ((await running).Code, toys.CountNodes("c")));
    }

    /// <summary>The test either withdraws the commit with a force push, or pushes an unusable commit that contains no YAML file.</summary>
    [Theory]
    [InlineData(true), InlineData(false)]
    public async Task Sync_stops_before_its_timeout_after_a_permanent_repository_error(bool isForcePush)
    {
        await using var world = await OperatorWorld.StartAsync();
        var toys = new ToyCommands(world);
        var sync = await CreateClustersAsync(world, toys, nodes: 1, soak: "2s");
        var previous = world.Head;
        ToyCommands.Commit(world, nodes: 2, "a", "b", "c");

        var running = toys.RunAsync(sync).WaitAsync(TimeSpan.FromSeconds(45), TestContext.Current.CancellationToken);
        await OperatorWorld.UntilAsync(() => Task.FromResult(toys.CountNodes("a") == 2), "the canary has changed");
        if (isForcePush)
        {
            using var remote = new LibGit2Sharp.Repository(world.RepositoryUrl);
            remote.Refs.Add("refs/heads/main", new LibGit2Sharp.ObjectId(previous), allowOverwrite: true);
        }
        else
        {
            world.Commit("toys.yaml", _ => "");
        }

        Assert.Equal((ExitCode.Error, 1), ((await running).Code, toys.CountNodes("c")));
    }

    /// <summary>Only the running operator has the cluster reports from which the rollout derives failures and skipped resources.</summary>
    [Theory]
    [InlineData("text"), InlineData("markdown")]
    public async Task Plan_for_a_revision_states_that_it_does_not_know_the_health_of_earlier_waves(string format)
    {
        await using var world = await OperatorWorld.StartAsync();
        var toys = new ToyCommands(world);
        var sync = await CreateClustersAsync(world, toys, nodes: 1, soak: "0s");
        var merged = world.Head;
        ToyCommands.Commit(world, nodes: 2, "a", "b", "c");
        using var remote = new LibGit2Sharp.Repository(world.RepositoryUrl);
        remote.Refs.Add("refs/heads/proposal", new LibGit2Sharp.ObjectId(world.Head));
        remote.Refs.Add("refs/heads/main", new LibGit2Sharp.ObjectId(merged), allowOverwrite: true);

        var (code, output, _) = await toys.RunAsync("plan", "--revision", "refs/heads/proposal", "--config", sync[2], "--output", format);

        Assert.Equal(ExitCode.Changes, code);
        Assert.Contains("wave 1 of 3", output, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("whether a cluster in an earlier wave holds", output, StringComparison.Ordinal);
    }

    /// <returns>The arguments of the <c>sync</c> command that created the clusters.</returns>
    private static async Task<string[]> CreateClustersAsync(
        OperatorWorld world,
        ToyCommands toys,
        int nodes,
        string soak,
        string? url = null
    )
    {
        var waves = $", waves: [{{name: canary, clusters: [toy/a], soak: {soak}}}, {{name: second, clusters: [toy/b]}}]";
        string[] sync = ["sync", "--config", toys.Configure(waves, url: url), "--timeout", "60"];
        ToyCommands.Commit(world, nodes, "a", "b", "c");
        Assert.Equal(ExitCode.Success, (await toys.RunAsync(sync)).Code);
        return sync;
    }
}
