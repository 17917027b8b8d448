using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Plans.Text;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Verifies that when targets move between shards, the new shard discovers them before the old shard drops them.</summary>
public sealed class PrometheusShardTests
{
    private const string ByZone = "shardingStrategy: {mode: Topology, topology: {values: [north, south]}}";

    private static readonly PrometheusDesired OneShard = Desired("replicas: 1\nserviceMonitorSelector: {}");
    private static readonly PrometheusDesired Three = Desired("replicas: 1\nserviceMonitorSelector: {}\nshards: 3");

    [Fact]
    public async Task New_shards_are_created_before_the_first_shard_drops_their_targets()
    {
        var (end, steps) = Walk(Three, await (await RunningAsync(OneShard)).SeenByAsync(Three));

        Assert.Equal([0], Reloads(steps));
        Assert.True(
            steps.IndexOf(steps.First(step => step is ServerStep.Publish { Reason: PublishReason.Change }))
                > steps.IndexOf(steps.Last(step => step is PrometheusStep.ApplyShard { IsNew: true }))
        );
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Three, end));
    }

    [Fact]
    public async Task Remaining_shard_discovers_its_targets_before_removed_shards_drop_them()
    {
        var live = await (await RunningAsync(Three)).SeenByAsync(OneShard);
        var (end, steps) = Walk(OneShard, live);

        Assert.Equal([0, 1, 2], Reloads(steps));
        Assert.Equal(3, end.Shards.Count(shard => shard.Set is not null));

        // The first shard has just loaded its new configuration, but has not discovered any targets yet.
        var model = new PrometheusModel(OneShard, Hashes);
        live = model.Apply(
            model.Apply(live, Step<ServerStep.Publish>(live)),
            Step<ServerStep.Reload>(model.Apply(live, Step<ServerStep.Publish>(live)))
        );
        var waits = Assert.IsType<Decision<ServerStep>.Progress>(PrometheusPlanner.DecideNext(OneShard, live));
        Assert.Equal("prometheus-main-0 to discover its targets before prometheus-main-shard-1 drops them", waits.Expected);
    }

    [Fact]
    public async Task Restored_shards_reload_before_the_first_shard_drops_their_targets()
    {
        var (kept, _) = Walk(OneShard, await (await RunningAsync(Three)).SeenByAsync(OneShard));
        var (end, steps) = Walk(Three, await kept.SeenByAsync(Three));

        Assert.Equal([1, 2, 0], Reloads(steps));
        Assert.DoesNotContain(steps, step => step is PrometheusStep.ApplyShard { IsNew: true } or PrometheusStep.RestartReplica);
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Three, end));
    }

    /// <summary>The pod of the second shard can remain unscheduled indefinitely.</summary>
    [Fact]
    public async Task First_shard_keeps_all_zones_until_the_other_shards_discover_their_targets()
    {
        var zoned = Desired($"replicas: 1\nserviceMonitorSelector: {{}}\nshards: 2\n{ByZone}");
        var running = await RunningAsync(OneShard);

        var live = await running.SeenByAsync(zoned);

        var files = (PrometheusFiles)new PrometheusComparison(zoned, live, Hashes).FilePlan.PreferredFiles!;
        Assert.Equal(running.Confirmed!.Shards[0].Digest, files.Shards[0].Digest);
        Assert.Equal(live.Rendered.Files!.Shards[1].Digest, files.Shards[1].Digest);
        Assert.DoesNotContain(PrometheusForecast.ComputeForecast(zoned, live).ListTexts(EffectKind.Outage), IsAboutGaps);
    }

    [Theory]
    [InlineData("", ByZone, true)]
    [InlineData(ByZone, "", true)]
    [InlineData(ByZone, "shardingStrategy: {mode: Topology, topology: {values: [south, north]}}", true)]
    [InlineData(ByZone, $"{ByZone}\nscrapeInterval: 10s", false)]
    public async Task Plan_warns_of_scrape_gaps_if_shards_change_zones(string before, string after, bool warns)
    {
        const string two = "replicas: 1\nserviceMonitorSelector: {}\nshards: 2";
        var desired = Desired($"{two}\n{after}");

        var plan = PrometheusForecast.ComputeForecast(
            desired,
            await (await RunningAsync(Desired($"{two}\n{before}"))).SeenByAsync(desired)
        );

        Assert.Equal(warns, plan.ListTexts(EffectKind.Outage).Any(IsAboutGaps));
    }

    private static bool IsAboutGaps(string warning) => warning.Contains("are not scraped", StringComparison.Ordinal);

    [Fact]
    public async Task Plan_includes_the_configuration_diff()
    {
        var faster = Desired("replicas: 1\nserviceMonitorSelector: {}\nscrapeInterval: 10s");
        var live = await (await RunningAsync(OneShard)).SeenByAsync(faster);
        var plan = PrometheusForecast.AddDiffs(PrometheusForecast.ComputeForecast(faster, live), live);

        var diff = Assert.Single(plan.Diffs);
        Assert.Equal("global", diff.Title);
        Assert.Contains("+  scrape_interval: 10s", diff.Lines);
        Assert.Contains("```diff\n# global\n", PlanMarkdown.Render(plan), StringComparison.Ordinal);
    }

    private static int[] Reloads(IEnumerable<ServerStep> steps) => [.. steps.OfType<ServerStep.Reload>().Select(step => step.Shard)];

    private static T Step<T>(PrometheusLive live)
        where T : ServerStep =>
        Assert.IsType<T>(Assert.IsType<Decision<ServerStep>.Act>(PrometheusPlanner.DecideNext(OneShard, live)).Step);
}
