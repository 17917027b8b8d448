using System.Diagnostics.Metrics;

namespace GitOpsOperator.Reconcile.Engine.Loop;

/// <summary>
/// Counts reconcile passes and measures step durations for all clusters. The metric names and tags are a public interface.
/// </summary>
public static class ReconcileMetrics
{
    public const string MeterName = "GitOpsOperator.Reconcile";

    private static readonly Meter Meter = new(MeterName);

    private static readonly Counter<long> Passes = Meter.CreateCounter<long>(
        "gitops_operator.passes",
        "{pass}",
        "Number of cluster reconciles, by result: step, progress, blocked, refused, converged or failed"
    );

    private static readonly Histogram<double> Steps = Meter.CreateHistogram<double>(
        "gitops_operator.step.duration",
        "s",
        "Duration of reconcile steps, by step type and outcome"
    );

    internal static void RecordPass(string domain, string result) => Passes.Add(1, new("domain", domain), new("result", result));

    internal static void RecordStep(string domain, string step, string outcome, TimeSpan duration) =>
        Steps.Record(duration.TotalSeconds, new("domain", domain), new("step", step), new("outcome", outcome));
}
