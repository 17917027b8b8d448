using System.Runtime.CompilerServices;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Domains.Prometheus.Health;

public sealed class PrometheusProbe(PrometheusEndpoints endpoints, bool isAgent) : IHealthProbe
{
    private const string TargetCountMetric = "prometheus_target_scrape_pool_targets";
    internal const string DiscoveredTargetsMetric = "prometheus_sd_discovered_targets";
    private const string SendErrorsMetric = "prometheus_notifications_errors_total";
    private const string SendRequestsMetric = "prometheus_notifications_latency_seconds_count";

    /// <summary>The number of alerts that were sent. Before Prometheus 3.10, it includes the failed ones.</summary>
    private const string SentAlertsMetric = "prometheus_notifications_sent_total";
    private const string ReloadTimeMetric = "prometheus_config_last_reload_success_timestamp_seconds";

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

    /// <summary>The metrics that an observation has read. Each observation has its own <see cref="LoadedWork"/>.</summary>
    private readonly ConditionalWeakTable<LoadedWork, ScrapedValues> _metricsByObservation = [];

    public ImmutableArray<HealthCheck> Checks =>
        [
            .. isAgent ? [] : new[] { HealthCheck.Alerts, HealthCheck.Rules, HealthCheck.Uploads },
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

    public async Task<HealthSample?> SampleAsync(ServerAddress address, ReplicaLive replica, CancellationToken cancellationToken)
    {
        var process = (PrometheusProcess)replica.Server!;
        var loadedWork = process.Work;

        // The errors count requests before Prometheus 3.1, and alerts since then. The attempts must have the same unit.
        var countsErrorsPerRequest = process.Release is { Major: 2 } or { Major: 3, Minor: 0 };
        var attemptMetric = countsErrorsPerRequest ? SendRequestsMetric : SentAlertsMetric;
        string[] metricNames =
        [
            TargetCountMetric,
            DiscoveredTargetsMetric,
            attemptMetric,
            SendErrorsMetric,
            ReloadTimeMetric,
            .. RemoteWriteSampler.Metrics,
        ];
        if (await endpoints.GetMetricsAsync(address, metricNames, cancellationToken) is not { } metrics)
        {
            return null;
        }

        _metricsByObservation.AddOrUpdate(loadedWork, metrics);
        var targetCounts = metrics.ListSeries(TargetCountMetric).ToList();
        var totalTargetCount = targetCounts.Sum(series => series.Value);
        var scrapes = await ListScrapesUnlessTooManyAsync(address, totalTargetCount, cancellationToken);
        var ruleSample = isAgent ? null : SampleRules(loadedWork);
        CheckSample?[] samples =
        [
            ruleSample,
            SampleTargets(loadedWork, targetCounts),
            ScrapeSampler.Sample(loadedWork.Jobs, scrapes, metrics[ReloadTimeMetric]),
            RemoteWriteSampler.Sample(metrics),
            await UploadSampler.SampleAsync(endpoints, address, replica.Arguments, cancellationToken),
        ];
        ImmutableArray<CheckSample> checks = [.. samples.OfType<CheckSample>()];
        if (!loadedWork.HasAlertmanagers)
        {
            return new(checks, metrics[ReloadTimeMetric]);
        }

        var alertmanagerUrls = await endpoints.ListAlertmanagersAsync(address, cancellationToken);
        if (alertmanagerUrls is null)
        {
            return null;
        }

        var alertSample = SampleAlerts(process, metrics, attemptMetric, alertmanagerUrls);
        return new(checks.Add(alertSample), metrics[ReloadTimeMetric]);
    }

    /// <summary>Returns metrics that include the discovered targets. Makes no request if the observation has taken a sample.</summary>
    internal async Task<ScrapedValues?> GetDiscoveryMetricsAsync(ReplicaLive replica, CancellationToken cancellationToken) =>
        _metricsByObservation.TryGetValue(replica.GetProcess()!.Work, out var metrics)
            ? metrics
            : await endpoints.GetMetricsAsync(replica.Address!, [DiscoveredTargetsMetric], cancellationToken);

    private async Task<List<TargetScrape>?> ListScrapesUnlessTooManyAsync(
        ServerAddress address,
        double targetCount,
        CancellationToken cancellationToken
    )
    {
        if (targetCount == 0)
        {
            return [];
        }

        return targetCount <= MaxListedTargets ? await endpoints.ListScrapesAsync(address, cancellationToken) : null;
    }

    /// <summary>Older releases keep the counters of former Alertmanagers, so only the active URLs count.</summary>
    private static CheckSample SampleAlerts(
        PrometheusProcess process,
        ScrapedValues metrics,
        string attemptMetric,
        ImmutableSortedSet<string> activeUrls
    )
    {
        var attemptsExcludeErrors = process.Release is { Major: > 3 } or { Major: 3, Minor: >= 10 };
        var omittedAttempts = attemptsExcludeErrors ? metrics.ListSeries(SendErrorsMetric) : [];
        var attemptsByUrl = metrics
            .ListSeries(attemptMetric)
            .Concat(omittedAttempts)
            .ToLookup(series => series["alertmanager"], series => series.Value);
        var errorsByUrl = metrics.ListSeries(SendErrorsMetric).ToLookup(series => series["alertmanager"], series => series.Value);
        var hasSent = activeUrls.Any(url => attemptsByUrl[url].Sum() + errorsByUrl[url].Sum() > 0);
        return new(HealthCheck.Alerts)
        {
            Problems = activeUrls.IsEmpty ? [NoAlertmanager] : [],
            Deliveries =
            [
                .. activeUrls.Select(url => new DeliveryCounters(url, SomeSendsFail, attemptsByUrl[url].Sum(), errorsByUrl[url].Sum())),
            ],
            TotalFailure = AllSendsFail,
            AwaitsEvidence = process.Work.HasActiveAlerts && !hasSent,
        };
    }

    private static CheckSample SampleRules(LoadedWork loadedWork)
    {
        var pendingRules = loadedWork.UnhealthyRules.Where(rule => rule.Error is null).Select(IdentifyRule).ToImmutableHashSet();
        var failingRules = loadedWork.UnhealthyRules.Where(rule => rule.Error is not null);
        return new(HealthCheck.Rules)
        {
            Problems = [.. failingRules.Select(CreateFailingRuleProblem)],
            Undecided = pendingRules,
            AwaitsEvidence = !pendingRules.IsEmpty,
        };
    }

    private static HealthProblem CreateFailingRuleProblem(UnhealthyRule rule)
    {
        var message = $"rule {HealthText.Quote(rule.Name)} in group {HealthText.Quote(rule.Group)} fails ({rule.Error})";
        return new(IdentifyRule(rule), "RulesFailing", message) { Resource = rule.File };
    }

    /// <summary>The key omits the file, so that a rule keeps its identity if it moves or is taken over from prometheus-operator.</summary>
    private static string IdentifyRule(UnhealthyRule rule) => $"{rule.Group}\n{rule.Name}";

    /// <summary>Prometheus 2.42 has no series for a job that has discovered nothing, so the jobs come from the configuration.</summary>
    private static CheckSample SampleTargets(LoadedWork loadedWork, List<MetricSeries> targetCounts)
    {
        var jobsWithTargets = targetCounts.Where(series => series.Value > 0).Select(series => series["scrape_job"]);
        var healthyMonitors = loadedWork
            .Jobs.Intersect(jobsWithTargets)
            .Select(RenderingWithValues.FindMonitorName)
            .OfType<string>()
            .ToImmutableHashSet();
        var monitorsWithoutTargets = loadedWork.Jobs.Select(RenderingWithValues.FindMonitorName).OfType<string>().Except(healthyMonitors);
        return new(HealthCheck.Targets)
        {
            Problems = [.. monitorsWithoutTargets.Select(CreateNoTargetsProblem)],
            Working = healthyMonitors,
        };
    }

    private static HealthProblem CreateNoTargetsProblem(string monitor) =>
        new(monitor, "MonitorsWithoutTargets", $"{HealthText.Quote(monitor)} has no targets") { Resource = monitor };
}
