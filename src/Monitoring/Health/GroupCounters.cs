using GitOpsOperator.Reconcile.Health;

namespace GitOpsOperator.Monitoring.Health;

/// <summary>Sums the increases of the delivery counters over the pods of a group. Each process has its own counters and resets.</summary>
internal sealed class GroupCounters
{
    private Dictionary<string, HealthSample> _lastSamples = [];

    /// <summary>The pods that existed at the first sample. The first counters of any other pod contain only recent deliveries.</summary>
    private HashSet<string>? _initialPods;

    /// <summary>Returns the checks with the increases since the previous call. The first call returns the totals.</summary>
    /// <param name="pods">The UIDs of all pods in the group.</param>
    /// <param name="samples">The samples of the pods that have responded, by UID. At least one is required.</param>
    public ImmutableArray<CheckSample> RecordSamples(IReadOnlyList<string> pods, Dictionary<string, HealthSample> samples)
    {
        Dictionary<string, HealthSample> latestSamples = [];
        List<(HealthCheck Check, DeliveryCounters Counters)> increases = [];
        var hasReloaded = false;
        foreach (var pod in pods)
        {
            var previous = _lastSamples.GetValueOrDefault(pod);
            var current = samples.GetValueOrDefault(pod) ?? previous;
            if (current is null)
            {
                continue;
            }

            // An old pod that responds late may have counted failures long ago.
            if (_initialPods?.Contains(pod) == true)
            {
                previous ??= current;
            }

            latestSamples[pod] = current;
            hasReloaded |= previous?.LoadedAt != current.LoadedAt;
            increases.AddRange(ListIncreases(previous, current));
        }

        _lastSamples = latestSamples;
        _initialPods ??= [.. pods];
        var byCheck = increases.ToLookup(increase => increase.Check, increase => increase.Counters);
        return [.. samples.Values.First().Checks.Select(sample => sample with { Deliveries = [.. Sum(byCheck[sample.Check])] })];

        IEnumerable<DeliveryCounters> Sum(IEnumerable<DeliveryCounters> counters) =>
            from counter in counters
            group counter by counter.Id into destination
            select destination.First() with
            {
                Attempts = destination.Sum(increase => increase.Attempts),
                Failures = destination.Sum(increase => increase.Failures),
                Lost = destination.Sum(increase => increase.Lost),
                SpansReload = hasReloaded,
                IsPartial = samples.Count < pods.Count,
            };
    }

    private static IEnumerable<(HealthCheck Check, DeliveryCounters Counters)> ListIncreases(HealthSample? previous, HealthSample current)
    {
        var before = (previous?.Checks ?? []).SelectMany(check => check.Deliveries).ToLookup(counters => counters.Id);
        return from check in current.Checks
            from counters in check.Deliveries
            select (check.Check, Subtract(counters, before[counters.Id].FirstOrDefault()));
    }

    /// <summary>A counter that has decreased was reset, so its whole value is new.</summary>
    private static DeliveryCounters Subtract(DeliveryCounters current, DeliveryCounters? previous) =>
        previous is null || current.Attempts < previous.Attempts || current.Failures < previous.Failures || current.Lost < previous.Lost
            ? current
            : current with
            {
                Attempts = current.Attempts - previous.Attempts,
                Failures = current.Failures - previous.Failures,
                Lost = current.Lost - previous.Lost,
            };
}
