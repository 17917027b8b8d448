using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Monitoring.Health;

/// <summary>Combines the health results of a cluster's replicas. Stopped replicas and removed shards do not count.</summary>
public sealed class ClusterHealth
{
    private readonly ServersDesired _desired;

    /// <summary>The running replicas, in groups that do the same work.</summary>
    private readonly List<List<ReplicaLive>> _groups;

    public ClusterHealth(ServersDesired desired, ServersLive live, IEnumerable<HealthCheck> checks)
    {
        _desired = desired;
        _groups = GroupRunningReplicasByShardOrNode(desired, live);
        var isScaledToZero = desired is { Replicas: 0, OnEachNode: false };
        Results = isScaledToZero ? [] : [.. checks.Select(CombineResults)];
    }

    public ImmutableArray<HealthResult> Results { get; }

    public IEnumerable<Condition> Conditions => Results.Select(CreateCondition);

    /// <summary>The failures that make the cluster degraded, as a suffix for its summary. Empty if there are none.</summary>
    public string SummarySuffix => string.Concat(DegradingResults.Select(healthResult => $", {healthResult.Check.Failure}"));

    /// <summary>The true <c>Degraded</c> condition that follows from the checks, or null if no check makes the cluster degraded.</summary>
    public Condition? Degraded =>
        DegradingResults.Select(healthResult => CreateCondition(healthResult) with { Type = "Degraded", Status = true }).FirstOrDefault();

    private IEnumerable<HealthResult> DegradingResults =>
        Results.Where(healthResult => !healthResult.Check.IsAdvisory && healthResult.Confirmed.Any());

    /// <summary>Returns the lines that <c>explain</c> shows. Unlike a condition, they list every problem and its likely cause.</summary>
    public IEnumerable<string> ExplainProblems() =>
        Results
            .SelectMany(healthResult => healthResult.Problems)
            .Where(problem => problem is { State: ProblemState.Suspected or ProblemState.Confirmed, IsExpected: false })
            .Select(FormatProblemLine);

    private static string FormatProblemLine(HealthProblem problem)
    {
        var certaintySuffix = problem.State == ProblemState.Suspected ? " (not confirmed yet)" : "";
        var causeSuffix = problem.Cause is { } cause ? $": {cause}" : "";
        return $"! {problem.Text}{certaintySuffix}{causeSuffix}";
    }

    private static List<List<ReplicaLive>> GroupRunningReplicasByShardOrNode(ServersDesired desired, ServersLive live)
    {
        List<List<ReplicaLive>> replicasByShard = [];
        foreach (var shardIndex in Enumerable.Range(0, desired.Shards))
        {
            var replicas = live.FindShard(shardIndex)?.Replicas ?? [];
            replicasByShard.Add([.. replicas.Where(IsRunning)]);
        }

        var runningReplicas = replicasByShard.SelectMany(replicas => replicas);
        if (desired.OnEachNode && runningReplicas.Any())
        {
            return [.. runningReplicas.Select(agent => new List<ReplicaLive> { agent })];
        }

        return replicasByShard;
    }

    private static bool IsRunning(ReplicaLive replica) => replica is { Running: true, Terminating: false, Server: null or { Ready: true } };

    private HealthResult CombineResults(HealthCheck check)
    {
        var resultsByGroup = _groups.ConvertAll(replicas => ListResults(replicas, check));
        var results = resultsByGroup.SelectMany(groupResults => groupResults).ToList();
        var observedResultsByGroup = resultsByGroup.ConvertAll(ListObservedResults);
        var canQueryAll = _groups.TrueForAll(replicas => replicas.Count > 0 && replicas.TrueForAll(CanBeQueried));
        var undecidedGroups = observedResultsByGroup.FindAll(groupResults => !HasAnyVerdict(groupResults));
        var keysUnprovenEverywhere = results
            .Select(healthResult => healthResult.Unproven)
            .DefaultIfEmpty([])
            .Aggregate((commonKeys, keys) => commonKeys.Intersect(keys));
        return new(check, CombineProblems(check, results, observedResultsByGroup))
        {
            IsObserved = canQueryAll && results.TrueForAll(healthResult => healthResult.IsObserved),
            HasVerdict = undecidedGroups.Count == 0,
            IsSettling = results.Exists(healthResult => healthResult.IsSettling) || undecidedGroups.Exists(group => group.Count > 0),
            Working = results.Aggregate(ImmutableHashSet<string>.Empty, (keys, healthResult) => keys.Union(healthResult.Working)),
            Unproven = keysUnprovenEverywhere,
            HasSuccess = results.Exists(healthResult => healthResult.HasSuccess),
        };
    }

    private static ImmutableArray<HealthProblem> CombineProblems(
        HealthCheck check,
        List<HealthResult> results,
        List<List<HealthResult>> observedResultsByGroup
    )
    {
        // Replicas usually agree, and grouping thousands of problems in each pass is expensive.
        var isEveryGroupObserved = results.Count > 0 && observedResultsByGroup.TrueForAll(group => group.Count > 0);
        if (isEveryGroupObserved && results.TrueForAll(healthResult => healthResult.Problems.SequenceEqual(results[0].Problems)))
        {
            return results[0].Problems;
        }

        return CheckTracker.MergeProblems(
            check.IsAdvisory
                ? FindCommonProblems(observedResultsByGroup.ConvertAll(PreferDecidedResults))
                : results.SelectMany(healthResult => healthResult.Problems)
        );
    }

    private static List<HealthResult> ListResults(List<ReplicaLive> replicas, HealthCheck check) =>
        [.. replicas.Select(replica => replica.FindHealth(check)).OfType<HealthResult>()];

    private static List<HealthResult> ListObservedResults(List<HealthResult> results) =>
        results.FindAll(healthResult => healthResult.IsObserved);

    private static bool HasAnyVerdict(List<HealthResult> results) => results.Exists(healthResult => healthResult.HasVerdict);

    /// <summary>A replica that has just restarted cannot contradict the problems of its peers.</summary>
    private static List<HealthResult> PreferDecidedResults(List<HealthResult> group) =>
        HasAnyVerdict(group) ? group.FindAll(healthResult => healthResult.HasVerdict) : group;

    private static bool CanBeQueried(ReplicaLive replica) => ProcessComparison.IsServing(replica) && !replica.Server!.IsAssumed;

    /// <summary>
    /// Returns the problems that every replica has. Shards divide the targets, so a monitor usually has no targets in some of them. A
    /// problem is only as certain as it is in the shard that has had it for the shortest time.
    /// </summary>
    private static IEnumerable<HealthProblem> FindCommonProblems(List<List<HealthResult>> groups)
    {
        foreach (var occurrences in groups.SelectMany(FindProblemsOfEveryReplica).GroupBy(problem => problem.Key))
        {
            var requiredGroupCount = groups.Count(group => MustConfirmProblem(group, occurrences.First()));
            if (occurrences.Count() == requiredGroupCount)
            {
                yield return occurrences.MinBy(problem => problem.State)!;
            }
        }
    }

    private static bool MustConfirmProblem(List<HealthResult> group, HealthProblem problem) =>
        group.Count == 0 || group.Exists(healthResult => CanDetectProblem(healthResult, problem));

    private static IEnumerable<HealthProblem> FindProblemsOfEveryReplica(List<HealthResult> group)
    {
        foreach (var occurrences in group.SelectMany(healthResult => healthResult.Problems).GroupBy(problem => problem.Key))
        {
            var affectsEveryReplica = occurrences.Count() == group.Count;
            if (affectsEveryReplica)
            {
                yield return occurrences.MaxBy(problem => problem.State)!;
            }
        }
    }

    /// <summary>A shard that has no targets of a job shows nothing about the job's scrapes.</summary>
    private static bool CanDetectProblem(HealthResult healthResult, HealthProblem problem) =>
        healthResult.Check != HealthCheck.Scrapes
        || problem.HasWorked(healthResult.Working.Contains)
        || healthResult.Problems.Any(reportedProblem => reportedProblem.Key == problem.Key);

    private Condition CreateCondition(HealthResult healthResult)
    {
        var check = healthResult.Check;
        if (healthResult.Confirmed.FirstOrDefault() is { } problem)
        {
            return new(check.Type, false, problem.Reason, $"{HealthText.FormatProblems(healthResult.Confirmed)}. {check.Remedy}");
        }

        if (!healthResult.IsObserved)
        {
            var targetLimitHint = check == HealthCheck.Scrapes ? " or has too many targets" : "";
            var sidecarHint = check == HealthCheck.Uploads ? " on the Thanos sidecar's port 10902" : "";
            var cause = _desired.ListensLocally
                ? "the replicas listen only on localhost (spec.listenLocal)"
                : $"a replica does not respond{targetLimitHint}{sidecarHint}, or a shard has no serving replica";
            return new(check.Type, null, "NotObserved", $"The operator cannot run this check, because {cause}");
        }

        return healthResult.HasVerdict
            ? new(check.Type, true, "Healthy", check.Success)
            : new(check.Type, null, "Pending", "The operator has not observed the replicas for long enough");
    }
}
