using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Specs;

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
    private const int MaxKept = 9;

    private readonly Lock _gate = new();
    private readonly Dictionary<ClusterKey, (string Kind, string Subject, long Since)> _underWay = [];
    private readonly Dictionary<string, List<TimeSpan>> _taken = new(StringComparer.Ordinal);

    /// <summary>Starts a measurement for a step that was executed. Repeating the same step does not restart the measurement.</summary>
    public void Begin(ClusterKey cluster, string kind, string subject)
    {
        lock (_gate)
        {
            if (_underWay.TryGetValue(cluster, out var before) && (before.Kind, before.Subject) == (kind, subject))
            {
                return;
            }

            Take(cluster);
            _underWay[cluster] = (kind, subject, time.GetTimestamp());
        }
    }

    /// <summary>Ends the current measurement, because the cluster has converged.</summary>
    public void End(ClusterKey cluster)
    {
        lock (_gate)
        {
            Take(cluster);
        }
    }

    /// <summary>Discards the current measurement, because the cluster is blocked for a reason unrelated to the step.</summary>
    public void Forget(ClusterKey cluster)
    {
        lock (_gate)
        {
            _underWay.Remove(cluster);
        }
    }

    /// <summary>Adds the median measured duration to each step of a plan. Steps without measurements get no estimate.</summary>
    public PlanForecast Estimate(PlanForecast plan)
    {
        lock (_gate)
        {
            return plan with { Steps = [.. plan.Steps.Select(step => step with { Takes = step.Minor ? null : Usual(step.Kind) })] };
        }
    }

    private TimeSpan? Usual(string kind) => _taken.TryGetValue(kind, out var times) ? times.Order().ElementAt(times.Count / 2) : null;

    private void Take(ClusterKey cluster)
    {
        if (!_underWay.Remove(cluster, out var ended))
        {
            return;
        }

        if (!_taken.TryGetValue(ended.Kind, out var times))
        {
            _taken[ended.Kind] = times = [];
        }

        times.Add(time.GetElapsedTime(ended.Since));
        if (times.Count > MaxKept)
        {
            times.RemoveAt(0);
        }
    }
}
