using GitOpsOperator.Domains.Prometheus.Drifts;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Members.Drifts;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Tests how the planner handles manual changes to the objects of a running Prometheus.</summary>
public sealed class PrometheusDriftTests
{
    private static readonly DriftFact Scaled = new(
        "StatefulSet/prometheus-main",
        "spec.replicas",
        DriftClass.Drift,
        "2",
        "5",
        null,
        Reverts: true,
        "reverted"
    );

    [Fact]
    public async Task Manually_scaled_StatefulSet_is_reverted_in_one_step()
    {
        var (end, steps) = Walk(Desired(), AfterScaling(await RunningAsync(Desired()), 5));

        Assert.Equal<ServerStep>(new RevertDrift("StatefulSet/prometheus-main"), Assert.Single(steps));
        Assert.Empty(end.Drifts);
    }

    [Theory]
    [InlineData("rules: edited")]
    [InlineData("scrape jobs: edited")]
    [InlineData("the last reload failed")]
    public async Task Replica_with_other_files_shows_the_part_that_differs(string loaded)
    {
        var live = await RunningAsync(Desired());
        var replica = live.Shards[0].Replicas[0];
        var process = loaded switch
        {
            "rules: edited" => replica.GetProcess()! with { RuleMarks = ["edited"] },
            "scrape jobs: edited" => replica.GetProcess()! with { JobMarks = ["edited"] },
            _ => replica.GetProcess()! with { ReloadSucceeded = false },
        };
        live = live with { Shards = [live.Shards[0] with { Replicas = [replica with { Server = process }] }] };

        var fact = Assert.Single(new PrometheusDrift(new(Desired().AdjustTo(live), live, Hashes)).Detect([]));

        Assert.Equal(loaded, fact.Live);
        Assert.NotEqual(fact.Git, fact.Live);
    }

    [Fact]
    public async Task Report_mode_leaves_drift_in_place_but_applies_Git_changes()
    {
        var reporting = Reporting(Desired());
        var live = await RunningAsync(Desired()) with { Drifts = [Scaled] };

        var left = Assert.IsType<Decision<ServerStep>.Blocked>(PrometheusPlanner.DecideNext(reporting, live));
        Assert.Equal("report-only", left.Cause.Rule);
        Assert.Contains("revert StatefulSet/prometheus-main", left.Cause.Reason, StringComparison.Ordinal);

        // This commit leaves the configuration unchanged. The planner recognizes it as a Git change only by comparing it with the last
        // recorded desired state.
        var requested = Reporting(Desired("resources: {requests: {memory: 1Gi}}"));
        var (end, steps) = Walk(requested, await (await RunningAsync(Desired())).SeenByAsync(requested));
        Assert.Equal(2, steps.Count(step => step is PrometheusStep.RestartReplica));
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(requested, end));
    }

    /// <summary>
    /// Published files are rolled back if the commit is reverted, or if a rejected resource falls back to its last known good version.
    /// </summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Report_mode_still_rolls_back_unconfirmed_files(int stepsDone)
    {
        var before = Reporting(Desired());
        var faster = Reporting(Desired("scrapeInterval: 10s"));
        var live = await (await RunningAsync(before)).SeenByAsync(faster);
        for (var step = 0; step < stepsDone; step++)
        {
            var act = Assert.IsType<Decision<ServerStep>.Act>(PrometheusPlanner.DecideNext(faster, live));
            live = new PrometheusModel(faster, Hashes).Apply(live, act.Step);
        }

        var (end, _) = Walk(before, await live.SeenByAsync(before));

        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(before, end));
        var deleted = end with { Shards = [.. end.Shards.Select(shard => shard with { ConfigurationDigest = null })] };
        Assert.Equal("report-only", PrometheusPlanner.DecideNext(before, deleted).Blocker?.Rule);
    }

    [Fact]
    public async Task Report_mode_still_consumes_an_approval()
    {
        var live = await (await RunningAsync(Desired())).SeenByAsync(Desired("retention: 5d"));
        var approved = Reporting(Desired("retention: 5d", PrometheusPlanner.DecideNext(Desired("retention: 5d"), live).Blocker!.Approval!));

        var (end, _) = Walk(approved, live);

        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(approved, end));
        Assert.False(end.Approval.IsActive);
    }

    /// <summary>
    /// The Service may have been rendered by an earlier operator release, or for another Prometheus in the same namespace.
    /// </summary>
    [Fact]
    public async Task Report_mode_is_not_blocked_by_another_rendering_of_the_shared_Service()
    {
        var desired = Reporting(Desired("portName: http-web"));
        var live = await RunningAsync(desired) with { ServiceHash = PrometheusHashes.Rendered.Service(Desired(), null) };

        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(desired, live));
        Assert.IsType<Decision<ServerStep>.Blocked>(PrometheusPlanner.DecideNext(desired, live with { ServiceHash = "of somebody" }));
        Assert.IsType<ServerStep.ApplyService>(
            Assert
                .IsType<Decision<ServerStep>.Act>(PrometheusPlanner.DecideNext(desired with { RepositoryMode = DriftMode.Correct }, live))
                .Step
        );
    }

    [Fact]
    public async Task Reverting_drift_that_would_lose_history_requires_approval()
    {
        var desired = Desired("storage: {emptyDir: {}}");
        var live = await RunningAsync(desired);

        Assert.Equal(
            "needs-approval",
            Assert.IsType<Decision<ServerStep>.Blocked>(PrometheusPlanner.DecideNext(desired, AfterScaling(live, 3))).Cause.Rule
        );
    }

    [Fact]
    public async Task Deleted_configuration_Secret_is_republished_and_reloaded()
    {
        var live = await RunningAsync(Desired());

        var (end, steps) = Walk(
            Desired(),
            live with
            {
                Shards = [.. live.Shards.Select(shard => shard with { ConfigurationDigest = null })],
            }
        );

        Assert.Equal(
            [typeof(ServerStep.Publish), typeof(ServerStep.Reload), typeof(ServerStep.Reload)],
            steps.Select(step => step.GetType())
        );
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Desired(), end));
    }

    [Fact]
    public async Task Scale_down_waits_while_an_added_retention_policy_would_delete_PVCs()
    {
        var policy = Scaled with { Path = AddedSettings.RetentionPolicy, Reverts = false, IsAddition = true };
        var live = await RunningAsync(Desired()) with { Drifts = [policy] };

        Assert.Null(PrometheusPlanner.DecideNext(Desired(), live).Blocker);
        Assert.Equal("destructive-setting", PrometheusPlanner.DecideNext(Desired("replicas: 1"), live).Blocker?.Rule);
    }

    [Fact]
    public async Task Plan_restarts_the_pod_from_an_edited_template_after_the_revert()
    {
        var pod = Scaled with
        {
            Target = "Pod/prometheus-main-1",
            Reverts = false,
            Workload = Scaled.Target,
            PodToRestart = "prometheus-main-1",
            AwaitsRevert = true,
        };

        var (_, steps) = Walk(Desired(), await RunningAsync(Desired()) with { Drifts = [Scaled, pod] });

        Assert.True(steps.ToArray() is [ServerStep.Common(RevertDrift), ServerStep.Restart { Ordinal: 1 }]);
    }

    private static PrometheusLive AfterScaling(PrometheusLive live, int replicas) =>
        live with
        {
            Drifts = [Scaled],
            Shards = [.. live.Shards.Select(shard => shard with { Set = shard.Set! with { Replicas = replicas } })],
        };

    private static PrometheusDesired Reporting(PrometheusDesired desired) => desired with { RepositoryMode = DriftMode.Report };
}
