using System.Diagnostics.Metrics;

namespace GitOpsOperator.Sync;

/// <summary>Records metrics for calls to Git servers. The metric names and tags are part of the operator's public interface.</summary>
public static class SyncMetrics
{
    public const string MeterName = "GitOpsOperator.Sync";

    private static readonly Meter Meter = new(MeterName);

    private static readonly Histogram<double> Calls = Meter.CreateHistogram<double>(
        "gitops_operator.git.call.duration",
        "s",
        "Duration of Git network calls, by operation and outcome (ok, rejected, or the error type)"
    );

    private static int _rebuilds;

    /// <summary>
    /// Counts rebuilds of Git mirrors. An observable counter reports 0 as soon as the operator starts, so that Prometheus sees the first
    /// rebuild as an increase.
    /// </summary>
    private static readonly ObservableCounter<int> Rebuilds = Meter.CreateObservableCounter(
        "gitops_operator.git.rebuilds",
        () => Volatile.Read(ref _rebuilds),
        null,
        "Number of times that a corrupt local Git mirror was rebuilt"
    );

    internal static void RecordRebuild() => Interlocked.Increment(ref _rebuilds);

    internal static void RecordCall(string operation, string outcome, TimeSpan duration) =>
        Calls.Record(duration.TotalSeconds, new("operation", operation), new("outcome", outcome));
}
