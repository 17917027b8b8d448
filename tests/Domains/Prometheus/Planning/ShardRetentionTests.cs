using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Tests how long the pods of removed shards keep running.</summary>
public sealed class ShardRetentionTests
{
    private const string Selecting = "serviceMonitorSelector: {}";
    private const string Delete = "shardRetentionPolicy: {whenScaled: Delete}";
    private const string Retain = "shardRetentionPolicy: {whenScaled: Retain, retain: {retentionPeriod: 3d}}";

    [Theory]
    [InlineData("", null)]
    [InlineData(Delete, 0)]
    [InlineData($"{Delete}\nstorage: {{}}", null)]
    [InlineData($"{Delete}\npersistentVolumeClaimRetentionPolicy: {{whenScaled: Delete}}", null)]
    [InlineData("shardRetentionPolicy: {whenScaled: Retain}", 15)]
    [InlineData("shardRetentionPolicy: {whenScaled: Retain}\nretention: 5d", 5)]
    [InlineData("shardRetentionPolicy: {whenScaled: Retain}\nretention: \"\"\nretentionSize: 5GB", null)]
    [InlineData(Retain, 3)]
    public void Retention_period_follows_prometheus_operator_and_is_unlimited_by_default(string policy, int? days) =>
        Assert.Equal(
            days is { } some ? TimeSpan.FromDays(some) : null,
            ShardRetention.FromSpec(Desired($"{Selecting}\n{policy}").Spec).Period
        );

    [Fact]
    public async Task Removed_shard_loses_its_pods_after_target_handover_and_keeps_its_volumes()
    {
        var live = await RunningAsync(Desired($"{Selecting}\nshards: 2"));
        var desired = Desired($"{Selecting}\nshards: 1\n{Delete}");

        var (end, steps) = Walk(desired, await live.SeenByAsync(desired));

        var ending = Assert.Single(steps.OfType<PrometheusStep.ApplyShard>(), step => step.Shard == 1);
        Assert.Equal(0, ending.Replicas);
        Assert.True(steps.IndexOf(ending) > steps.IndexOf(steps.Last(step => step is ServerStep.Reload { Shard: 0 })));
        Assert.Contains("remains on its volumes", ending.Describe(live).ClientImpact.Text, StringComparison.Ordinal);
        Assert.Empty(end.FindShard(1)!.Replicas);
        Assert.Equal(live.FindShard(1)!.Claims.Length, end.FindShard(1)!.Claims.Length);
    }

    [Theory]
    [InlineData("")]
    [InlineData(Retain)]
    public async Task Retained_shard_sends_no_alerts_until_it_is_restored(string policy)
    {
        var spec = $"{Selecting}\nruleSelector: {{}}\nalerting: {{alertmanagers: [{{name: am, port: web}}]}}\n{policy}";
        var (twoShards, oneShard) = (Desired($"{spec}\nshards: 2"), Desired($"{spec}\nshards: 1"));
        var live = await RunningAsync(twoShards);

        var (kept, steps) = Walk(oneShard, await live.SeenByAsync(oneShard));
        var (restored, _) = Walk(twoShards, await kept.SeenByAsync(twoShards));

        Assert.Equal([true, false], SendsAlerts(kept));
        Assert.Contains(steps, step => step is ServerStep.Reload { Shard: 1 });
        Assert.Equal([true, true], SendsAlerts(restored));

        static IEnumerable<bool> SendsAlerts(PrometheusLive state) =>
            state.Confirmed!.Shards.Select(shard => shard.Text.Contains("\nalerting:", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Retained_shard_runs_until_its_period_expires_and_can_be_restored()
    {
        var live = await RunningAsync(Desired($"{Selecting}\nshards: 2"));
        var desired = Desired($"{Selecting}\nshards: 1\n{Retain}");
        var (kept, _) = Walk(desired, await live.SeenByAsync(desired));
        Assert.NotEmpty(kept.FindShard(1)!.Replicas);
        Assert.Equal([1], kept.Removed.Keys);

        var over = kept with { Shards = [.. kept.Shards.Select(shard => shard with { IsRetentionOver = shard.Index == 1 })] };
        var (end, steps) = Walk(desired, over);
        Assert.Equal(0, Assert.Single(steps.OfType<PrometheusStep.ApplyShard>()).Replicas);
        Assert.Empty(end.FindShard(1)!.Replicas);

        var again = Desired($"{Selecting}\nshards: 2\n{Retain}");
        var (back, _) = Walk(again, await end.SeenByAsync(again));
        Assert.NotEmpty(back.FindShard(1)!.Replicas);
        Assert.Empty(back.Removed);
    }

    [Fact]
    public void Shard_removal_times_round_trip_through_serialization()
    {
        var moment = new DateTimeOffset(2026, 8, 1, 10, 0, 0, TimeSpan.Zero);
        var read = ShardRetention.ParseRemovalTimes(
            ShardRetention.FormatRemovalTimes(ShardRetention.ParseRemovalTimes("1=2026-08-01T10:00:00Z 12=2026-08-02T10:00:00Z what"))
        );

        Assert.Equal([(1, moment), (12, moment.AddDays(1))], read.Select(entry => (entry.Key, entry.Value)));
        Assert.Empty(ShardRetention.ParseRemovalTimes(null));
    }
}
