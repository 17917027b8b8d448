using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Prometheus before 3.8 rejects a retention in its configuration. Later releases fall back to flags, or to 15 days.</summary>
public sealed class RetentionUpgradeTests
{
    [Theory]
    [InlineData("retention: 90d", "time=90d")]
    [InlineData("retention: null\nretentionSize: 5GB", "size=5GB")]
    [InlineData("retention: null\nretentionSize: 5GB\nretentionPercentage: 80", "time=100y")]
    public void Newer_release_gets_flags_that_keep_its_data(string fields, string flag) =>
        Assert.Equal(
            $"--storage.tsdb.retention.{flag}",
            Assert.Single(PrometheusArguments.Render(Desired($"version: v3.11.0\n{fields}"), "", ""), text => text.Contains("retention"))
        );

    [Theory]
    [InlineData("v3.5.3", "v3.11.0", "shards: 1")]
    [InlineData("v2.53.3", "v3.13.5", "shards: 2")]
    [InlineData("v3.11.0", "v3.5.3", "shards: 1")]
    [InlineData("v3.11.0", "v3.5.3", "shards: 2")]
    [InlineData("v3.11.0", "v3.5.3", "listenLocal: true")]
    public async Task Each_container_can_restart_at_each_step_and_keeps_its_data(string from, string to, string field)
    {
        var desired = Desired($"version: {to}\nretention: 90d\n{field}");
        var live = await (await RunningAsync(Desired($"version: {from}\nretention: 90d\n{field}"))).SeenByAsync(desired);
        if (PrometheusPlanner.DecideNext(desired, live).Blocker?.Approval is { } approval)
        {
            desired = Desired($"version: {to}\nretention: 90d\n{field}", approval);
        }

        var model = new PrometheusModel(desired, Hashes);
        for (var turn = 0; turn < 100 && PrometheusPlanner.DecideNext(desired, live) is { Blocker: null } decision; turn++)
        {
            var step = (decision as Decision<ServerStep>.Act)?.Step;
            live = await (step is null ? model.Advance(live) : model.Apply(live, step)).SeenByAsync(desired);
            foreach (var (shard, replica) in live.Shards.SelectMany(shard => shard.Replicas.Select(replica => (shard, replica))))
            {
                var files = live.KnownFiles.First(files => files.Shards[shard.Index].Digest == shard.ConfigurationDigest);
                var isNewer = replica.GetProcess()?.Release is not { } release || PrometheusLive.ReadsRetentionFromConfiguration(release);
                Assert.True(
                    files.SetsRetention ? isNewer : replica.Arguments.Contains("--storage.tsdb.retention.time=90d"),
                    $"after {step}"
                );
            }
        }

        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(desired, live));
        Assert.Equal(live.Rendered.Files!.Digest, live.PublishedDigest);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Old_replica_keeps_its_files_while_it_restarts_or_the_new_pod_cannot_start(bool isRestarting)
    {
        var desired = Desired("version: v3.11.0");
        var live = await (await RunningAsync(Desired())).SeenByAsync(desired);
        var model = new PrometheusModel(desired, Hashes);
        while (
            live.Shards[0].Replicas.All(replica => replica.TemplateHash != live.Shards[0].Set!.TemplateHash) || live.Version?.Minor != 11
        )
        {
            var step = (PrometheusPlanner.DecideNext(desired, live) as Decision<ServerStep>.Act)?.Step;
            live = await (step is null ? model.Advance(live) : model.Apply(live, step)).SeenByAsync(desired);
        }

        live = isRestarting
            ? live.With(0, 0, replica => replica with { Server = null, Ready = false })
            : live.With(0, 1, replica => replica with { Server = null, Ready = false, NotReadyReason = "ErrImagePull" });
        var files = new PrometheusComparison(desired, await live.SeenByAsync(desired), Hashes).FilePlan.FilesToPublish;

        Assert.False(Assert.IsType<PrometheusFiles>(files).SetsRetention);
    }

    [Theory]
    [InlineData("90d", "rendering-refused")]
    [InlineData("10d", "needs-approval")]
    public async Task Downgrade_of_pods_without_flags_is_refused_if_it_endangers_data(string retention, string rule)
    {
        var live = WithoutFlags(await RunningAsync(Desired($"version: v3.11.0\nretention: {retention}")));
        var older = Desired($"retention: {retention}");
        live = await live.SeenByAsync(older);

        Assert.Equal(rule, PrometheusPlanner.DecideNext(older, live).Blocker?.Rule);
        Assert.False(new PrometheusComparison(older, live, Hashes).Files.CanStartWith(live.Rendered.Files!));
    }

    [Fact]
    public async Task Reload_of_a_pod_without_flags_waits_for_the_kubelet_during_an_unfinished_rollout()
    {
        var desired = Desired("version: v3.11.0\nretention: 90d");
        var live = WithoutFlags(await RunningAsync(desired)) with { ReachedHash = null };

        Assert.True(new PrometheusComparison(desired, live, Hashes).Processes.MayMountUnsafeFiles(live.Shards[0].Replicas[0]));
    }

    /// <summary>Returns the pods that an earlier release of the operator created.</summary>
    private static PrometheusLive WithoutFlags(PrometheusLive live) =>
        ServerModel.WithShard(live, 0, shard =>
            shard with
            {
                Set = shard.Set! with { Arguments = [] },
                Replicas = [.. shard.Replicas.Select(replica => replica with { Arguments = [] })],
            }
        );
}
