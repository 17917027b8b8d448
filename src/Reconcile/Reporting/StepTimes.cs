using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>
/// Measures step durations across all clusters of one workload type, so that plans can show estimates. A measurement ends when the next
/// step runs or the cluster converges. The duration therefore includes the wait after the step. Measurements are kept only in memory.
/// </summary>
public sealed class StepTimes(TimeProvider time)
{
    /// <summary>
    /// The number of measurements kept for each kind of step. Older measurements are dropped because hardware and data sizes change.
    /// </summary>
    private const int MaxSamples = 9;

    private readonly Lock _gate = new();
    private readonly Dictionary<ClusterKey, (string Kind, string Subject, long Since)> _inProgress = [];
    private readonly Dictionary<string, List<TimeSpan>> _durations = new(StringComparer.Ordinal);

    /// <summary>Starts a measurement for a step that was executed. Repeating the same step does not restart the measurement.</summary>
    public void StartMeasurement(ClusterKey cluster, string kind, string subject)
    {
        lock (_gate)
        {
            if (_inProgress.TryGetValue(cluster, out var before) && (before.Kind, before.Subject) == (kind, subject))
            {
                return;
            }

            RecordDuration(cluster);
            _inProgress[cluster] = (kind, subject, time.GetTimestamp());
        }
    }

    /// <summary>Ends the current measurement, because the cluster has converged.</summary>
    public void EndMeasurement(ClusterKey cluster)
    {
        lock (_gate)
        {
            RecordDuration(cluster);
        }
    }

    /// <summary>Discards the current measurement, because the cluster is blocked for a reason unrelated to the step.</summary>
    public void DiscardMeasurement(ClusterKey cluster)
    {
        lock (_gate)
        {
            _inProgress.Remove(cluster);
        }
    }

    /// <summary>Adds the median measured duration to each step of a plan. Steps without measurements get no estimate.</summary>
    public PlanForecast WithEstimates(PlanForecast plan)
    {
        lock (_gate)
        {
            return plan with { Steps = [.. plan.Steps.Select(step => step with { Duration = step.Minor ? null : GetMedian(step.Kind) })] };
        }
    }

    private TimeSpan? GetMedian(string kind) =>
        _durations.TryGetValue(kind, out var times) ? times.Order().ElementAt(times.Count / 2) : null;

    private void RecordDuration(ClusterKey cluster)
    {
        if (!_inProgress.Remove(cluster, out var measurement))
        {
            return;
        }

        if (!_durations.TryGetValue(measurement.Kind, out var times))
        {
            times = [];
            _durations[measurement.Kind] = times;
        }

        times.Add(time.GetElapsedTime(measurement.Since));
        if (times.Count > MaxSamples)
        {
            times.RemoveAt(0);
        }
    }
}
