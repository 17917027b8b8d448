using GitOpsOperator.Domains.Alertmanager.Live.Access;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Domains.Alertmanager.Health;

/// <summary>Reads the counters of an Alertmanager process. Its error messages contain URLs, so they are never read.</summary>
public sealed class AlertmanagerProbe(AlertmanagerEndpoints endpoints) : IHealthProbe
{
    private const string RequestsMetric = "alertmanager_notification_requests_total";
    private const string FailedRequestsMetric = "alertmanager_notification_requests_failed_total";
    private const string FailedNotificationsMetric = "alertmanager_notifications_failed_total";
    private const string SavesMetric = "alertmanager_silences_maintenance_total";
    private const string FailedSavesMetric = "alertmanager_silences_maintenance_errors_total";
    private const string LoadedAtMetric = "alertmanager_config_last_reload_success_timestamp_seconds";

    public ImmutableArray<HealthCheck> Checks => [HealthCheck.Notifications, HealthCheck.Silences];

    public TimeSpan SettleTime => TimeSpan.Zero;

    /// <summary>The first peer sends all notifications. The other peers send only the notifications that remain undelivered.</summary>
    public bool SendsAsCluster => true;

    public string IdentifyConfiguration(ServerLive server) =>
        ((AlertmanagerProcess)server).LoadedHash.ToString(CultureInfo.InvariantCulture);

    public async Task<HealthSample?> SampleAsync(ServerAddress address, ReplicaLive replica, CancellationToken cancellationToken)
    {
        var metrics = await endpoints.GetMetricsAsync(
            address,
            [RequestsMetric, FailedRequestsMetric, FailedNotificationsMetric, SavesMetric, FailedSavesMetric, LoadedAtMetric],
            cancellationToken
        );
        if (metrics is null)
        {
            return null;
        }

        // The receiver_name label exists only with the feature flag receiver-name-in-metrics. Newer releases also split the failures by
        // a reason label.
        var requestCounts = SumByDestination(metrics, RequestsMetric);
        var failureCounts = SumByDestination(metrics, FailedRequestsMetric);
        var undeliveredCounts = SumByDestination(metrics, FailedNotificationsMetric);
        var deliveries = new List<DeliveryCounters>();
        foreach (var destination in requestCounts.Keys.Union(failureCounts.Keys).Union(undeliveredCounts.Keys))
        {
            var problem = CreateProblem(destination.Integration, destination.Receiver);
            deliveries.Add(
                new DeliveryCounters(
                    problem.Key,
                    problem,
                    requestCounts.GetValueOrDefault(destination),
                    failureCounts.GetValueOrDefault(destination),
                    undeliveredCounts.GetValueOrDefault(destination)
                )
                {
                    IsShared = destination.Receiver.Length == 0,
                }
            );
        }

        return new(
            [new(HealthCheck.Notifications) { Deliveries = [.. deliveries] }, SampleSilences(replica, metrics)],
            metrics[LoadedAtMetric]
        );
    }

    /// <summary>Each pod has its own volume, so the success of a peer must not hide a failure.</summary>
    private static CheckSample SampleSilences(ReplicaLive replica, ScrapedValues metrics)
    {
        var problem = new HealthProblem("silences", "SilencesNotSaved", "a replica cannot save its silences, so a restart can lose them")
        {
            DependsOnlyOnServer = true,
        };
        var failures = metrics[FailedSavesMetric] ?? 0;
        return new(HealthCheck.Silences)
        {
            Deliveries = [new(replica.PodUid, problem, metrics[SavesMetric] ?? 0, failures, Lost: failures)],
        };
    }

    private static Dictionary<Destination, double> SumByDestination(ScrapedValues metrics, string metricName) =>
        metrics
            .ListSeries(metricName)
            .GroupBy(series => new Destination(series["integration"], series["receiver_name"]))
            .ToDictionary(group => group.Key, group => group.Sum(series => series.Value));

    private static HealthProblem CreateProblem(string integration, string receiver)
    {
        const string Reason = "NotificationsFailing";
        var integrationText = $"integration {HealthText.Quote(integration)}";
        if (receiver.Length == 0)
        {
            return new(integration, Reason, $"notifications through {integrationText} fail");
        }

        var configName = receiver.Split('/', 3) is [var namespaceName, var name, _] ? $"AlertmanagerConfig {namespaceName}/{name}" : null;
        var message = $"notifications to receiver {HealthText.Quote(receiver)} fail ({integrationText})";
        return new($"{integration}/{receiver}", Reason, message) { ParentKey = integration, ReceiverConfig = configName };
    }

    private readonly record struct Destination(string Integration, string Receiver);
}
