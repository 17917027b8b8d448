using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.TestKit.Servers.ModelChecks;

namespace GitOpsOperator.Domains.Prometheus.Tests.ModelChecks;

/// <summary>Checks that a closed maintenance window changes only replicas that fail.</summary>
[Tier(Tier.Test)]
public sealed class PrometheusWindowTests
{
    private static readonly ServerWindows Windows = new(new PrometheusDomainAdapter(), newerVersion: "v3.11.0");

    [Theory]
    [InlineData("{replicas: 1}", "{}")]
    [InlineData("{replicas: 2}", ServerVerdicts.LargerVolumes)]
    public Task Drained_replica_keeps_its_template(string size, string otherChange) =>
        Windows.AssertDrainedReplicaKeepsItsTemplateAsync(size, otherChange);

    [Theory]
    [InlineData("{replicas: 1}", "{}", true)]
    [InlineData("{replicas: 1}", "{}", false)]
    [InlineData("{replicas: 2}", "{replicas: 1}", true)]
    [InlineData("{replicas: 2, shards: 2}", ServerVerdicts.LargerVolumes, true)]
    public Task Crashed_shard_is_repaired_as_planned(string size, string otherChange, bool hasVolumes) =>
        Windows.AssertCrashedShardIsRepairedAsync(size, otherChange, hasVolumes);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Commit_during_a_rollout_does_not_restart_a_healthy_replica(bool crashes) => Windows.AssertNewerCommitWaitsAsync(crashes);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Missing_pod_is_repaired_only_if_it_is_refused(bool isRefused) => Windows.AssertRefusedPodsAreRepairedAsync(isRefused);

    [Fact]
    public Task Repair_introduces_no_version() => Windows.AssertRepairWaitsForTheVersionToBeRevertedAsync("{replicas: 1, shards: 2}");

    [Fact]
    public Task Replica_is_added_to_a_shard_that_is_down() => Windows.AssertReplicaIsAddedToALostOneAsync();

    [Fact]
    public Task Upgrade_finishes_while_a_newer_commit_waits() => Windows.AssertInterruptedUpgradeFinishesAsync("{replicas: 2, shards: 2}");

    [Fact]
    public Task Fix_that_starts_inside_the_window_finishes() => Windows.AssertFixInsideTheWindowFinishesAsync();

    [Fact]
    public Task Rollout_finishes_after_the_window_closes() => Windows.AssertStartedRolloutFinishesAsync("{replicas: 2, shards: 2}");

    [Theory]
    [InlineData("{version: v3.11.0}", false)]
    [InlineData(ServerVerdicts.LargerVolumes, true)]
    public async Task Lost_StatefulSet_is_recreated_only_with_the_version_of_the_other_shards(string change, bool isRecreated)
    {
        var start = (await Windows.StartAsync("{replicas: 1, shards: 2}")).Scenario;
        var run = new WindowSimulation(start with { Shards = start.Shards.Change(1, shard => shard with { Set = null }) });
        run.Commit("{logLevel: debug}");
        run.Commit(change);
        await run.RunAsync(10);

        Assert.Equal(isRecreated, run.Live.Shards[1].Set is not null);
        Assert.Equal(isRecreated, run.Advice is null);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Configuration_that_any_shard_rejects_after_a_repair_is_rolled_back(int shard)
    {
        var run = await Windows.AssertCrashedShardIsRepairedAsync("{replicas: 1, shards: 2}", "{}");
        var good = run.Live.PublishedDigest;
        run.Commit("{scrapeInterval: 17s}");
        await run.PassAsync();
        var bad = run.Live.PublishedDigest!;
        run.Change((shard, 0), replica => replica with { Refusal = new(bad, "refused") });
        await run.RunAsync(4);

        Assert.NotEqual(good, bad);
        Assert.Equal(bad, run.Live.Rejected?.Digest);
        Assert.Equal(good, run.Live.PublishedDigest);
    }

    [Fact]
    public async Task Shard_on_the_old_version_cannot_reject_the_configuration_of_an_upgrade()
    {
        var run = await Windows.StartAsync("{replicas: 1, shards: 2, version: v3.4.0, scrapeClassicHistograms: true}");
        var old = run.Live.PublishedDigest;
        run.SetWindow(isOpen: true);
        run.Commit("{version: v3.5.0}");
        for (var pass = 0; pass < 25 && run.Live.PublishedDigest == old; pass++)
        {
            await run.PassAsync();
        }

        var upgraded = run.Live.PublishedDigest!;
        Assert.NotEqual(old, upgraded);
        Assert.NotEqual(run.Live.Shards[0].Set!.Version, run.Live.Shards[1].Set!.Version);
        run.Change((1, 0), replica => replica with { Refusal = new(upgraded, "unknown field") });
        for (var pass = 0; pass < 40; pass++)
        {
            await run.PassAsync();
            Assert.Null(run.Live.Rejected);
        }

        Assert.IsType<Decision<ServerStep>.Converged>(await run.PassAsync());
    }

    [Fact]
    public async Task Replica_with_a_configuration_error_restarts_while_another_replica_serves()
    {
        var run = await Windows.StartAsync("{replicas: 2}");
        run.Change((0, 1), replica =>
            SimulatedShards.Fail(replica) with
            {
                StartError = "invalid configuration",
                CreatedAfterFiles = false,
            }
        );

        await run.PassAsync();

        Assert.Equal([false, true], run.Replicas.Select(entry => entry.Replica.Terminating));
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("{replicas: 1}", true)]
    [InlineData("{replicas: 2}", true)]
    [InlineData("{replicas: 1, shards: 2}", true)]
    [InlineData("{replicas: 2, shards: 2}", true)]
    public Task Closed_window_changes_no_healthy_replica_under_random_faults(string size, bool hasVolumes) =>
        Windows.AssertInvariantAsync(size, hasVolumes, seeds: 40);

    [Fact]
    [Tier(Tier.Long)]
    public async Task Invariant_catches_a_change_that_starts_whenever_a_shard_is_down()
    {
        var error = await Record.ExceptionAsync(() => Windows.AssertInvariantAsync("{replicas: 1}", true, seeds: 40, HasShardDown));

        Assert.StartsWith("closed-window-changes-no-replica", error?.Message, StringComparison.Ordinal);

        static bool HasShardDown(ServersLive live) => live.Shards.Any(shard => !shard.Replicas.Any(ProcessComparison.IsServing));
    }
}
