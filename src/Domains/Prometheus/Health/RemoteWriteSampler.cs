using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Health;

namespace GitOpsOperator.Domains.Prometheus.Health;

/// <summary>Judges each remote write queue by its errors and its delay. A hanging endpoint causes a delay, but few errors.</summary>
internal static class RemoteWriteSampler
{
    private const string Attempted = "prometheus_remote_storage_samples_total";
    private const string Failed = "prometheus_remote_storage_samples_failed_total";
    private const string Retried = "prometheus_remote_storage_samples_retried_total";
    private const string Pending = "prometheus_remote_storage_samples_pending";
    private const string NewestSent = "prometheus_remote_storage_queue_highest_sent_timestamp_seconds";
    private const string NewestStored = "prometheus_remote_storage_highest_timestamp_in_seconds";
    private const int MaxDelaySeconds = 120;

    public static readonly ImmutableArray<string> Metrics = [Attempted, Failed, Retried, Pending, NewestSent, NewestStored];

    /// <summary>Returns null if the process has no queue.</summary>
    public static CheckSample? Sample(ScrapedValues metrics)
    {
        var queues = metrics.ListSeries(Attempted).Select(series => new WriteQueue(series["remote_name"], series["url"], metrics)).ToList();
        if (queues.Count == 0)
        {
            return null;
        }

        var laggingQueues = queues.Where(queue => queue[Pending] > 0 && metrics[NewestStored] - queue[NewestSent] > MaxDelaySeconds);
        return new(HealthCheck.RemoteWrite)
        {
            Problems = [.. laggingQueues.Select(queue => queue.Problem)],

            // Requests in flight count as attempts but not yet as failures, so a queue fails if half of its attempts do.
            Deliveries =
            [
                .. queues.Select(queue => new DeliveryCounters(
                    $"{queue.Name} {queue.Url}",
                    queue.Problem,
                    queue[Attempted] / 2,
                    queue[Failed] + queue[Retried]
                )),
            ],
            Working = [.. from queue in queues where queue[NewestSent] > 0 select queue.Url],
            Unproven = [.. from queue in queues where queue[NewestSent] == 0 select queue.Url],
            AwaitsEvidence = metrics[NewestStored] > 0 && queues.Exists(queue => queue[NewestSent] + queue[Failed] + queue[Retried] == 0),
        };
    }

    private sealed record WriteQueue(string Name, string Url, ScrapedValues Values)
    {
        /// <summary>The default name is a hash of the queue's settings, so only the URL identifies a queue across changes.</summary>
        public HealthProblem Problem =>
            new(Url, "RemoteWriteFailing", $"remote write queue {HealthText.Quote(Name)} cannot deliver its samples");

        public double this[string metric] =>
            Values.ListSeries(metric).Where(series => series["remote_name"] == Name && series["url"] == Url).Sum(series => series.Value);
    }
}
