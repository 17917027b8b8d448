namespace GitOpsOperator.Reconcile.Status.History;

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
    private readonly Dictionary<ClusterKey, Measurement> _measurementsByCluster = [];
    private readonly Dictionary<string, List<TimeSpan>> _durationsByStepKind = new(StringComparer.Ordinal);

    /// <summary>Starts a measurement for a step that was executed. Repeating the same step does not restart the measurement.</summary>
    public void StartMeasurement(ClusterKey cluster, string kind, string subject)
    {
        lock (_gate)
        {
            var isRepeatedStep =
                _measurementsByCluster.TryGetValue(cluster, out var measurement)
                && measurement.Kind == kind
                && measurement.Subject == subject;
            if (isRepeatedStep)
            {
                return;
            }

            FinishMeasurement(cluster);
            _measurementsByCluster[cluster] = new(kind, subject, time.GetTimestamp());
        }
    }

    /// <summary>Ends the current measurement, because the cluster has converged.</summary>
    public void EndMeasurement(ClusterKey cluster)
    {
        lock (_gate)
        {
            FinishMeasurement(cluster);
        }
    }

    /// <summary>Discards the current measurement, because the cluster is blocked for a reason unrelated to the step.</summary>
    public void DiscardMeasurement(ClusterKey cluster)
    {
        lock (_gate)
        {
            _measurementsByCluster.Remove(cluster);
        }
    }

    /// <summary>Adds the median measured duration to each step of a plan. Steps without measurements get no estimate.</summary>
    public PlanForecast WithEstimates(PlanForecast plan)
    {
        lock (_gate)
        {
            return plan with { Steps = [.. plan.Steps.Select(WithEstimate)] };
        }
    }

    private PlannedStep WithEstimate(PlannedStep step)
    {
        var duration = step.Minor ? null : GetMedianDuration(step.Kind);
        return step with { Duration = duration };
    }

    private TimeSpan? GetMedianDuration(string kind) =>
        _durationsByStepKind.TryGetValue(kind, out var durations) ? durations.Order().ElementAt(durations.Count / 2) : null;

    private void FinishMeasurement(ClusterKey cluster)
    {
        if (!_measurementsByCluster.Remove(cluster, out var measurement))
        {
            return;
        }

        if (!_durationsByStepKind.TryGetValue(measurement.Kind, out var durations))
        {
            durations = [];
            _durationsByStepKind[measurement.Kind] = durations;
        }

        durations.Add(time.GetElapsedTime(measurement.StartedAt));
        if (durations.Count > MaxSamples)
        {
            durations.RemoveAt(0);
        }
    }

    private readonly record struct Measurement(string Kind, string Subject, long StartedAt);
}
