using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Live.Access;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Health;

namespace GitOpsOperator.Domains.Alertmanager.Health;

/// <summary>Reads the notification counters of an Alertmanager process. Its error messages contain URLs, so they are never read.</summary>
public sealed class AlertmanagerProbe(AlertmanagerEndpoints endpoints) : IHealthProbe
{
    private const string Requests = "alertmanager_notification_requests_total";
    private const string FailedRequests = "alertmanager_notification_requests_failed_total";
    private const string FailedNotifications = "alertmanager_notifications_failed_total";
    private const string LoadedAt = "alertmanager_config_last_reload_success_timestamp_seconds";

    public ImmutableArray<HealthCheck> Checks => [HealthCheck.Notifications];

    public TimeSpan SettleTime => TimeSpan.Zero;

    /// <summary>The first peer sends all notifications. The other peers send only the notifications that remain undelivered.</summary>
    public bool SendsAsCluster => true;

    public string IdentifyConfiguration(ServerLive server) =>
        ((AlertmanagerProcess)server).LoadedHash.ToString(CultureInfo.InvariantCulture);

    public async Task<HealthSample?> SampleAsync(ServerAddress address, ServerLive server, CancellationToken cancellationToken)
    {
        var metrics = await endpoints.GetMetricsAsync(
            address,
            [Requests, FailedRequests, FailedNotifications, LoadedAt],
            cancellationToken
        );
        if (metrics is null)
        {
            return null;
        }

        // The receiver_name label exists only with the feature flag receiver-name-in-metrics. Newer releases also split the failures by
        // a reason label.
        var requests = SumByReceiver(Requests);
        var failures = SumByReceiver(FailedRequests);
        var undelivered = SumByReceiver(FailedNotifications);
        var deliveries =
            from key in requests.Keys.Union(failures.Keys).Union(undelivered.Keys)
            let problem = CreateProblem(key.Integration, key.Receiver)
            select new DeliveryCounters(
                problem.Key,
                problem,
                requests.GetValueOrDefault(key),
                failures.GetValueOrDefault(key),
                undelivered.GetValueOrDefault(key)
            )
            {
                IsShared = key.Receiver.Length == 0,
            };
        return new([new(HealthCheck.Notifications) { Deliveries = [.. deliveries] }], metrics[LoadedAt]);

        Dictionary<(string Integration, string Receiver), double> SumByReceiver(string name) =>
            metrics
                .ListSeries(name)
                .GroupBy(series => (series["integration"], series["receiver_name"]))
                .ToDictionary(group => group.Key, group => group.Sum(series => series.Value));
    }

    private static HealthProblem CreateProblem(string integration, string receiver)
    {
        const string Reason = "NotificationsFailing";
        var integrationText = $"integration {HealthText.Quote(integration)}";
        var config = receiver.Split('/', 3) is [var namespaceName, var name, _] ? $"AlertmanagerConfig {namespaceName}/{name}" : null;
        return receiver.Length == 0
            ? new(integration, Reason, $"notifications through {integrationText} fail")
            : new($"{integration}/{receiver}", Reason, $"notifications to receiver {HealthText.Quote(receiver)} fail ({integrationText})")
            {
                ParentKey = integration,
                ReceiverConfig = config,
            };
    }
}
