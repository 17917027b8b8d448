using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Status.Health;
using static GitOpsOperator.Operator.Tests.Rollouts.TestFleet;

namespace GitOpsOperator.Operator.Tests.Rollouts;

/// <summary>Tests which problems stop a wave after each kind of edit.</summary>
public sealed class ChangeScopeTests
{
    private const string Manifests = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, namespace: a}
        spec: {retention: 10d, ruleSelector: {}, serviceMonitorSelector: {}}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata: {name: web, namespace: a}
        spec: {selector: {}, endpoints: [{port: web}]}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata: {name: api, namespace: a}
        spec: {selector: {}, endpoints: [{port: api}]}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: edited, namespace: a}
        spec: {groups: [{name: a, rules: [{alert: Down, expr: up == 0, annotations: {summary: old}}, {record: total, expr: sum(up)}]}]}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: other, namespace: a}
        spec: {groups: [{name: b, rules: [{record: share, expr: up / total}]}]}
        """;

    private static readonly (HealthCheck Check, HealthProblem Problem)[] Problems =
    [
        (HealthCheck.Scrapes, Create("scrape") with { Resource = "ServiceMonitor a/web" }),
        (HealthCheck.Targets, Create("targets") with { Resource = "ServiceMonitor a/web" }),
        (HealthCheck.Scrapes, Create("additional")),
        (HealthCheck.Alerts, Create("discovery") with { DependsOnlyOnServer = true }),
        (HealthCheck.Rules, Create("rule") with { Resource = "PrometheusRule a/other" }),
        (HealthCheck.Alerts, Create("send")),
        (HealthCheck.RemoteWrite, Create("write")),
    ];

    [Theory]
    [InlineData("summary: old", "summary: new", "")]
    [InlineData("summary: old", "summary: old, runbook_url: new", "")]
    [InlineData("sum(up)", "count(up)", "rule send write")]
    [InlineData("port: api", "port: new", "rule send write")]
    [InlineData("port: web", "port: new", "scrape targets rule send write")]
    [InlineData("10d", "20d", "scrape targets additional discovery rule send write")]
    public void Wave_stops_only_for_the_problems_that_the_edit_can_cause(string before, string after, string expected)
    {
        var edited = ReadFields(Manifests.Replace(before, after, StringComparison.Ordinal));

        var stopping = Problems.Where(entry => Stops(ReadFields(Manifests), edited, entry.Check, entry.Problem));

        Assert.Equal(expected, string.Join(' ', stopping.Select(entry => entry.Problem.Key)));
    }

    [Theory]
    [InlineData("AlertmanagerConfig a/edited", true)]
    [InlineData("AlertmanagerConfig a/other", false)]
    [InlineData(null, true)]
    public void Receiver_of_another_AlertmanagerConfig_does_not_stop_the_wave(string? config, bool stops)
    {
        const string Field = "AlertmanagerConfig a/edited spec.route.receiver";
        var problem = Create("slack") with { ReceiverConfig = config };

        Assert.Equal(stops, Stops([new(Field, "old")], [new(Field, "new")], HealthCheck.Notifications, problem));
    }

    private static HealthProblem Create(string key) => new(key, "Failing", "it fails") { State = ProblemState.Confirmed };

    private static ClusterManifest Read(string text) =>
        new ManifestReader(MonitoringKind.All).Read([new("a.yaml", "", Encoding.UTF8.GetBytes(text))]).Manifests[0];

    private static List<KeyValuePair<string, string>> ReadFields(string text) => [.. Read(text).DesiredFields];

    private static bool Stops(
        List<KeyValuePair<string, string>> before,
        List<KeyValuePair<string, string>> after,
        HealthCheck check,
        HealthProblem problem
    )
    {
        var fleet = new TestFleet(1, 1, 0) { IsWording = Read(Manifests).IsWording };
        before.ForEach(entry => fleet.Set(entry.Key, entry.Value));
        fleet.Commit().Pass();
        fleet.CompleteWave();
        fleet.CompleteWave();
        var passing = new HealthResult(check, []) { Working = [problem.Key] };
        fleet.SetHealth(0, passing);

        after.ForEach(entry => fleet.Set(entry.Key, entry.Value));
        Assert.Equal(Keys(0), fleet.Commit().Pass().StartingClusters);
        fleet.Heal(0);
        fleet.SetHealth(0, passing with { Problems = [problem] });
        return !fleet.CompleteWave().StartingClusters.Contains(Key(1));
    }
}
