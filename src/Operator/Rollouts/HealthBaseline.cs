using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>What worked and what failed in a cluster before it received a change. The rollout record stores it as digests.</summary>
internal sealed class HealthBaseline(ImmutableArray<string> digests)
{
    private const int MaxProblems = 100;

    /// <summary>The maximum number of working items for one check. A larger cluster stores a sample.</summary>
    private const int MaxWorking = 50;

    /// <summary>The same limit for all clusters together. The record must fit into one ConfigMap.</summary>
    private const int MaxWorkingInRecord = 15_000;

    /// <summary>Stands for all problems of a check that could not be observed, or that had too many problems to store.</summary>
    private const string AnyProblemKey = "\0";

    /// <summary>Marks the key of an unresolved problem. The destination may work again, so the problem excuses no new failure.</summary>
    private const string UnresolvedPrefix = "\0unresolved ";

    private const string WorkingPrefix = "\0working ";
    private const string ObservedKey = "\0observed";
    private const string AllWorkKey = "\0all work";
    private const string KindPrefix = "\0kind ";

    /// <summary>Marks a baseline that covers scrapes and remote write. Older operator versions store nothing about those checks.</summary>
    private const string CoversSamplesMarker = "2";

    /// <summary>Returns the digests to store, or null if the report has no health results.</summary>
    public static ImmutableArray<string>? ListDigests(ClusterReport? report, ManifestDigest? desired, int clusterCount)
    {
        if (report is null || report.Health.IsEmpty || desired is null)
        {
            return null;
        }

        var maxWorkingCount = Math.Min(MaxWorking, MaxWorkingInRecord / Math.Max(1, clusterCount));
        List<string> keyDigests = [];
        foreach (var healthResult in report.Health)
        {
            var keys = ListKeysToStore(healthResult, desired, maxWorkingCount);
            keyDigests.AddRange(keys.Select(key => ComputeDigest(healthResult.Check, key)));
        }
        return [.. keyDigests, CoversSamplesMarker];
    }

    public bool WasObserved(HealthCheck check) => HasKey(check, ObservedKey);

    public bool HadMoreWork(HealthResult healthResult) => HasKey(healthResult.Check, $"{KindPrefix}{healthResult.KindsOfWork + 1}");

    public bool ListsAllWork(HealthCheck check) => HasKey(check, AllWorkKey);

    public bool WasWorking(HealthCheck check, HealthProblem problem) => problem.HasWorked(key => HasKey(check, WorkingPrefix + key));

    public bool WasUnresolved(HealthCheck check, HealthProblem problem) =>
        problem.MatchesKeyOrParentKey(key => HasKey(check, UnresolvedPrefix + key));

    public bool MayHaveFailed(HealthCheck check, HealthProblem problem)
    {
        if (problem.MatchesKeyOrParentKey(key => HasKey(check, key)))
        {
            return true;
        }

        return HasKey(check, AnyProblemKey) && !WasWorking(check, problem);
    }

    public bool WasUnknown(HealthCheck check)
    {
        var wasUnobserved = HasKey(check, AnyProblemKey) && !WasObserved(check);
        var isSampleCheck = check == HealthCheck.Scrapes || check == HealthCheck.RemoteWrite;
        var isMissingInOldBaseline = isSampleCheck && !digests.Contains(CoversSamplesMarker);
        return wasUnobserved || isMissingInOldBaseline;
    }

    private bool HasKey(HealthCheck check, string key) => digests.Contains(ComputeDigest(check, key));

    private static List<string> ListKeysToStore(HealthResult healthResult, ManifestDigest desired, int maxWorkingCount)
    {
        if (!healthResult.IsObserved)
        {
            return [AnyProblemKey];
        }

        var problemKeys = ListProblemKeys(healthResult, desired);
        var keys = problemKeys.Count <= MaxProblems ? problemKeys : [AnyProblemKey];
        if (healthResult.HasVerdict)
        {
            keys.Add(ObservedKey);
        }

        if (healthResult.Working.IsEmpty)
        {
            return keys;
        }

        if (healthResult.Working.Count <= maxWorkingCount)
        {
            keys.Add(AllWorkKey);
        }

        keys.AddRange(Enumerable.Range(1, healthResult.KindsOfWork).Select(number => $"{KindPrefix}{number}"));
        var workingSample = healthResult
            .Working.OrderBy(key => ComputeDigest(healthResult.Check, key), StringComparer.Ordinal)
            .Take(maxWorkingCount);
        keys.AddRange(workingSample.Select(key => WorkingPrefix + key));
        return keys;
    }

    private static List<string> ListProblemKeys(HealthResult healthResult, ManifestDigest desired)
    {
        List<string> keys = [];
        foreach (var problem in healthResult.Problems.Where(problem => problem.State != ProblemState.Dormant))
        {
            // A resource outside Git counts only if it has worked, so its other problems need no excuse.
            var isDefinedInGit = problem.Resource is null || desired.HasResource(problem.Resource);
            if (isDefinedInGit || problem.HasWorked(healthResult.Working.Contains))
            {
                keys.Add(problem.State == ProblemState.Unresolved ? UnresolvedPrefix + problem.Key : problem.Key);
            }
        }

        return keys;
    }

    private static string ComputeDigest(HealthCheck check, string key) => ContentDigest.Compute([check.Type, key])[..8];
}
