using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Monitoring.Health;

/// <summary>Sums the increases of the delivery counters over the pods of a group. Each process has its own counters and resets.</summary>
internal sealed class GroupCounters
{
    private Dictionary<string, HealthSample> _lastSamplesByPodUid = [];

    /// <summary>The pods that existed at the first sample. The first counters of any other pod contain only recent deliveries.</summary>
    private HashSet<string>? _initialPodUids;

    /// <summary>Returns the checks with the increases since the previous call. The first call returns the totals.</summary>
    /// <param name="podUids">The UIDs of all pods in the group.</param>
    /// <param name="samplesByPodUid">The samples of the pods that have responded, by UID. At least one is required.</param>
    public ImmutableArray<CheckSample> RecordSamples(IReadOnlyList<string> podUids, Dictionary<string, HealthSample> samplesByPodUid)
    {
        Dictionary<string, HealthSample> latestSamplesByPodUid = [];
        List<CheckIncrease> increases = [];
        var hasAnyPodReloaded = false;
        foreach (var podUid in podUids)
        {
            var previousSample = _lastSamplesByPodUid.GetValueOrDefault(podUid);
            var currentSample = samplesByPodUid.GetValueOrDefault(podUid) ?? previousSample;
            if (currentSample is null)
            {
                continue;
            }

            // An old pod that responds late may have counted failures long ago.
            var existedAtFirstSample = _initialPodUids is not null && _initialPodUids.Contains(podUid);
            if (existedAtFirstSample)
            {
                previousSample ??= currentSample;
            }

            latestSamplesByPodUid[podUid] = currentSample;
            hasAnyPodReloaded |= previousSample?.LoadedAt != currentSample.LoadedAt;
            increases.AddRange(ListIncreases(previousSample, currentSample));
        }

        _lastSamplesByPodUid = latestSamplesByPodUid;
        _initialPodUids ??= [.. podUids];

        var increasesByCheck = increases.ToLookup(increase => increase.Check, increase => increase.Counters);
        var isPartial = samplesByPodUid.Count < podUids.Count;
        var summedSamples = ImmutableArray.CreateBuilder<CheckSample>();
        foreach (var sample in samplesByPodUid.Values.First().Checks)
        {
            var deliveries = SumByDestination(increasesByCheck[sample.Check], hasAnyPodReloaded, isPartial);
            summedSamples.Add(sample with { Deliveries = [.. deliveries] });
        }

        return summedSamples.ToImmutable();
    }

    private static IEnumerable<DeliveryCounters> SumByDestination(IEnumerable<DeliveryCounters> increases, bool spansReload, bool isPartial)
    {
        foreach (var destinationIncreases in increases.GroupBy(increase => increase.Id))
        {
            yield return destinationIncreases.First() with
            {
                Attempts = destinationIncreases.Sum(increase => increase.Attempts),
                Failures = destinationIncreases.Sum(increase => increase.Failures),
                Lost = destinationIncreases.Sum(increase => increase.Lost),
                SpansReload = spansReload,
                IsPartial = isPartial,
            };
        }
    }

    private static IEnumerable<CheckIncrease> ListIncreases(HealthSample? previous, HealthSample current)
    {
        var previousCountersById = (previous?.Checks ?? []).SelectMany(sample => sample.Deliveries).ToLookup(counters => counters.Id);
        foreach (var sample in current.Checks)
        {
            foreach (var counters in sample.Deliveries)
            {
                yield return new(sample.Check, Subtract(counters, previousCountersById[counters.Id].FirstOrDefault()));
            }
        }
    }

    /// <summary>A counter that has decreased was reset, so its whole value is new.</summary>
    private static DeliveryCounters Subtract(DeliveryCounters current, DeliveryCounters? previous)
    {
        if (previous is null)
        {
            return current;
        }

        var wasReset = current.Attempts < previous.Attempts || current.Failures < previous.Failures || current.Lost < previous.Lost;
        if (wasReset)
        {
            return current;
        }

        return current with
        {
            Attempts = current.Attempts - previous.Attempts,
            Failures = current.Failures - previous.Failures,
            Lost = current.Lost - previous.Lost,
        };
    }

    private readonly record struct CheckIncrease(HealthCheck Check, DeliveryCounters Counters);
}
