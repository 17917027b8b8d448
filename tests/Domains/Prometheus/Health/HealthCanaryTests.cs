using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Status.Health;
using static GitOpsOperator.Domains.Prometheus.Tests.Health.HealthTestStates;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Health;

/// <summary>Tests that the health of the first restarted replica decides whether the other replica restarts.</summary>
public sealed class HealthCanaryTests
{
    private const string Change = "serviceAccountName: other";

    private static readonly PrometheusDesired Changed = Desired(Change);

    [Theory]
    [InlineData("AlertsDelivered")]
    [InlineData("RulesEvaluated")]
    [InlineData("TargetsDiscovered")]
    [InlineData("TargetsScraped")]
    [InlineData("SamplesDelivered")]
    public async Task New_problem_of_the_canary_blocks_the_rollout(string type)
    {
        var check = HealthCheck.Find(type)!;

        var decision = PrometheusPlanner.DecideNext(Changed, await HalfWayAsync(Passing(check), Failing(check)));

        Assert.Equal("canary-worse", Assert.IsType<Decision<ServerStep>.Blocked>(decision).Cause.Rule);
    }

    [Theory]
    [InlineData(ProblemState.Dormant)]
    [InlineData(ProblemState.Suspected)]
    [InlineData(ProblemState.Confirmed)]
    public async Task Problem_that_the_old_replica_has_does_not_block(ProblemState before) =>
        AssertRestarts(0, Changed, await HalfWayAsync(Failing(HealthCheck.Rules, before), Failing(HealthCheck.Rules)));

    [Fact]
    public async Task Send_error_blocks_the_rollout_even_if_the_canary_has_stopped_sending()
    {
        var live = await HalfWayAsync(Passing(HealthCheck.Alerts), Failing(HealthCheck.Alerts, ProblemState.Unresolved));

        var blocker = Assert.IsType<Decision<ServerStep>.Blocked>(PrometheusPlanner.DecideNext(Changed, live)).Cause;

        Assert.Contains(HealthCheck.Alerts.RecoveryHint!, blocker.Remediation, StringComparison.Ordinal);
        AssertRestarts(0, Desired(Change, HealthApproval.ComputeDigest(Changed.Source)), live);
    }

    [Fact]
    public async Task Plans_of_a_revert_a_fix_and_an_approval_complete_so_that_their_pull_requests_can_be_merged()
    {
        var live = await HalfWayAsync(Passing(HealthCheck.Scrapes), Failing(HealthCheck.Scrapes));
        PrometheusDesired[] exits =
        [
            Desired(),
            Desired("serviceAccountName: third"),
            Desired(Change, HealthApproval.ComputeDigest(Changed.Source)),
        ];

        foreach (var exit in exits)
        {
            Assert.Null(PrometheusForecast.ComputeForecast(exit, await live.SeenByAsync(exit)).Stop);
        }
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Canary_that_shows_no_work_blocks_the_rollout(bool isObserved, bool hasVerdict)
    {
        var live = await HalfWayAsync(
            Passing(HealthCheck.Scrapes),
            new(HealthCheck.Scrapes, []) { IsObserved = isObserved, HasVerdict = hasVerdict }
        );

        Assert.Equal("canary-worse", PrometheusPlanner.DecideNext(Changed, live).Blocker?.Rule);
    }

    [Fact]
    public async Task Earlier_problem_does_not_excuse_another_problem()
    {
        var live = await HalfWayAsync(Failing(HealthCheck.Rules, key: "other"), Failing(HealthCheck.Rules));

        Assert.IsType<Decision<ServerStep>.Blocked>(PrometheusPlanner.DecideNext(Changed, live));
    }

    [Fact]
    public async Task Problem_does_not_block_without_evidence_that_the_old_replica_is_better()
    {
        AssertRestarts(0, Changed, await HalfWayAsync(new(HealthCheck.Rules, []) { IsObserved = false }, Failing(HealthCheck.Rules)));
        AssertRestarts(0, Changed, await HalfWayAsync(new(HealthCheck.Targets, []), Failing(HealthCheck.Targets)));
    }

    [Fact]
    public async Task Rollout_waits_for_a_suspected_problem_and_its_plan_completes()
    {
        var live = await HalfWayAsync(Passing(HealthCheck.Alerts), Failing(HealthCheck.Alerts, ProblemState.Suspected));

        Assert.IsType<Decision<ServerStep>.Progress>(PrometheusPlanner.DecideNext(Changed, live));
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Changed, Walk(Changed, live).End));
    }

    [Theory]
    [InlineData("")]
    [InlineData("serviceAccountName: fixed")]
    public async Task Revert_or_fix_replaces_the_canary_even_if_the_old_replica_has_another_problem(string spec)
    {
        var blocked = await HalfWayAsync(Failing(HealthCheck.Rules, key: "other"), Failing(HealthCheck.Rules));

        var (end, steps) = Walk(Desired(spec), await blocked.SeenByAsync(Desired(spec)));

        Assert.Equal(1, steps.OfType<ServerStep.Restart>().First().Ordinal);
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Desired(spec), end));
    }

    [Fact]
    public async Task Approval_applies_only_to_the_manifest_that_it_was_given_for()
    {
        var live = await HalfWayAsync(Passing(HealthCheck.Alerts), Failing(HealthCheck.Alerts));

        AssertRestarts(0, Desired(Change, HealthApproval.ComputeDigest(Changed.Source)), live);
        Assert.IsType<Decision<ServerStep>.Blocked>(
            PrometheusPlanner.DecideNext(Desired(Change, HealthApproval.ComputeDigest(Desired().Source)), live)
        );
    }

    [Fact]
    public async Task Lost_alert_blocks_the_rollout_until_a_revert_a_fix_or_an_approval()
    {
        var live = await WithLostAlertAsync(isCertain: true);

        var blocker = PrometheusPlanner.DecideNext(Changed, live).Blocker;

        Assert.Equal("canary-worse", blocker?.Rule);
        Assert.Contains(
            "prometheus-main-1 has lost alerts that another replica still fires: \"Slow\"",
            blocker!.Reason,
            StringComparison.Ordinal
        );
        Assert.NotNull(PrometheusForecast.ComputeForecast(Changed, live).Stop);
        AssertRestarts(0, Desired(Change, HealthApproval.ComputeDigest(Changed.Source)), live);
        foreach (var exit in new[] { Desired(), Desired("serviceAccountName: third") })
        {
            var (end, steps) = Walk(exit, await live.SeenByAsync(exit));
            Assert.Equal(1, steps.OfType<ServerStep.Restart>().First().Ordinal);
            Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(exit, end));
        }
    }

    [Theory]
    [InlineData("Slow", true)]
    [InlineData("Slow (critical)", true)]
    [InlineData("Slow (warning)", false)]
    [InlineData("Slower", false)]
    public async Task Lost_alert_does_not_block_if_the_review_named_it(string title, bool restarts)
    {
        var plan = PrometheusForecast.ComputeForecast(Changed, await (await RunningAsync(Desired())).SeenByAsync(Changed));
        var reviewed = Changed with { Reviewed = PlanReview.Summarize(plan, "pull request 7") with { LostAlerts = [title] } };

        var decision = PrometheusPlanner.DecideNext(reviewed, await WithLostAlertAsync(isCertain: true));

        Assert.Equal((restarts, restarts ? null : "canary-worse"), (decision is Decision<ServerStep>.Act, decision.Blocker?.Rule));
    }

    [Fact]
    public async Task Rollout_waits_for_a_suspected_loss_and_its_plan_completes()
    {
        var live = await WithLostAlertAsync(isCertain: false);

        Assert.IsType<Decision<ServerStep>.Progress>(PrometheusPlanner.DecideNext(Changed, live));
        Assert.Null(PrometheusForecast.ComputeForecast(Changed, live).Stop);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Old_replica_with_unknown_alerts_restarts_only_if_it_stays_unreachable(bool isUnreachable)
    {
        var work = LoadedWork.None with { AlertRules = [new("Slow", "inactive", TimeSpan.Zero, TimeSpan.Zero)] };
        var live = (await HalfWayAsync(Passing(HealthCheck.Rules), Passing(HealthCheck.Rules)))
            .With(0, 0, replica => replica with { Server = null, IsUnreachable = isUnreachable })
            .With(0, 1, replica => replica with { Server = replica.GetProcess()! with { Work = work } });

        Assert.Equal(isUnreachable, PrometheusPlanner.DecideNext(Changed, live) is Decision<ServerStep>.Act);
    }

    private static async Task<PrometheusLive> WithLostAlertAsync(bool isCertain)
    {
        var live = await HalfWayAsync(Passing(HealthCheck.Rules), Passing(HealthCheck.Rules));
        var loss = new LostAlert("Slow", isCertain) { Severity = "critical" };
        return live.With(0, 1, replica => replica with { Server = replica.GetProcess()! with { LostAlerts = [loss] } });
    }

    private static void AssertRestarts(int ordinal, PrometheusDesired desired, PrometheusLive live)
    {
        var act = Assert.IsType<Decision<ServerStep>.Act>(PrometheusPlanner.DecideNext(desired, live));
        Assert.Equal(ordinal, Assert.IsType<PrometheusStep.RestartReplica>(act.Step).Ordinal);
    }

    /// <summary>Returns the state in which replica 1 has restarted, and replica 0 is next.</summary>
    private static async Task<PrometheusLive> HalfWayAsync(HealthResult old, HealthResult canary)
    {
        var live = await (await RunningAsync(Desired())).SeenByAsync(Changed);
        var model = new PrometheusModel(Changed, Hashes);
        while (
            PrometheusPlanner.DecideNext(Changed, live)
                is var next
                    and not Decision<ServerStep>.Act { Step: ServerStep.Restart { Ordinal: 0 } }
        )
        {
            Assert.True(next is Decision<ServerStep>.Act or Decision<ServerStep>.Progress, $"{next}");
            live = next is Decision<ServerStep>.Act { Step: var step } ? model.Apply(live, step) : model.Advance(live);
        }

        return live.With(0, 0, replica => replica with { CreatedAt = DateTime.UnixEpoch })
            .With(0, 1, replica => replica with { CreatedAt = DateTime.UnixEpoch.AddDays(1) })
            .WithHealth(0, 0, old)
            .WithHealth(0, 1, canary);
    }
}
