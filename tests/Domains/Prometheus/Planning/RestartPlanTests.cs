using GitOpsOperator.Reconcile.Plans;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

public sealed class RestartPlanTests
{
    private const string Volumes = "storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}";
    private const string Alerting = "alerting: {alertmanagers: [{name: alertmanager-operated, port: web}]}";

    [Theory]
    [InlineData("replicas: 1", "replicas: 1, logLevel: debug", "firing", 5, EffectKind.Outage)]
    [InlineData("replicas: 1", "replicas: 1, logLevel: debug", "firing", 60, EffectKind.Outage)]
    [InlineData("replicas: 1", "replicas: 1, logLevel: debug", "firing", 0, null)]
    [InlineData("replicas: 1", "replicas: 1, logLevel: debug", "pending", 5, null)]
    [InlineData("replicas: 1", "replicas: 1, scrapeInterval: 20s", "firing", 5, null)]
    [InlineData("replicas: 1", "replicas: 2, logLevel: debug", "firing", 5, null)]
    [InlineData("replicas: 2", "replicas: 2, logLevel: debug", "firing", 5, null)]
    [InlineData($"replicas: 1, {Volumes}", $"replicas: 1, {Volumes}, logLevel: debug", "firing", 60, null)]
    [InlineData($"replicas: 2, {Volumes}", $"replicas: 1, {Volumes}, logLevel: debug", "firing", 5, EffectKind.Outage)]
    [InlineData("replicas: 2", "replicas: 2, shards: 2", "pending", 5, null)]
    [InlineData("replicas: 2, shards: 2", "replicas: 2, shards: 2, logLevel: debug", "firing", 5, null)]
    public async Task Plan_names_the_alerts_that_can_resolve(string before, string after, string state, int minutes, EffectKind? expected)
    {
        var desired = WithAlert($"{after}, {Alerting}", $"{minutes}m");
        var live = await (await RunningAsync(WithAlert($"{before}, {Alerting}", $"{minutes}m"))).SeenByAsync(desired);
        var work = LoadedWork.None with { AlertRules = [new("Down", state, TimeSpan.FromMinutes(minutes), TimeSpan.FromSeconds(30))] };
        live = live.With(0, 0, replica => replica with { Server = replica.GetProcess()! with { Work = work } });

        var plan = PrometheusForecast.ComputeForecast(desired, live);

        Assert.Equal(PlanVerdict.Changes, plan.Verdict);
        Assert.Equal(expected, plan.Effects.SingleOrDefault(effect => effect.Text.Contains("\"Down\"", StringComparison.Ordinal))?.Kind);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(", minReadySeconds: 400", false)]
    public async Task Plan_reports_alerts_behind_listenLocal_as_not_checked(string pacing, bool expected)
    {
        var spec = $"replicas: 2, listenLocal: true, {Alerting}{pacing}";
        var desired = WithAlert($"{spec}, logLevel: debug", "5m");

        var plan = PrometheusForecast.ComputeForecast(desired, await (await RunningAsync(WithAlert(spec, "5m"))).SeenByAsync(desired));

        Assert.Equal(expected, plan.NotChecked.Any(check => check.Contains("firing alerts", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("logLevel: debug", 1)]
    [InlineData("replicas: 1", 0)]
    public async Task Replica_keeps_running_until_its_peer_fires_its_alerts(string change, int newOrdinal)
    {
        var desired = Desired(change);
        var live = await RunUntilHeldAsync(desired, newOrdinal);

        var wait = Assert.IsType<Decision<ServerStep>.Progress>(PrometheusPlanner.DecideNext(desired, live));

        Assert.Contains("\"Down\"", wait.Expected, StringComparison.Ordinal);
        Assert.Equal(PlanVerdict.Changes, PrometheusForecast.ComputeForecast(desired, live).Verdict);
    }

    [Fact]
    public async Task Replica_that_is_down_restarts_although_its_peer_awaits_alerts()
    {
        var desired = Desired("logLevel: debug");
        var live = (await RunUntilHeldAsync(desired, newOrdinal: 1)).With(0, 0, replica => replica.AsUnresponsive());

        var action = Assert.IsType<Decision<ServerStep>.Act>(PrometheusPlanner.DecideNext(desired, live));

        Assert.Equal(0, Assert.IsType<PrometheusStep.RestartReplica>(action.Step).Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Removing_a_replica_that_never_started_needs_no_approval(bool isFailing)
    {
        var live = await RunningAsync(WithAlert("replicas: 3, image: missing", "1m"));
        for (var ordinal = 0; ordinal < 3; ordinal++)
        {
            live = live.With(0, ordinal, replica =>
                replica.AsUnresponsive() with
                {
                    Running = false,
                    HasNeverStarted = true,
                    IsFailing = isFailing,
                }
            );
        }

        var desired = WithAlert("replicas: 2", "1m");

        Assert.Equal(PlanVerdict.Changes, PrometheusForecast.ComputeForecast(desired, await live.SeenByAsync(desired)).Verdict);
    }

    [Theory]
    [InlineData("retention: 1d")]
    [InlineData(Volumes)]
    public async Task Replicas_that_never_started_have_no_history_to_lose(string change)
    {
        var desired = WithAlert($"replicas: 1, {(change == Volumes ? "retention: 9d, " : "")}{change}", "1m");
        var live = await (await RunningAsync(WithAlert("replicas: 1, retention: 9d, image: missing", "1m"))).SeenByAsync(desired);
        var pending = live.With(0, 0, replica => replica.AsUnresponsive() with { Running = false, HasNeverStarted = true });

        Assert.Equal("needs-approval", PrometheusForecast.ComputeForecast(desired, live).Stop?.Rule);
        Assert.Null(PrometheusForecast.ComputeForecast(desired, pending).Stop);
    }

    [Fact]
    public async Task Scale_down_applies_the_repaired_template_although_no_replica_serves()
    {
        var desired = Desired("replicas: 2");
        var live = await (await RunningAsync(Desired("replicas: 3\nimage: missing"))).SeenByAsync(desired);
        live = Enumerable
            .Range(0, 3)
            .Aggregate(live, (state, ordinal) => state.With(0, ordinal, replica => replica.AsUnresponsive() with { Running = false }));
        var model = new PrometheusModel(desired, Hashes);
        var steps = new List<ServerStep>();

        // The model does not advance, so no replica recovers.
        while (PrometheusPlanner.DecideNext(desired, live) is Decision<ServerStep>.Act { Step: var step })
        {
            steps.Add(step);
            live = model.Apply(live, step);
        }

        Assert.Equal(2, Assert.Single(steps.OfType<ServerStep.ApplySet>()).Replicas);
        Assert.Equal([0, 1], steps.OfType<ServerStep.Restart>().Select(restart => restart.Ordinal).Order());
    }

    [Fact]
    public async Task Summary_does_not_count_the_replicas_of_a_removed_shard_as_ready()
    {
        var desired = Desired();
        var (live, _) = Walk(desired, await (await RunningAsync(Desired("shards: 2"))).SeenByAsync(desired));

        var report = Prometheus.Reporting.PrometheusReport.Create(desired, live, PrometheusPlanner.DecideNext(desired, live), null);

        Assert.Equal(4, report.Members.Length);
        Assert.StartsWith("2/2 ready", report.Summary, StringComparison.Ordinal);
    }

    /// <summary>Returns the state in which the operator would stop the other replica, except that one replica awaits an alert.</summary>
    private static async Task<PrometheusLive> RunUntilHeldAsync(PrometheusDesired desired, int newOrdinal)
    {
        var plan = PrometheusForecast.ComputeForecast(desired, await (await RunningAsync(Desired())).SeenByAsync(desired));
        var live = (PrometheusLive)plan.Trace.Last(entry => entry.Step is ServerStep.Restart or ServerStep.ApplySet).Before;
        return live.With(0, newOrdinal, replica => replica with { Server = replica.GetProcess()! with { AwaitedAlerts = ["Down"] } });
    }

    private static PrometheusDesired WithAlert(string spec, string pending) =>
        Of(
            (
                "clusters/main.yaml",
                $$"""
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {name: main, namespace: monitoring}
                spec: {version: v3.5.3, {{spec}}, ruleSelector: {} }
                ---
                apiVersion: monitoring.coreos.com/v1
                kind: PrometheusRule
                metadata: {name: api, namespace: monitoring}
                spec: {groups: [{name: api, rules: [{alert: Down, expr: "vector(1)", for: {{pending}} }]}]}
                """
            )
        );
}
