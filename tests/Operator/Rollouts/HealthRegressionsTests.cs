using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Reconcile.Status.Health;
using static GitOpsOperator.Operator.Tests.Rollouts.TestFleet;

namespace GitOpsOperator.Operator.Tests.Rollouts;

/// <summary>Tests changes after which a canary has converged, but fails a health check.</summary>
public sealed class HealthRegressionsTests
{
    private const string Web = "ServiceMonitor a/web";

    private static readonly HealthResult Passing = new(HealthCheck.Alerts, []);

    private readonly TestFleet _fleet = new(1, 1, 1);

    public HealthRegressionsTests()
    {
        _fleet.Set($"{Web} spec.port", "http").Commit().Pass();
        _fleet.CompleteWave();
        _fleet.CompleteWave();
        _fleet.CompleteWave();
    }

    [Fact]
    public void New_problem_stops_the_rollout_until_the_canary_has_soaked_again()
    {
        var stopped = Change(Passing, Failing("alerts")).Holds[Key(1)].Blocker;
        Assert.Equal(ChangeControlBlockers.RolloutStopped, stopped.Kind);
        Assert.EndsWith(": alerts fails", stopped.Reason, StringComparison.Ordinal);

        // The check recovers without a change of the phase.
        _fleet.Now += Soak;
        _fleet.SetHealth(0, Passing);
        Assert.Empty(_fleet.Pass().StartingClusters);
        Assert.Empty(_fleet.Pass().StartingClusters);
        Assert.Equal(Keys(1), _fleet.CompleteWave().StartingClusters);
    }

    [Theory]
    [InlineData(ProblemState.Suspected, ProblemState.Confirmed)]
    [InlineData(ProblemState.Confirmed, ProblemState.Unresolved)]
    [InlineData(ProblemState.Unresolved, ProblemState.Unresolved)]
    public void Problem_that_existed_before_the_change_holds_no_wave(ProblemState before, ProblemState after) =>
        Assert.Equal(Keys(1), Change(Failing("old", before), Failing("old", after)).StartingClusters);

    [Theory]
    [InlineData(ProblemState.Dormant)]
    [InlineData(ProblemState.Unresolved)]
    public void Past_outage_does_not_excuse_a_new_failure(ProblemState before) =>
        Assert.Empty(Change(Failing("slack", before), Failing("slack")).StartingClusters);

    [Fact]
    public void Failed_wave_stays_stopped_after_the_operator_and_the_server_have_forgotten_the_problem()
    {
        Change(Passing, Failing("alerts"));

        _fleet.SetHealth(0, Passing);
        _fleet.AddCondition(0, new(HealthCheck.Alerts.Type, null, HealthCheck.AwaitingSuccess, "no success"));
        _fleet.Pass();

        Assert.Equal(ChangeControlBlockers.RolloutStopped, _fleet.CompleteWave().Holds[Key(1)].Blocker.Kind);
    }

    [Fact]
    public void Past_outage_that_a_restarted_operator_finds_holds_no_wave() =>
        Assert.Equal(Keys(1), Change(Passing, Failing("slack", ProblemState.Dormant)).StartingClusters);

    /// <param name="state">The state after a quiet period or an operator restart, or null if the replicas cannot be queried.</param>
    [Theory]
    [InlineData(ProblemState.Unresolved)]
    [InlineData(ProblemState.Dormant)]
    [InlineData(null)]
    public void Failed_wave_stays_stopped_until_a_success_and_names_its_exits(ProblemState? state)
    {
        Change(Passing, Failing("alerts"));

        _fleet.SetHealth(0, state is { } quiet ? Failing("alerts", quiet) : Passing with { IsObserved = false });
        _fleet.Pass();
        var plan = _fleet.CompleteWave();

        Assert.Empty(plan.StartingClusters);
        var remediation = plan.Holds[Key(1)].Blocker.Remediation;
        Assert.Contains(HealthCheck.Alerts.RecoveryHint!, remediation, StringComparison.Ordinal);
        Assert.Contains(HealthApproval.ComputeDigest(_fleet.GetManifest(0)), remediation, StringComparison.Ordinal);

        _fleet.SetHealth(0, Passing);
        _fleet.Pass();
        Assert.Equal(Keys(1), _fleet.CompleteWave().StartingClusters);
    }

    [Fact]
    public void Later_commit_does_not_release_an_unresolved_failure()
    {
        var unresolved = Failing("alerts", ProblemState.Unresolved);
        Assert.Empty(Change(Passing, unresolved).StartingClusters);

        Assert.Equal(Keys(0), _fleet.Push("unrelated").StartingClusters);
        Assert.Empty(Converge(unresolved).StartingClusters);

        Assert.Equal(Keys(0), _fleet.Push("old").StartingClusters);
        Assert.Null(Converge(unresolved).Report);
    }

    [Fact]
    public void Earlier_problem_does_not_excuse_another_problem() => Assert.Empty(Change(Failing("old"), Failing("new")).StartingClusters);

    [Fact]
    public void Receiver_of_an_integration_that_failed_before_holds_no_wave()
    {
        var receiver = Failing("slack/team").Problems[0] with { ParentKey = "slack" };

        Assert.Equal(Keys(1), Change(Failing("slack"), Passing with { Problems = [receiver] }).StartingClusters);
    }

    [Fact]
    public void Check_that_was_unknown_before_the_change_holds_no_wave() =>
        Assert.Equal(Keys(1), Change(Passing with { IsObserved = false }, Failing("alerts")).StartingClusters);

    [Fact]
    public void Wave_waits_for_pending_results_without_failing()
    {
        Assert.Equal(ChangeControlBlockers.WaveNotStarted, Change(Passing, Passing with { IsSettling = true }).Holds[Key(1)].Blocker.Kind);

        _fleet.SetHealth(0, Failing("alerts", ProblemState.Suspected));
        Assert.Equal(ChangeControlBlockers.WaveNotStarted, _fleet.Pass().Holds[Key(1)].Blocker.Kind);

        _fleet.SetHealth(0, Passing);
        Assert.Equal(Keys(1), _fleet.Pass().StartingClusters);
    }

    [Fact]
    public void Fix_reaches_the_canary_but_does_not_turn_the_problem_into_an_earlier_one()
    {
        Change(Passing, Failing("alerts"));

        Assert.Equal(Keys(0), _fleet.Push("attempt").StartingClusters);
        Assert.Empty(Converge(Failing("alerts")).StartingClusters);

        Assert.Equal(Keys(0), _fleet.Push("fixed").StartingClusters);
        Assert.Equal(Keys(1), Converge(Passing).StartingClusters);
    }

    [Fact]
    public void Revert_ends_the_rollout_even_if_the_problem_remains()
    {
        Change(Passing, Failing("alerts"));

        Assert.Equal(Keys(0), _fleet.Push("old").StartingClusters);
        Assert.Null(Converge(Failing("alerts")).Report);
    }

    [Theory]
    [InlineData(ProblemState.Confirmed)]
    [InlineData(ProblemState.Unresolved)]
    public void Approval_continues_the_rollout(ProblemState state)
    {
        Change(Passing, Failing("alerts", state));

        _fleet.Approvals = HealthApproval.ComputeDigest(_fleet.GetManifest(0));
        _fleet.Commit().Pass();

        Assert.Equal(Keys(1), _fleet.CompleteWave().StartingClusters);
    }

    [Theory]
    [InlineData(Web, true)]
    [InlineData("ServiceMonitor a/added", false)]
    [InlineData("ServiceMonitor a/not-in-git", false)]
    public void Only_a_monitor_in_Git_that_loses_its_targets_stops_the_rollout(string monitor, bool stops)
    {
        _fleet.Set("ServiceMonitor a/added spec.port", "http");
        var problem = Failing(monitor).Problems[0] with { Resource = monitor };

        var plan = Change(new(HealthCheck.Targets, []), new(HealthCheck.Targets, [problem]));

        Assert.Equal(stops ? [] : Keys(1), plan.StartingClusters);
    }

    [Theory]
    [InlineData("spec.version", "job", true)]
    [InlineData("spec.version", "other", false)]
    [InlineData($"{Web} spec.port", "job", false)]
    public void Monitor_outside_Git_counts_if_it_worked_before_a_change_of_the_server(string edited, string working, bool stops)
    {
        var before = new HealthResult(HealthCheck.Scrapes, []) { Working = [working] };
        _fleet.SetHealth(0, before);
        _fleet.Set(edited, "new").Commit().Pass();

        var problem = Failing("job").Problems[0] with { Resource = "ServiceMonitor a/not-in-git" };

        Assert.Equal(stops ? [] : Keys(1), Converge(before with { Problems = [problem], Working = ["other"] }).StartingClusters);
    }

    [Theory]
    [InlineData("PodMonitor a/other", true)]
    [InlineData("ServiceMonitor a/other", false)]
    public void Selector_that_drops_every_monitor_of_a_kind_stops_the_rollout(string remaining, bool stops)
    {
        var before = new HealthResult(HealthCheck.Targets, []) { Working = [Web, remaining] };

        Assert.Equal(stops ? [] : Keys(1), Change(before, before with { Working = [remaining] }).StartingClusters);
    }

    [Fact]
    public void Check_that_can_no_longer_be_observed_stops_the_rollout() =>
        Assert.Equal(ChangeControlBlockers.RolloutStopped, Change(Passing, Passing with { IsObserved = false }).Holds[Key(1)].Blocker.Kind);

    [Fact]
    public void Check_that_the_manifest_no_longer_needs_holds_no_wave() =>
        Assert.Equal(Keys(1), Change(Passing, new(HealthCheck.Rules, [])).StartingClusters);

    private static HealthResult Failing(string key, ProblemState state = ProblemState.Confirmed) =>
        new(HealthCheck.Alerts, [new(key, "Failing", $"{key} fails") { State = state }]);

    private RolloutPlan Change(HealthResult before, HealthResult after)
    {
        _fleet.SetHealth(0, before);
        Assert.Equal(Keys(0), _fleet.Push("new").StartingClusters);
        return Converge(after);
    }

    private RolloutPlan Converge(HealthResult health)
    {
        _fleet.Heal(0);
        _fleet.SetHealth(0, health);
        return _fleet.CompleteWave();
    }
}
