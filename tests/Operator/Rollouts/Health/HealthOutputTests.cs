using System.Diagnostics.Metrics;
using GitOpsOperator.Operator.Outputs.Metrics;
using GitOpsOperator.Operator.Tests.Outputs.Http;
using GitOpsOperator.OperatorKit.Page;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Operator.Tests.Rollouts.Health;

/// <summary>Tests how health checks appear in the operator's metrics and in the web UI.</summary>
[Collection(OneOperator.Name)]
public sealed class HealthOutputTests
{
    private readonly PageSample _sample = new(healthy: 0);

    public HealthOutputTests() =>
        _sample.Add(
            "platform",
            new()
            {
                Cluster = new("prometheus", "a", "main"),
                Desired = "1 replica",
                Phase = ClusterPhase.Converged,
                Summary = "1/1 ready",
                Skipped =
                [
                    SkippedResource.Create("a.yaml:1", "PrometheusRule a/new", "invalid"),
                    SkippedResource.Create("b.yaml:1", "PrometheusRule a/edited", "invalid", keepsLastKnownGood: true),
                ],
                Conditions =
                [
                    new(HealthCheck.Alerts.Type, null, "Pending", "no result yet"),
                    new(HealthCheck.Notifications.Type, true, "Healthy", "no recent failure"),
                    new(HealthCheck.Rules.Type, false, "RulesFailing", "rule <b> fails"),
                    new(HealthCheck.Targets.Type, false, "MonitorsWithoutTargets", "a monitor has no targets"),
                ],
                Health =
                [
                    CreateResult(HealthCheck.Alerts, ProblemState.Suspected) with
                    {
                        HasVerdict = false,
                    },
                    CreateResult(HealthCheck.Notifications, ProblemState.Dormant, ProblemState.Unresolved),
                    CreateResult(HealthCheck.Rules, ProblemState.Confirmed, ProblemState.Suspected, ProblemState.Confirmed),
                    CreateResult(HealthCheck.Targets, ProblemState.Confirmed),
                ],
            }
        );

    [Fact]
    public void Info_gauge_has_the_status_and_reason_of_each_check() =>
        Assert.Equal(
            [
                "AlertsDelivered Unknown Pending 1",
                "NotificationsDelivered True Healthy 1",
                "RulesEvaluated False RulesFailing 1",
                "TargetsDiscovered False MonitorsWithoutTargets 1",
            ],
            ReadGauge<int>("gitops_operator.cluster.health.info")
        );

    [Fact]
    public void Rejected_resources_gauge_includes_those_that_keep_their_last_known_good_version() =>
        Assert.Equal(["PrometheusRule 2"], ReadGauge<int>("gitops_operator.cluster.rejected.resources"));

    [Fact]
    public void Problems_gauge_counts_confirmed_problems_and_omits_unknown_checks() =>
        Assert.Equal(
            ["NotificationsDelivered 0", "RulesEvaluated 2", "TargetsDiscovered 1"],
            ReadGauge<int>("gitops_operator.cluster.health.problems")
        );

    [Fact]
    public async Task Cluster_page_has_an_escaped_notice_for_each_failed_check()
    {
        await using var page = await ServedPage.StartAsync(_sample);

        var html = await page.GetAsync("/clusters/prometheus/a/main");

        Assert.Matches($"""<section class="notice bad">\s*<h2>{HealthCheck.Rules.Failure} .*</h2>\s*<p>rule &lt;b&gt; fails</p>""", html);
        Assert.Matches($"""<section class="notice plain">\s*<h2>{HealthCheck.Targets.Failure} """, html);
        Assert.DoesNotContain(HealthCheck.Alerts.Failure, html, StringComparison.Ordinal);
        Assert.DoesNotContain(HealthCheck.Notifications.Failure, html, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, 1, 4)]
    [InlineData(0, 1, 0)]
    [InlineData(15, 1, 4)]
    [InlineData(15, 14, 1)]
    [InlineData(15, 16, 4)]
    public void Volume_forecast_ends_when_the_retention_stops_the_growth(int? growthDays, int ageDays, int forecastDays)
    {
        var report = ClusterReport.CreateUnobserved(new("prometheus", "a", "other"), "commit") with
        {
            Volumes = [("data", _sample.Time.GetUtcNow().UtcDateTime.AddDays(-ageDays))],
            VolumeGrowthPeriod = growthDays * TimeSpan.FromDays(1),
        };
        _sample.Add("platform", report);

        Assert.Equal([$"data {forecastDays * 86400}"], ReadGauge<double>("gitops_operator.cluster.volume.forecast"));
    }

    private static HealthResult CreateResult(HealthCheck check, params ProblemState[] states) =>
        new(check, [.. states.Select((state, index) => new HealthProblem($"{index}", "Failing", "it fails") { State = state })]);

    /// <summary>Returns the gauge's own label values and its value for each series. Only the cache gauges need a cache.</summary>
    private List<string> ReadGauge<T>(string name)
        where T : struct
    {
        List<string> series = [];
        using var metrics = new OperatorMetrics(_sample.State, "default", (0, 1), [], cache: null!, _sample.Time);
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == name)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<T>(
            (_, value, tags, _) =>
            {
                var labels = tags.ToArray()
                    .Where(tag => tag.Key is "check" or "status" or "reason" or "kind" or "persistentvolumeclaim")
                    .Select(tag => tag.Value);
                series.Add($"{string.Join(' ', labels)} {value}");
            }
        );
        listener.Start();
        listener.RecordObservableInstruments();
        return series;
    }
}
