using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Health;

namespace GitOpsOperator.Domains.Prometheus.Health;

public sealed class PrometheusProbe(PrometheusEndpoints endpoints, bool isAgent) : IHealthProbe
{
    private const string Targets = "prometheus_target_scrape_pool_targets";
    private const string SendErrors = "prometheus_notifications_errors_total";
    private const string Requests = "prometheus_notifications_latency_seconds_count";

    /// <summary>The number of alerts that were sent. Before Prometheus 3.10, it includes the failed ones.</summary>
    private const string SentAlerts = "prometheus_notifications_sent_total";
    private const string LoadedAt = "prometheus_config_last_reload_success_timestamp_seconds";

    /// <summary>The targets API returns every discovered label, which takes several KiB for each target.</summary>
    private const int MaxListedTargets = 5000;

    /// <summary>Both ways of losing all alerts share one key, so that replacing one with the other is not a new problem.</summary>
    private const string AllAlerts = "all";
    private const string SomeAlerts = "some";

    private static readonly HealthProblem NoAlertmanager = new(
        AllAlerts,
        "NoAlertmanager",
        "Prometheus has no active Alertmanager and drops all alerts"
    )
    {
        DependsOnlyOnServer = true,
    };

    private static readonly HealthProblem AllSendsFail = new(AllAlerts, "SendsFailing", "Prometheus cannot send alerts to any Alertmanager")
    {
        ProofKey = SomeAlerts,
    };

    private static readonly HealthProblem SomeSendsFail = new(
        SomeAlerts,
        "SomeSendsFailing",
        "Prometheus cannot send alerts to some Alertmanagers"
    )
    {
        ParentKey = AllAlerts,
    };

    public ImmutableArray<HealthCheck> Checks =>
        [
            .. isAgent ? [] : new[] { HealthCheck.Alerts, HealthCheck.Rules },
            HealthCheck.Targets,
            HealthCheck.Scrapes,
            HealthCheck.RemoteWrite,
        ];

    /// <summary>Service discovery and the scrape manager each forward targets every five seconds, after the discovery requests.</summary>
    public TimeSpan SettleTime => TimeSpan.FromSeconds(15);

    public bool SendsAsCluster => false;

    public string IdentifyConfiguration(ServerLive server)
    {
        var process = (PrometheusProcess)server;
        return string.Join(' ', process.RuleMarks.Concat(process.JobMarks).Prepend(process.ConfigurationMark));
    }

    public async Task<HealthSample?> SampleAsync(ServerAddress address, ServerLive server, CancellationToken cancellationToken)
    {
        var process = (PrometheusProcess)server;
        var work = process.Work;

        // The errors count requests before Prometheus 3.1, and alerts since then. The attempts must have the same unit.
        var attemptMetric = process.Release is { Major: 2 } or { Major: 3, Minor: 0 } ? Requests : SentAlerts;
        string[] metricNames = [Targets, attemptMetric, SendErrors, LoadedAt, .. RemoteWriteSampler.Metrics];
        if (await endpoints.GetMetricsAsync(address, metricNames, cancellationToken) is not { } metrics)
        {
            return null;
        }

        var targetCounts = metrics.ListSeries(Targets).ToList();
        var scrapes = targetCounts.Sum(series => series.Value) switch
        {
            0 => [],
            <= MaxListedTargets => await endpoints.ListScrapesAsync(address, cancellationToken),
            _ => null,
        };
        CheckSample?[] samples =
        [
            isAgent ? null : SampleRules(work),
            SampleTargets(work, targetCounts),
            ScrapeSampler.Sample(work.Jobs, scrapes, metrics[LoadedAt]),
            RemoteWriteSampler.Sample(metrics),
        ];
        ImmutableArray<CheckSample> checks = [.. samples.OfType<CheckSample>()];
        if (!work.HasAlertmanagers)
        {
            return new(checks, metrics[LoadedAt]);
        }

        return await endpoints.ListAlertmanagersAsync(address, cancellationToken) is { } activeUrls
            ? new(checks.Add(SampleAlerts(process, metrics, attemptMetric, activeUrls)), metrics[LoadedAt])
            : null;
    }

    /// <summary>Older releases keep the counters of former Alertmanagers, so only the active URLs count.</summary>
    private static CheckSample SampleAlerts(
        PrometheusProcess process,
        ScrapedValues metrics,
        string attemptMetric,
        ImmutableSortedSet<string> activeUrls
    )
    {
        var omitsErrors = process.Release is { Major: > 3 } or { Major: 3, Minor: >= 10 };
        var omittedAttempts = omitsErrors ? metrics.ListSeries(SendErrors) : [];
        var sends = metrics
            .ListSeries(attemptMetric)
            .Concat(omittedAttempts)
            .ToLookup(series => series["alertmanager"], series => series.Value);
        var errors = metrics.ListSeries(SendErrors).ToLookup(series => series["alertmanager"], series => series.Value);
        var hasSent = activeUrls.Any(url => sends[url].Sum() + errors[url].Sum() > 0);
        return new(HealthCheck.Alerts)
        {
            Problems = activeUrls.IsEmpty ? [NoAlertmanager] : [],
            Deliveries = [.. activeUrls.Select(url => new DeliveryCounters(url, SomeSendsFail, sends[url].Sum(), errors[url].Sum()))],
            TotalFailure = AllSendsFail,
            AwaitsEvidence = process.Work.HasActiveAlerts && !hasSent,
        };
    }

    private static CheckSample SampleRules(LoadedWork work)
    {
        var pendingRules = work.UnhealthyRules.Where(rule => rule.Error is null).Select(IdentifyRule).ToImmutableHashSet();
        return new(HealthCheck.Rules)
        {
            Problems =
            [
                .. from rule in work.UnhealthyRules
                where rule.Error is not null
                let text = $"rule {HealthText.Quote(rule.Name)} in group {HealthText.Quote(rule.Group)} fails ({rule.Error})"
                select new HealthProblem(IdentifyRule(rule), "RulesFailing", text) { Resource = rule.File },
            ],
            Undecided = pendingRules,
            AwaitsEvidence = !pendingRules.IsEmpty,
        };
    }

    /// <summary>The key omits the file, so that a rule keeps its identity if it moves or is taken over from prometheus-operator.</summary>
    private static string IdentifyRule(UnhealthyRule rule) => $"{rule.Group}\n{rule.Name}";

    /// <summary>Prometheus 2.42 has no series for a job that has discovered nothing, so the jobs come from the configuration.</summary>
    private static CheckSample SampleTargets(LoadedWork work, List<MetricSeries> targetCounts)
    {
        var jobsWithTargets = targetCounts.Where(series => series.Value > 0).Select(series => series["scrape_job"]);
        var healthyMonitors = work
            .Jobs.Intersect(jobsWithTargets)
            .Select(RenderingWithValues.FindMonitor)
            .OfType<string>()
            .ToImmutableHashSet();
        return new(HealthCheck.Targets)
        {
            Problems =
            [
                .. from monitor in work.Jobs.Select(RenderingWithValues.FindMonitor).OfType<string>().Except(healthyMonitors)
                select new HealthProblem(monitor, "MonitorsWithoutTargets", $"{HealthText.Quote(monitor)} has no targets")
                {
                    Resource = monitor,
                },
            ],
            Working = healthyMonitors,
        };
    }
}
