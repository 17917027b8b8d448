using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.TestKit.Servers.ModelChecks;

/// <summary>The scenarios that check maintenance windows for each domain.</summary>
/// <param name="newerVersion">A version to which the subject's manifest can be upgraded.</param>
internal sealed class ServerWindows(ServerDomainAdapter subject, string newerVersion)
{
    /// <summary>Returns a converged cluster whose window is closed.</summary>
    public async Task<WindowSimulation> StartAsync(string size, bool hasVolumes = true)
    {
        var sized = ServerScenario.Create(subject).Commit(ServerScenario.Parse(size))!;
        return new(await sized.ReachAsync(hasVolumes ? ServerVerdicts.Volumes : "{paused: false}"));
    }

    public async Task AssertDrainedReplicaKeepsItsTemplateAsync(string size, string otherChange)
    {
        var run = await StartAsync(size);
        run.Commit($"{{version: {newerVersion}}}");
        run.Commit(otherChange);
        await run.RunAsync(6);
        run.Drain(0, 0);
        await run.RunAsync(12);

        Assert.Empty(run.Disruptions);
        Assert.All(run.Replicas, entry => Assert.True(ProcessComparison.IsServing(entry.Replica)));
    }

    /// <summary>Crashes the last shard, and asserts that exactly the steps that the plan calls repairs run and cure the shard.</summary>
    public async Task<WindowSimulation> AssertCrashedShardIsRepairedAsync(string size, string otherChange, bool hasVolumes = true)
    {
        var run = await StartAsync(size, hasVolumes);
        run.Commit("{logLevel: debug}");
        run.Commit(otherChange);
        run.Crash(run.Live.Shards[^1].Index, 0, 1);
        var plan = await run.PlanAsync();
        await run.RunAsync();

        Assert.All(run.Replicas, entry => Assert.True(ProcessComparison.IsServing(entry.Replica)));
        Assert.Equal(
            plan.Steps.Where(step => step.ClientImpact.Contains("repairs a failing replica", StringComparison.Ordinal))
                .Select(step => step.Sentence),
            run.Disruptions
        );
        return run;
    }

    /// <param name="crashes">Whether the first updated replica crashes, so that the newer commit may be its fix.</param>
    public async Task AssertNewerCommitWaitsAsync(bool crashes)
    {
        var run = await StartAsync("{replicas: 2}");
        var first = run.Live.Shards[0].Set!.TemplateHash;
        run.SetWindow(isOpen: true);
        run.Commit("{logLevel: debug}");
        await run.RunAsync(6);
        Assert.Equal([true, false], run.Replicas.Select(entry => entry.Replica.TemplateHash == first));
        run.SetWindow(isOpen: false);
        run.Crash(0, crashes ? [1] : []);
        run.Commit("{logLevel: warn}");
        await run.RunAsync();

        Assert.Equal(first, run.Live.Shards[0].Replicas[0].TemplateHash);
        Assert.All(run.Replicas, entry => Assert.True(ProcessComparison.IsServing(entry.Replica)));
    }

    public async Task AssertRefusedPodsAreRepairedAsync(bool isRefused)
    {
        var start = (await StartAsync("{replicas: 1}")).Scenario;
        var shards = start.Shards.Change(0, shard =>
            shard with
            {
                Replicas = [],
                Set = shard.Set! with { PodRefusal = isRefused ? "exceeded quota" : null },
            }
        );
        var run = new WindowSimulation(start with { Shards = shards });
        run.Commit("{logLevel: debug}");
        await run.RunAsync(3);

        Assert.Equal(isRefused ? 1 : 0, run.Disruptions.Count);
    }

    public async Task AssertRepairWaitsForTheVersionToBeRevertedAsync(string size)
    {
        var run = await StartAsync(size);
        var version = run.Live.Shards[0].Set!.Version!;
        run.Commit($"{{version: {newerVersion}, logLevel: debug}}");
        run.Crash(run.Live.Shards[^1].Index, 0);
        await run.RunAsync(6);

        Assert.Empty(run.Disruptions);
        Assert.Contains($"to version {version}", run.Advice, StringComparison.Ordinal);

        run.Commit($"{{version: v{version}}}");
        await run.RunAsync(12);

        Assert.All(run.Replicas, entry => Assert.True(ProcessComparison.IsServing(entry.Replica)));
    }

    public async Task AssertReplicaIsAddedToALostOneAsync()
    {
        var run = await StartAsync("{replicas: 1}");
        run.Commit("{replicas: 2}");
        for (var pass = 0; pass < 5 && run.Live.Shards[0].Set!.Replicas == 1; pass++)
        {
            run.Change((0, 0), replica => SimulatedShards.Stop(replica) with { IsNodeUnresponsive = true });
            await run.PassAsync();
        }

        Assert.Equal(2, run.Live.Shards[0].Set!.Replicas);
    }

    public async Task AssertInterruptedUpgradeFinishesAsync(string size)
    {
        var run = await StartRolloutAsync(size, $"{{version: {newerVersion}}}");
        var upgraded = run.Live.Shards.Select(shard => shard.Set!.TemplateHash).ToList();
        run.SetWindow(isOpen: false);
        run.Commit("{logLevel: warn}");
        await run.RunAsync(40);

        Assert.All(run.Replicas, entry => Assert.Equal(upgraded[entry.Key.Shard], entry.Replica.TemplateHash));
    }

    public async Task AssertFixInsideTheWindowFinishesAsync()
    {
        var run = await StartRolloutAsync("{replicas: 2}", "{logLevel: debug}");
        run.Crash(0, 1);
        run.Commit("{logLevel: warn}");
        await run.RunAsync(2);
        run.SetWindow(isOpen: false);
        await run.RunAsync();

        Assert.IsType<Decision<ServerStep>.Converged>(await run.PassAsync());
    }

    public async Task AssertStartedRolloutFinishesAsync(string size)
    {
        var run = await StartAsync(size);
        run.SetWindow(isOpen: true);
        run.Commit($"{{version: {newerVersion}}}");
        for (var pass = 0; pass < 10 && run.Disruptions.Count == 0; pass++)
        {
            await run.PassAsync();
        }

        run.SetWindow(isOpen: false);
        await run.RunAsync(40);

        Assert.IsType<Decision<ServerStep>.Converged>(await run.PassAsync());
    }

    /// <summary>Runs random commits, faults and windows. Afterward, the plan's verdict must match the rest of the run.</summary>
    /// <param name="isUrgent">A defect to inject as <see cref="WindowSimulation.IsUrgent"/>, or null.</param>
    public async Task AssertInvariantAsync(string size, bool hasVolumes, int seeds, Func<ServersLive, bool>? isUrgent = null)
    {
        var start = (await StartAsync(size, hasVolumes)).Scenario;
        for (var seed = 0; seed < seeds; seed++)
        {
            var random = new Random(seed);
            var run = new WindowSimulation(start) { IsUrgent = isUrgent ?? (_ => false) };
            for (var turn = 0; turn < 12; turn++)
            {
                Disturb(run, random, turn, hasVolumes);
                await run.RunAsync(random.Next(7));
            }

            Assert.Null(await run.Scenario.FindContradictionAsync(plansEachPass: false));
        }
    }

    /// <summary>Opens the window, and runs a rollout until Kubernetes has recreated the first pod.</summary>
    private async Task<WindowSimulation> StartRolloutAsync(string size, string change)
    {
        var run = await StartAsync(size);
        var before = run.Replicas.Select(entry => entry.Replica.TemplateHash).ToHashSet();
        run.SetWindow(isOpen: true);
        run.Commit(change);
        for (var pass = 0; pass < 30 && run.Replicas.All(entry => before.Contains(entry.Replica.TemplateHash)); pass++)
        {
            await run.PassAsync();
        }

        return run;
    }

    private void Disturb(WindowSimulation run, Random random, int turn, bool hasVolumes)
    {
        var shard = random.Next(run.Scenario.Desired.Shards);
        var ordinal = random.Next(run.Scenario.Desired.Replicas);
        var label = $"podMetadata: {{labels: {{turn: t{turn}}}}}";
        var volumes = ServerVerdicts.Volumes[1..^1].Replace("2Gi", $"{turn + 3}Gi", StringComparison.Ordinal);
        Action[] events =
        [
            () => run.Commit($"{{{label}}}"),
            () => run.Commit($"{{{label}, version: {newerVersion}}}"),
            () => run.Commit(hasVolumes ? $"{{{label}, {volumes}}}" : $"{{{label}}}"),
            () => run.Drain(shard, ordinal),
            () => run.Drain(shard, 0),
            () => run.Crash(shard, ordinal),
            () => run.Crash(shard, 0, 1),
            () => run.SetWindow(!run.IsOpen),
            () => run.SetWindow(isOpen: false),
            run.RestartOperator,
        ];
        events[random.Next(events.Length)]();
    }
}
