using GitOpsOperator.Reconcile.Health;

namespace GitOpsOperator.Monitoring.Health;

/// <summary>Turns the samples of one check on a replica group into a result that ignores brief failures. Times are monotonic.</summary>
internal sealed class CheckTracker(HealthCheck check)
{
    /// <summary>The longest time after a reload for which a rollout waits for evidence.</summary>
    public static readonly TimeSpan MaxEvidenceWait = TimeSpan.FromMinutes(2);

    private Dictionary<string, Sighting> _sightings = [];
    private Dictionary<string, DeliveryTracker> _deliveries = [];
    private TimeSpan? _sampledAt;
    private bool _hasVerdict;
    private HealthResult? _lastResult;

    /// <param name="sample">A sample from <see cref="GroupCounters"/>, whose delivery counters are increases.</param>
    /// <param name="loadedAt">The time at which the server was first observed with its current configuration.</param>
    public HealthResult Update(CheckSample sample, TimeSpan now, TimeSpan loadedAt, TimeSpan settleTime)
    {
        if (!sample.IsObserved)
        {
            // One failed request keeps the last result, but a rollout must not rely on that result.
            return _lastResult is not null && now - _sampledAt < check.Grace
                ? _lastResult with
                {
                    IsSettling = true,
                }
                : new(check, []) { IsObserved = false, IsSettling = now - loadedAt < MaxEvidenceWait };
        }

        var hasReloaded = _sampledAt < loadedAt;
        var problems = MergeProblems(TrackProblems(sample, now, loadedAt).Concat(TrackDeliveries(sample, now, hasReloaded)));
        _sampledAt = now;
        var awaitsEvidence = sample.AwaitsEvidence && now - loadedAt < MaxEvidenceWait;
        var result = AddEvidence(new(check, problems) { IsSettling = awaitsEvidence }, sample);

        // A process that has just started has no problems only because it has not discovered its work yet.
        var isRecentlyLoaded = now - loadedAt < settleTime;
        var isUndecided = result.IsPending || (isRecentlyLoaded && !sample.Unproven.IsEmpty);
        _hasVerdict |= !isUndecided || result.Confirmed.Any();
        _lastResult = result with { HasVerdict = _hasVerdict, IsSettling = awaitsEvidence || isRecentlyLoaded };
        return _lastResult;
    }

    public static ImmutableArray<HealthProblem> MergeProblems(IEnumerable<HealthProblem> problems) =>
        [
            .. problems
                .GroupBy(problem => problem.Key)
                .Select(group => group.MaxBy(problem => problem.State)!)
                .OrderBy(problem => problem.Key, StringComparer.Ordinal),
        ];

    private HealthResult AddEvidence(HealthResult result, CheckSample sample)
    {
        var unusedDestinations = sample.Deliveries.Where(counters => !_deliveries[counters.Id].HasEverSucceeded);
        var unproven = sample.Unproven.Union(sample.Undecided).Union(unusedDestinations.Select(counters => counters.Problem.Key));
        var hasDelivered = sample.Deliveries.Any(counters => !unproven.Contains(counters.Problem.Key));
        return result with
        {
            Working = sample.Working,
            Unproven = unproven,
            HasSuccess = unproven.IsEmpty || hasDelivered || !sample.Working.IsEmpty,
        };
    }

    private IEnumerable<HealthProblem> TrackProblems(CheckSample sample, TimeSpan now, TimeSpan loadedAt)
    {
        Dictionary<string, Sighting> sightings = [];
        foreach (var problem in sample.Problems)
        {
            // A problem in the first sample is assumed to be as old as the configuration, so an operator restart does not hide it.
            var assumedStart = _sampledAt is null ? loadedAt : now;
            var since = _sightings.GetValueOrDefault(problem.Key)?.Since ?? assumedStart;
            var state = now - since >= check.Grace ? ProblemState.Confirmed : ProblemState.Suspected;
            sightings.TryAdd(problem.Key, new(problem with { State = state }, since, now));
        }

        foreach (var (key, sighting) in _sightings.Where(entry => entry.Value.Problem.State == ProblemState.Confirmed))
        {
            // A problem that disappears with a reload was fixed. Any other problem may be intermittent.
            var mayReturn = sighting.LastSeen >= loadedAt && now - sighting.LastSeen < check.Grace;
            if (mayReturn || sample.Undecided.Contains(key))
            {
                sightings.TryAdd(key, sighting);
            }
        }

        _sightings = sightings;
        return sightings.Values.Select(sighting => sighting.Problem);
    }

    private List<HealthProblem> TrackDeliveries(CheckSample sample, TimeSpan now, bool hasReloaded)
    {
        Dictionary<string, DeliveryTracker> deliveries = [];
        List<HealthProblem> problems = [];
        foreach (var counters in sample.Deliveries)
        {
            if (_deliveries.TryGetValue(counters.Id, out var delivery))
            {
                delivery.Update(counters, now, hasReloaded || counters.SpansReload);
            }
            else
            {
                delivery = new(check.Grace);
                delivery.Initialize(counters, now);
            }

            deliveries[counters.Id] = delivery;
            if (delivery.State is { } state)
            {
                problems.Add(counters.Problem with { State = state });
            }
        }

        _deliveries = deliveries;
        var areAllFailing = problems.Count > 0 && problems.Count >= deliveries.Count;
        if (!areAllFailing || sample.TotalFailure is not { } totalFailure)
        {
            return problems;
        }

        var weakestState = problems.Min(problem => problem.State);
        return [totalFailure with { State = weakestState }, .. problems.Where(problem => problem.State > weakestState)];
    }

    private sealed record Sighting(HealthProblem Problem, TimeSpan Since, TimeSpan LastSeen);
}
