using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Planning;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusScene;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>What is decided on agents otherwise than on servers.</summary>
public sealed class PrometheusAgentTests
{
    private static readonly PrometheusDesired One = Agents("shards: 1");
    private static readonly PrometheusDesired Three = Agents("shards: 3");

    private const string OnEachNode = "mode: DaemonSet";

    [Fact]
    public async Task Agents_of_removed_shards_end_once_the_others_have_their_targets_and_come_back_with_their_shard()
    {
        var (end, steps) = Walk(One, await (await RunningAsync(Three)).SeenByAsync(One));

        Assert.Equal([0, 0], steps.OfType<ServerStep.Reload>().Select(step => step.Shard));
        Assert.Equal([(1, 0), (2, 0)], steps.OfType<PrometheusStep.ApplyShard>().Select(step => (step.Shard, step.Replicas)));
        Assert.True(steps.IndexOf(steps.First(step => step is PrometheusStep.ApplyShard)) > LastReload(steps));
        Assert.Equal([2, 0, 0], end.Shards.Select(shard => shard.Replicas.Length));
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.Next(One, end));

        (end, steps) = Walk(Three, await end.SeenByAsync(Three));

        Assert.Equal([2, 2, 2], end.Shards.Select(shard => shard.Replicas.Length));
        Assert.Equal(0, steps.OfType<ServerStep.Reload>().Last().Shard);
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.Next(Three, end));
    }

    [Fact]
    public async Task Agents_that_leave_are_not_restarted_for_another_version_first()
    {
        var older = Agents("shards: 3\nversion: v2.53.3");
        var (end, steps) = Walk(One, await (await RunningAsync(older)).SeenByAsync(One));

        Assert.All(steps.OfType<PrometheusStep.RestartReplica>(), step => Assert.Equal(0, step.Shard));
        Assert.Equal([2, 0, 0], end.Shards.Select(shard => shard.Replicas.Length));
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.Next(One, end));
    }

    [Fact]
    public async Task Nobody_waits_for_the_agent_of_a_node_that_is_silent_and_it_gets_what_it_has_missed()
    {
        var before = Agents(OnEachNode);
        var after = Agents($"{OnEachNode}\nlogLevel: debug\nexternalLabels: {{site: north}}");
        var live = await RunningAsync(before);
        live = PrometheusModel.With(live, 0, shard => shard with { Set = shard.Set! with { Replicas = 3 } });
        (live, _) = Walk(before, live);
        var silent = live.With(0, 1, replica => replica.Silent() with { IsNodeSilent = true });

        var (end, steps) = Walk(after, await silent.SeenByAsync(after));

        Assert.Equal([2, 0], steps.OfType<PrometheusStep.RestartReplica>().Select(step => step.Ordinal));
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.Next(after, end));

        (end, steps) = Walk(after, end.With(0, 1, _ => live.Shards[0].Replicas[1]));

        Assert.Equal(1, Assert.Single(steps.OfType<PrometheusStep.RestartReplica>()).Ordinal);
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.Next(after, end));
    }

    /// <summary>The plan is made after each step, so it must not take long either.</summary>
    [Fact]
    public async Task A_plan_for_agents_on_thousands_of_nodes_counts_them_all()
    {
        var before = Agents(OnEachNode);
        var after = Agents($"{OnEachNode}\nlogLevel: debug");
        var live = await RunningAsync(before);
        live = PrometheusModel.With(live, 0, shard => shard with { Set = shard.Set! with { Replicas = 2_000 } });
        (live, _) = Walk(before, live);

        var plan = PrometheusForecast.Unfold(after, await live.SeenByAsync(after), Hashes);

        Assert.Equal((PlanVerdict.Changes, 2_000), (plan.Verdict, plan.Summary.Restart));
        Assert.Contains(plan.Warnings, warning => warning.Contains("restarts 1950 more agents", StringComparison.Ordinal));
    }

    /// <summary>The autoscaler has added a node since the review.</summary>
    [Fact]
    public async Task One_more_node_than_at_the_review_holds_nothing_back()
    {
        var before = Agents(OnEachNode);
        var after = Agents($"{OnEachNode}\nlogLevel: debug");
        var live = await RunningAsync(before);
        var reviewed = PlanReview.Summarize(PrometheusForecast.Unfold(after, await live.SeenByAsync(after), Hashes), "pull request 7");
        var larger = PrometheusModel.With(live, 0, shard => shard with { Set = shard.Set! with { Replicas = 3 } });
        (larger, _) = Walk(before, larger);

        Assert.Null(PlanReview.WorseThan(reviewed, PrometheusForecast.Unfold(after, await larger.SeenByAsync(after), Hashes)));
    }

    [Fact]
    public async Task Fewer_agents_older_ones_and_other_volumes_need_no_approval_since_they_keep_nothing()
    {
        var fewer = Agents("replicas: 1\nversion: v3.4.0\nstorage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}");
        var live = await (await RunningAsync(One)).SeenByAsync(fewer);

        var (end, steps) = Walk(fewer, live);

        Assert.DoesNotContain(steps, step => step is ServerStep.TakeApproval);
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.Next(fewer, end));
    }

    [Fact]
    public async Task A_configuration_names_its_digest_without_rule_files_and_so_does_what_is_written_again()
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
            PrometheusMarkers.Write(text, digest, "5"),
            StringComparison.Ordinal
        );
        Assert.Empty(files.Rules);
    }

    private static int LastReload(System.Collections.Immutable.ImmutableArray<ServerStep> steps) =>
        steps.IndexOf(steps.Last(step => step is ServerStep.Reload));
}
