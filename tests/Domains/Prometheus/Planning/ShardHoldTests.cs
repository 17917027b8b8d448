using GitOpsOperator.Domains.Prometheus.Preview;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Status.Health;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

public sealed class ShardHoldTests
{
    private const string Monitoring = "serviceMonitorSelector: {}\nalerting: {alertmanagers: [{name: alertmanager-operated, port: web}]}";

    [Theory, InlineData(1, 2), InlineData(2, 1), InlineData(3, 2)]
    public async Task Targets_stay_while_an_alert_fires_and_other_settings_apply(int before, int after)
    {
        var desired = Desired($"shards: {after}\nscrapeInterval: 17s\n{Monitoring}");

        var (end, steps) = Walk(desired, await ObserveAsync(before, desired, "firing", "up == 0"));

        var blocker = PrometheusPlanner.DecideNext(desired, end).Blocker;
        Assert.Equal("alerts-would-flap", blocker?.Rule);
        Assert.Contains("\"Down\"", blocker!.Reason, StringComparison.Ordinal);
        Assert.Empty(steps.OfType<PrometheusStep.ApplyShard>());
        Assert.Equal(before, end.Confirmed!.Shards[0].ScrapingShards);
        Assert.Contains("scrape_interval: 17s", end.Confirmed.Shards[0].Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("vector(0) < on () count(up == 0)", 1, 2, true)]
    [InlineData("absent(up) or up == 0", 1, 2, true)]
    [InlineData("absent(errors) or absent(failures)", 1, 2, true)]
    [InlineData("count(ALERTS) > 0", 1, 2, true)]
    [InlineData("absent(errors)", 2, 3, true)]
    [InlineData("absent(errors)", 2, 1, false)]
    public async Task Alert_of_the_first_shard_holds_the_targets_if_it_can_move(string expression, int before, int after, bool isHeld)
    {
        var desired = Desired($"shards: {after}\n{Monitoring}");

        Assert.Equal(isHeld, MovedAlerts.HoldShards(desired.Manifest, await ObserveAsync(before, desired, "firing", expression)));
    }

    [Theory]
    [InlineData("pending", "up == 0")]
    [InlineData("firing", "vector(1)")]
    [InlineData("firing", "1")]
    [InlineData("firing", "(vector(1)) > 0")]
    [InlineData("firing", "absent(up{job='kube-scheduler'} == 1)")]
    public async Task Pending_alert_or_watchdog_holds_nothing(string state, string expression)
    {
        var desired = Desired($"shards: 2\n{Monitoring}");

        var plan = PrometheusForecast.ComputeForecast(desired, await ObserveAsync(1, desired, state, expression));

        Assert.Equal(PlanVerdict.Changes, plan.Verdict);
        Assert.DoesNotContain(plan.Effects, NamesAlert);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Targets_stay_while_the_alerts_are_unknown(bool listensLocally)
    {
        var desired = Desired($"shards: 1\n{Monitoring}");
        var live = await RunningAsync(Desired($"shards: 2\n{Monitoring}"));
        ReplicaLive Hide(ReplicaLive replica) =>
            replica with
            {
                Server = listensLocally ? replica.GetProcess()! with { IsAssumed = true } : null,
            };

        live = await live.With(1, 0, Hide).With(1, 1, Hide).SeenByAsync(desired);

        Assert.True(MovedAlerts.HoldShards(desired.Manifest, live));
        Assert.False(PrometheusPlanner.DecideNext(desired, live) is Decision<ServerStep>.Act { Step: ServerStep.Publish });
    }

    [Fact]
    public async Task Approved_change_runs_and_names_the_alert()
    {
        var spec = $"shards: 2\n{Monitoring}";
        var desired = Desired(spec, HealthApproval.ComputeDigest(Desired(spec).Source));

        var plan = PrometheusForecast.ComputeForecast(desired, await ObserveAsync(1, desired, "firing", "up == 0"));

        Assert.Equal(PlanVerdict.Changes, plan.Verdict);
        Assert.Equal(EffectKind.AtRisk, Assert.Single(plan.Effects, NamesAlert).Kind);
    }

    private static bool NamesAlert(PlanEffect effect) => effect.Text.Contains("\"Down\"", StringComparison.Ordinal);

    private static async Task<PrometheusLive> ObserveAsync(int shards, PrometheusDesired desired, string state, string expression)
    {
        var rule = new LoadedAlertRule("Down", state, TimeSpan.Zero, TimeSpan.FromSeconds(30)) { Expression = expression };
        var needsSeries = AlertInputReader.Read(rule, LoadedWork.None).NeedsSeries;
        var work = LoadedWork.None with { AlertRules = [rule with { NeedsSeries = needsSeries }] };
        var live = await RunningAsync(Desired($"shards: {shards}\n{Monitoring}"));
        return await live.With(0, 0, replica => replica with { Server = replica.GetProcess()! with { Work = work } }).SeenByAsync(desired);
    }
}
