using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Monitoring.Health;

/// <summary>Turns the samples of one check on a replica group into a result that ignores brief failures. Times are monotonic.</summary>
internal sealed class CheckTracker(HealthCheck check)
{
    /// <summary>The longest time after a reload for which a rollout waits for evidence.</summary>
    public static readonly TimeSpan MaxEvidenceWait = TimeSpan.FromMinutes(2);

    private Dictionary<string, Sighting> _sightingsByKey = [];
    private Dictionary<string, DeliveryTracker> _trackersByDestination = [];
    private TimeSpan? _sampledAt;
    private bool _hasVerdict;
    private HealthResult? _lastResult;

    /// <param name="sample">A sample from <see cref="GroupCounters"/>, whose delivery counters are increases.</param>
    /// <param name="loadedAt">The time at which the server was first observed with its current configuration.</param>
    public HealthResult RecordSample(CheckSample sample, TimeSpan now, TimeSpan loadedAt, TimeSpan settleTime)
    {
        if (!sample.IsObserved)
        {
            return CreateResultWithoutSample(now, loadedAt);
        }

        var hasReloaded = _sampledAt < loadedAt;
        var reportedProblems = TrackProblems(sample, now, loadedAt);
        var deliveryProblems = TrackDeliveries(sample, now, hasReloaded);
        var problems = MergeProblems(reportedProblems.Concat(deliveryProblems));
        _sampledAt = now;
        var awaitsEvidence = sample.AwaitsEvidence && now - loadedAt < MaxEvidenceWait;
        var healthResult = AddEvidence(new(check, problems) { IsSettling = awaitsEvidence }, sample);

        // A process that has just started has no problems only because it has not discovered its work yet.
        var isRecentlyLoaded = now - loadedAt < settleTime;
        var mayStillDiscoverWork = isRecentlyLoaded && !sample.Unproven.IsEmpty;
        var isDecided = !healthResult.IsPending && !mayStillDiscoverWork;
        if (isDecided || healthResult.Confirmed.Any())
        {
            _hasVerdict = true;
        }
        _lastResult = healthResult with { HasVerdict = _hasVerdict, IsSettling = awaitsEvidence || isRecentlyLoaded };
        return _lastResult;
    }

    public static ImmutableArray<HealthProblem> MergeProblems(IEnumerable<HealthProblem> problems) =>
        [
            .. problems
                .OrderBy(problem => problem.Key, StringComparer.Ordinal)
                .ThenByDescending(problem => problem.State)
                .DistinctBy(problem => problem.Key),
        ];

    private HealthResult CreateResultWithoutSample(TimeSpan now, TimeSpan loadedAt)
    {
        // One failed request keeps the last result, but a rollout must not rely on that result.
        if (_lastResult is not null && now - _sampledAt < check.Grace)
        {
            return _lastResult with { IsSettling = true };
        }

        return new(check, []) { IsObserved = false, IsSettling = now - loadedAt < MaxEvidenceWait };
    }

    private HealthResult AddEvidence(HealthResult healthResult, CheckSample sample)
    {
        var unusedDestinations = sample.Deliveries.Where(counters => !_trackersByDestination[counters.Id].HasEverSucceeded);
        var unprovenKeys = sample.Unproven.Union(sample.Undecided).Union(unusedDestinations.Select(counters => counters.Problem.Key));
        var hasDelivered = sample.Deliveries.Any(counters => !unprovenKeys.Contains(counters.Problem.Key));
        return healthResult with
        {
            Working = sample.Working,
            Unproven = unprovenKeys,
            HasSuccess = unprovenKeys.IsEmpty || hasDelivered || !sample.Working.IsEmpty,
        };
    }

    private IEnumerable<HealthProblem> TrackProblems(CheckSample sample, TimeSpan now, TimeSpan loadedAt)
    {
        Dictionary<string, Sighting> sightings = [];
        foreach (var problem in sample.Problems)
        {
            // A problem in the first sample is assumed to be as old as the configuration, so an operator restart does not hide it.
            var assumedStart = _sampledAt is null ? loadedAt : now;
            var firstSeenAt = _sightingsByKey.GetValueOrDefault(problem.Key)?.Since ?? assumedStart;
            var state = now - firstSeenAt >= check.Grace ? ProblemState.Confirmed : ProblemState.Suspected;
            sightings.TryAdd(problem.Key, new(problem with { State = state }, firstSeenAt, now));
        }

        foreach (var (key, sighting) in _sightingsByKey.Where(entry => entry.Value.Problem.State == ProblemState.Confirmed))
        {
            // A problem that disappears with a reload was fixed. Any other problem may be intermittent.
            var mayReturn = sighting.LastSeen >= loadedAt && now - sighting.LastSeen < check.Grace;
            if (mayReturn || sample.Undecided.Contains(key))
            {
                sightings.TryAdd(key, sighting);
            }
        }

        _sightingsByKey = sightings;
        return sightings.Values.Select(sighting => sighting.Problem);
    }

    private List<HealthProblem> TrackDeliveries(CheckSample sample, TimeSpan now, bool hasReloaded)
    {
        Dictionary<string, DeliveryTracker> trackersByDestination = [];
        List<HealthProblem> problems = [];
        foreach (var counters in sample.Deliveries)
        {
            if (_trackersByDestination.TryGetValue(counters.Id, out var tracker))
            {
                tracker.RecordIncrease(counters, now, hasReloaded || counters.SpansReload);
            }
            else
            {
                tracker = new(check);
                tracker.Initialize(counters, now);
            }

            trackersByDestination[counters.Id] = tracker;
            if (tracker.State is { } state)
            {
                problems.Add(counters.Problem with { State = state });
            }
        }

        _trackersByDestination = trackersByDestination;
        var areAllFailing = problems.Count > 0 && problems.Count >= trackersByDestination.Count;
        return areAllFailing && sample.TotalFailure is { } totalFailure ? SummarizeAsTotalFailure(problems, totalFailure) : problems;
    }

    private static List<HealthProblem> SummarizeAsTotalFailure(List<HealthProblem> problems, HealthProblem totalFailure)
    {
        var weakestState = problems.Min(problem => problem.State);
        var moreCertainProblems = problems.Where(problem => problem.State > weakestState);
        return [totalFailure with { State = weakestState }, .. moreCertainProblems];
    }

    private sealed record Sighting(HealthProblem Problem, TimeSpan Since, TimeSpan LastSeen);
}
