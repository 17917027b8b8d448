using GitOpsOperator.Domains.Prometheus.Planning;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Servers.Tests.Proofs;

namespace GitOpsOperator.Domains.Prometheus.Tests.Proofs;

/// <summary>Checks that a closed maintenance window changes only replicas that fail.</summary>
[Tier(Tier.Test)]
public sealed class PrometheusWindowTests
{
    private static readonly ServerWindows Windows = new(new PrometheusSubject(), newerVersion: "v3.11.0");

    [Theory]
    [InlineData("{replicas: 1}", "{}")]
    [InlineData("{replicas: 2}", ServerVerdicts.LargerVolumes)]
    public Task Drained_replica_keeps_its_template(string size, string otherChange) =>
        Windows.AssertDrainedReplicaKeepsItsTemplateAsync(size, otherChange);

    [Theory]
    [InlineData("{replicas: 1}", "{version: v3.11.0}", true)]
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
    public Task Refused_pod_is_repaired_only_if_the_refusal_lasts(bool lasts) => Windows.AssertRefusedPodsAreRepairedAsync(lasts);

    [Fact]
    public Task Rollout_finishes_after_the_window_closes() => Windows.AssertBegunRolloutFinishesAsync("{replicas: 2, shards: 2}");

    [Fact]
    public async Task Shard_is_repaired_only_without_a_version_that_needs_other_files()
    {
        var run = await Windows.StartAsync("{replicas: 1, shards: 2}");
        run.Commit("{version: v3.11.0, logLevel: debug}");
        run.Crash(1, 0);
        await run.RunAsync(6);

        Assert.Empty(run.Disruptions);
        var context = run.Scenario.Subject.CreateModel(run.Scenario.Desired, run.Live).Compare(run.Live);
        Assert.NotNull(ShardRules.HeldByVersion((PrometheusComparison)context));

        run.Commit("{version: v3.5.3}");
        await run.RunAsync(12);

        Assert.All(run.Replicas, entry => Assert.True(ServerComparison.Serves(entry.Replica)));
    }

    [Fact]
    public async Task Configuration_that_a_repaired_shard_rejects_is_rolled_back()
    {
        var run = await Windows.AssertCrashedShardIsRepairedAsync("{replicas: 1, shards: 2}", "{}");
        var good = run.Live.PublishedDigest;
        run.Commit("{scrapeInterval: 17s}");
        await run.PassAsync();
        var bad = run.Live.PublishedDigest!;
        run.Change((1, 0), replica => replica with { Refusal = new(bad, "refused") });
        await run.RunAsync(4);

        Assert.NotEqual(good, bad);
        Assert.Equal(bad, run.Live.Rejected?.Digest);
        Assert.Equal(good, run.Live.PublishedDigest);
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

        static bool HasShardDown(ServersLive live) => live.Shards.Any(shard => !shard.Replicas.Any(ServerComparison.Serves));
    }
}
