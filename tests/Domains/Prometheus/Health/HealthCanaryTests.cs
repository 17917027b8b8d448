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
