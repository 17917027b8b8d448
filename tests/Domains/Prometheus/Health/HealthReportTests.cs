using GitOpsOperator.Domains.Prometheus.Health;
using GitOpsOperator.Domains.Prometheus.Reporting;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.Reconcile.Status.Health;
using static GitOpsOperator.Domains.Prometheus.Tests.Health.HealthTestStates;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Health;

/// <summary>Tests how the results of several replicas become the conditions of a cluster.</summary>
public sealed class HealthReportTests
{
    private const string Alerting = "alerting: {alertmanagers: [{namespace: monitoring, name: alertmanager-operated, port: web}]}";

    [Fact]
    public async Task Prometheus_is_degraded_if_one_replica_delivers_no_alerts()
    {
        var desired = Desired(Alerting);
        var live = (await RunningAsync(desired))
            .WithHealth(0, 0, Passing(HealthCheck.Alerts))
            .WithHealth(0, 1, Failing(HealthCheck.Alerts));

        var report = Report(desired, live);

        Assert.Equal((ClusterPhase.Converged, "Degraded"), (report.Phase, report.PhaseText));
        Assert.Equal("2/2 ready, alerts are not delivered", report.Summary);
        Assert.Equal((false, "Failing"), Find(report, HealthCheck.Alerts.Type));
        Assert.Equal((true, "Failing"), Find(report, "Degraded"));
    }

    [Fact]
    public async Task Checks_that_do_not_apply_have_no_condition()
    {
        Assert.Equal([HealthCheck.Rules, HealthCheck.Targets, HealthCheck.Scrapes], await ListChecksAsync(Desired()));
        Assert.Equal([HealthCheck.Targets, HealthCheck.Scrapes, HealthCheck.RemoteWrite], await ListChecksAsync(Agents("replicas: 2")));
        Assert.Empty(await ListChecksAsync(Desired("replicas: 0")));

        static async Task<IEnumerable<HealthCheck>> ListChecksAsync(PrometheusDesired desired) =>
            Report(desired, await RunningAsync(desired)).Checks.Select(result => result.Check);
    }

    [Fact]
    public async Task Unresponsive_replica_makes_a_check_unknown_but_hides_no_failure()
    {
        var desired = Desired();
        var live = (await RunningAsync(desired)).With(0, 1, replica => replica.AsUnresponsive());

        Assert.Equal(
            (null, "NotObserved"),
            Find(Report(desired, live.WithHealth(0, 0, Passing(HealthCheck.Rules))), HealthCheck.Rules.Type)
        );
        Assert.Equal((false, "Failing"), Find(Report(desired, live.WithHealth(0, 0, Failing(HealthCheck.Rules))), HealthCheck.Rules.Type));
    }

    [Fact]
    public async Task Checks_are_unknown_with_listenLocal()
    {
        var desired = Desired($"listenLocal: true\n{Alerting}");

        var report = Report(desired, await RunningAsync(desired));

        Assert.Equal(Enumerable.Repeat("NotObserved", 4), report.Checks.Select(result => result.Condition.Reason));
        Assert.All(report.Checks, result => Assert.Null(result.Condition.Status));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(ProblemState.Suspected, true)]
    [InlineData(ProblemState.Confirmed, false)]
    public async Task Monitor_is_reported_only_if_no_shard_has_targets(ProblemState? second, bool status)
    {
        var desired = Desired("shards: 2\nreplicas: 1");
        var live = (await RunningAsync(desired))
            .WithHealth(0, 0, Failing(HealthCheck.Targets))
            .WithHealth(1, 0, second is { } state ? Failing(HealthCheck.Targets, state) : Passing(HealthCheck.Targets));

        var report = Report(desired, live);

        Assert.Equal(status, Find(report, HealthCheck.Targets.Type).Status);
        Assert.Equal(("Converged", false), (report.PhaseText, Find(report, "Degraded").Status));
    }

    [Fact]
    public async Task Restarted_replica_does_not_clear_the_problem_of_its_peer()
    {
        var live = (await RunningAsync(Desired()))
            .WithHealth(0, 0, Failing(HealthCheck.Scrapes))
            .WithHealth(0, 1, new(HealthCheck.Scrapes, []) { HasVerdict = false });

        Assert.False(Find(Report(Desired(), live), HealthCheck.Scrapes.Type).Status);
    }

    [Theory]
    [InlineData("gitops-operator-etcd", true)]
    [InlineData("gitops-operator", false)]
    public async Task Only_the_etcd_monitor_of_the_operator_may_have_no_targets(string monitor, bool passes)
    {
        const string Server = """
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main, namespace: monitoring}
            spec: {podMonitorSelector: {}, podMonitorNamespaceSelector: {}}
            """;
        var cancellationToken = TestContext.Current.CancellationToken;
        var monitors = await File.ReadAllTextAsync(Checkout.File("deploy", "monitoring", "pod-monitor.yaml"), cancellationToken);
        var desired = Of(("main.yaml", Server), ("monitors.yaml", monitors));
        var live = (await RunningAsync(desired)).With(0, 0, replica => replica with { Address = null }) with { Confirmed = null };
        var name = live.Rendered.Selection.Single(item => item.Name.EndsWith($"/{monitor}", StringComparison.Ordinal)).Name;
        live = live.WithHealth(0, 0, Failing(HealthCheck.Targets, key: name));
        using var endpoints = new PrometheusEndpoints(TimeProvider.System);

        live = await new PrometheusHealth(endpoints, isAgent: false, TimeProvider.System).ObserveAsync(desired, live, cancellationToken);

        var health = new ClusterHealth(desired, live, [HealthCheck.Targets]);
        Assert.Equal((passes, !passes), (Assert.Single(health.Conditions).Status, health.ExplainProblems().Any()));
        Assert.Single(health.Results[0].Blocking);
    }

    [Fact]
    public void Names_from_servers_are_shortened_to_one_printable_line()
    {
        Assert.Equal("\"a··[31m'b\"", HealthText.Quote("a\n\u001b[31m\"b"));
        Assert.Equal($"\"{new string('x', 100)}…\"", HealthText.Quote(new string('x', 5000)));
    }

    private static ClusterReport Report(PrometheusDesired desired, PrometheusLive live) =>
        PrometheusReport.Create(desired, live, PrometheusPlanner.DecideNext(desired, live), note: null);

    private static (bool? Status, string Reason) Find(ClusterReport report, string type) =>
        report.Conditions.Where(condition => condition.Type == type).Select(condition => (condition.Status, condition.Reason)).Single();
}
