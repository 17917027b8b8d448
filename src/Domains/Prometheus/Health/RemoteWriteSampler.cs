using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Domains.Prometheus.Health;

/// <summary>Judges each remote write queue by its errors and its delay. A hanging endpoint causes a delay, but few errors.</summary>
internal static class RemoteWriteSampler
{
    private const string AttemptedSamples = "prometheus_remote_storage_samples_total";
    private const string FailedSamples = "prometheus_remote_storage_samples_failed_total";
    private const string RetriedSamples = "prometheus_remote_storage_samples_retried_total";
    private const string PendingSamples = "prometheus_remote_storage_samples_pending";
    private const string NewestSentTime = "prometheus_remote_storage_queue_highest_sent_timestamp_seconds";
    private const string NewestStoredTime = "prometheus_remote_storage_highest_timestamp_in_seconds";
    private const int MaxDelaySeconds = 120;

    /// <summary>Shorter than the check's grace period, so a stuck queue exceeds this delay before its failure is confirmed.</summary>
    private const int BacklogSeconds = 30;

    public static readonly ImmutableArray<string> Metrics =
    [
        AttemptedSamples,
        FailedSamples,
        RetriedSamples,
        PendingSamples,
        NewestSentTime,
        NewestStoredTime,
    ];

    /// <summary>Returns null if the process has no queue.</summary>
    public static CheckSample? Sample(ScrapedValues metrics)
    {
        var queues = metrics
            .ListSeries(AttemptedSamples)
            .Select(series => new WriteQueue(series["remote_name"], series["url"], metrics))
            .ToList();
        if (queues.Count == 0)
        {
            return null;
        }

        var laggingQueues = queues.Where(queue => queue.IsBehind(MaxDelaySeconds));
        var hasStoredSamples = metrics[NewestStoredTime] > 0;
        return new(HealthCheck.RemoteWrite)
        {
            Problems = [.. laggingQueues.Select(queue => queue.Problem)],
            Deliveries = [.. queues.Select(CreateDeliveryCounters)],
            Working = [.. queues.Where(queue => queue[NewestSentTime] > 0).Select(queue => queue.Url)],
            Unproven = [.. queues.Where(queue => queue[NewestSentTime] == 0).Select(queue => queue.Url)],
            AwaitsEvidence = hasStoredSamples && queues.Exists(HasNeitherSentNorFailed),
        };
    }

    private static bool HasNeitherSentNorFailed(WriteQueue queue) =>
        queue[NewestSentTime] + queue[FailedSamples] + queue[RetriedSamples] == 0;

    private static DeliveryCounters CreateDeliveryCounters(WriteQueue queue)
    {
        // Requests in flight count as attempts but not yet as failures, so a queue fails if half of its attempts do.
        var halfOfAttempts = queue[AttemptedSamples] / 2;
        var failureCount = queue[FailedSamples] + queue[RetriedSamples];

        // Prometheus drops a batch that the endpoint rejects, and advances the queue as if it had sent the batch.
        var problem = queue.Problem with { IsDataDropped = queue[FailedSamples] > 0 && !queue.IsBehind(BacklogSeconds) };
        return new($"{queue.Name} {queue.Url}", problem, halfOfAttempts, failureCount);
    }

    private sealed record WriteQueue(string Name, string Url, ScrapedValues Values)
    {
        /// <summary>The default name is a hash of the queue's settings, so only the URL identifies a queue across changes.</summary>
        public HealthProblem Problem =>
            new(Url, "RemoteWriteFailing", $"remote write queue {HealthText.Quote(Name)} cannot deliver its samples");

        public bool IsBehind(int seconds) => this[PendingSamples] > 0 && Values[NewestStoredTime] - this[NewestSentTime] > seconds;

        public double this[string metric] =>
            Values.ListSeries(metric).Where(series => series["remote_name"] == Name && series["url"] == Url).Sum(series => series.Value);
    }
}
