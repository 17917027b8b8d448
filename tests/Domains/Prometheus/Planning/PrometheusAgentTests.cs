using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Tests the planner decisions that differ between a PrometheusAgent and a Prometheus server.</summary>
public sealed class PrometheusAgentTests
{
    private static readonly PrometheusDesired OneShard = Agents("shards: 1");
    private static readonly PrometheusDesired Three = Agents("shards: 3");

    private const string OnEachNode = "mode: DaemonSet";

    [Fact]
    public async Task Agent_shards_are_scaled_to_zero_after_target_handover_and_can_be_restored()
    {
        var (end, steps) = Walk(OneShard, await (await RunningAsync(Three)).SeenByAsync(OneShard));

        Assert.Equal([0, 0], steps.OfType<ServerStep.Reload>().Select(step => step.Shard));
        Assert.Equal([(1, 0), (2, 0)], steps.OfType<PrometheusStep.ApplyShard>().Select(step => (step.Shard, step.Replicas)));
        Assert.True(steps.IndexOf(steps.First(step => step is PrometheusStep.ApplyShard)) > LastReload(steps));
        Assert.Equal([2, 0, 0], end.Shards.Select(shard => shard.Replicas.Length));
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(OneShard, end));

        (end, steps) = Walk(Three, await end.SeenByAsync(Three));

        Assert.Equal([2, 2, 2], end.Shards.Select(shard => shard.Replicas.Length));
        Assert.Equal(0, steps.OfType<ServerStep.Reload>().Last().Shard);
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Three, end));
    }

    [Fact]
    public async Task Agents_of_removed_shards_are_not_restarted_for_a_version_change()
    {
        var older = Agents("shards: 3\nversion: v2.53.3");
        var (end, steps) = Walk(OneShard, await (await RunningAsync(older)).SeenByAsync(OneShard));

        Assert.All(steps.OfType<PrometheusStep.RestartReplica>(), step => Assert.Equal(0, step.Shard));
        Assert.Equal([2, 0, 0], end.Shards.Select(shard => shard.Replicas.Length));
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(OneShard, end));
    }

    [Fact]
    public async Task Agent_on_an_unresponsive_node_is_skipped_and_updated_when_the_node_returns()
    {
        var before = Agents(OnEachNode);
        var after = Agents($"{OnEachNode}\nlogLevel: debug\nexternalLabels: {{site: north}}");
        var live = await RunningAsync(before);
        live = PrometheusModel.WithShard(live, 0, shard => shard with { Set = shard.Set! with { Replicas = 3 } });
        (live, _) = Walk(before, live);
        var unresponsive = live.With(0, 1, replica => replica.AsUnresponsive() with { IsNodeUnresponsive = true });

        var (end, steps) = Walk(after, await unresponsive.SeenByAsync(after));

        Assert.Equal([2, 0], steps.OfType<PrometheusStep.RestartReplica>().Select(step => step.Ordinal));
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(after, end));

        (end, steps) = Walk(after, end.With(0, 1, _ => live.Shards[0].Replicas[1]));

        Assert.Equal(1, Assert.Single(steps.OfType<PrometheusStep.RestartReplica>()).Ordinal);
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(after, end));
    }

    /// <summary>The plan is recomputed after each step, so computing it must also be fast.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Plan_counts_the_restarts_of_thousands_of_DaemonSet_agents()
    {
        var before = Agents(OnEachNode);
        var after = Agents($"{OnEachNode}\nlogLevel: debug");
        var live = await RunningAsync(before);
        live = PrometheusModel.WithShard(live, 0, shard => shard with { Set = shard.Set! with { Replicas = 2_000 } });
        (live, _) = Walk(before, live);

        var plan = PrometheusForecast.ComputeForecast(after, await live.SeenByAsync(after), Hashes);

        Assert.Equal((PlanVerdict.Changes, 2_000), (plan.Verdict, plan.Summary.Restart));
        Assert.Contains(plan.Warnings, warning => warning.Contains("restarts 1950 more agents", StringComparison.Ordinal));
    }

    /// <summary>The autoscaler has added a node since the review.</summary>
    [Fact]
    public async Task Node_added_after_the_review_does_not_hold_back_the_change()
    {
        var before = Agents(OnEachNode);
        var after = Agents($"{OnEachNode}\nlogLevel: debug");
        var live = await RunningAsync(before);
        var reviewed = PlanReview.Summarize(
            PrometheusForecast.ComputeForecast(after, await live.SeenByAsync(after), Hashes),
            "pull request 7"
        );
        var larger = PrometheusModel.WithShard(live, 0, shard => shard with { Set = shard.Set! with { Replicas = 3 } });
        (larger, _) = Walk(before, larger);

        Assert.Null(
            PlanReview.DescribeRegressions(reviewed, PrometheusForecast.ComputeForecast(after, await larger.SeenByAsync(after), Hashes))
        );
    }

    [Fact]
    public async Task Agent_scale_down_downgrade_and_storage_change_need_no_approval()
    {
        var fewer = Agents("replicas: 1\nversion: v3.4.0\nstorage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}");
        var live = await (await RunningAsync(OneShard)).SeenByAsync(fewer);

        var (end, steps) = Walk(fewer, live);

        Assert.DoesNotContain(steps, step => step is ServerStep.TakeApproval);
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(fewer, end));
    }

    [Fact]
    public async Task Agent_configuration_carries_its_digest_and_generation_without_rule_files()
    {
        var files = (await RunningAsync(Three)).Confirmed!;
        var text = files.Shards[0].Text;
        var digest = files.Shards[0].Digest;

        Assert.DoesNotContain("rule_files", text, StringComparison.Ordinal);
        Assert.Contains(
            $"""
            - job_name: gitops-operator-files
              scrape_interval: 1s
              params:
                files:
                - /gitops-operator-configuration-{digest}-of-3/
                - /gitops-operator-generation-5/

            """,
            PrometheusMarkers.WithGeneration(text, digest, "5"),
            StringComparison.Ordinal
        );
        Assert.Empty(files.Rules);
    }

    private static int LastReload(System.Collections.Immutable.ImmutableArray<ServerStep> steps) =>
        steps.IndexOf(steps.Last(step => step is ServerStep.Reload));
}
