using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Health;

namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>
/// Remembers a cluster's failed health checks until their items succeed or leave the configuration, and creates an event at each end.
/// A restarted server has forgotten its errors, so the absence of a problem is not a recovery.
/// </summary>
internal sealed class HealthFailures(Action<ClusterEvent> notify)
{
    /// <summary>The open problems of each failed check. The list is empty if only a previous operator process has seen them.</summary>
    private readonly Dictionary<HealthCheck, List<HealthProblem>> _failures = [];

    /// <summary>The failed checks whose last verdict had no current problem.</summary>
    private readonly HashSet<HealthCheck> _awaiting = [];

    /// <summary>The digests of the items that failed in a previous operator process, and have not succeeded since.</summary>
    private readonly Dictionary<HealthCheck, HashSet<string>> _restoredItems = [];

    public static IEnumerable<HealthCheck> ListUnrecovered(ClusterReport report) =>
        report
            .Checks.Where(entry =>
                entry.Condition is { Status: false } or { Reason: HealthCheck.AwaitingSuccess } or { FailedItems: not null }
            )
            .Select(entry => entry.Check);

    /// <summary>Restores the failures that a previous operator process has already reported.</summary>
    public void Restore(ClusterReport storedReport)
    {
        foreach (var check in ListUnrecovered(storedReport))
        {
            var condition = storedReport.Conditions.First(candidate => candidate.Type == check.Type);
            _failures[check] = [];
            _restoredItems[check] = [.. condition.FailedItems?.Split(' ') ?? []];
        }
    }

    /// <summary>Returns the report with an unknown condition for each failure that has disappeared without a success.</summary>
    public ClusterReport Update(ClusterReport report)
    {
        if (!report.Checks.Any())
        {
            return report;
        }

        report = HealthCheck.All.Aggregate(report, UpdateCheck);
        return report with { Conditions = [.. report.Conditions.Select(AddFailedItems)] };
    }

    private Condition AddFailedItems(Condition condition)
    {
        if (_failures.Keys.FirstOrDefault(candidate => candidate.Type == condition.Type) is not { } check)
        {
            return condition;
        }

        var digests = _failures[check].Select(GetProofKey).Select(ComputeDigest).Union(GetRestoredItems(check)).ToList();
        return digests.Count == 0 ? condition : condition with { FailedItems = string.Join(' ', digests.Order(StringComparer.Ordinal)) };
    }

    private ClusterReport UpdateCheck(ClusterReport report, HealthCheck check)
    {
        var condition = report.Conditions.FirstOrDefault(candidate => candidate.Type == check.Type);
        var result = report.Health.FirstOrDefault(candidate => candidate.Check == check) ?? new(check, []);
        if (condition is { Status: not null } && result is { IsObserved: true, HasVerdict: true })
        {
            GetRestoredItems(check)
                .IntersectWith(
                    result.Unproven.Union(result.Problems.Where(problem => !problem.IsExpected).Select(GetProofKey)).Select(ComputeDigest)
                );
        }

        if (condition is { Status: false })
        {
            RecordFailure(report.Cluster, condition, result);
            return WithOpenProblems(report, result);
        }

        if (condition is { Status: null } || !_failures.ContainsKey(check))
        {
            return report;
        }

        if (condition is null || (GetRestoredItems(check).Count == 0 && HasRecovered(result)))
        {
            _failures.Remove(check);
            _awaiting.Remove(check);
            _restoredItems.Remove(check);
            var text = condition?.Message ?? $"{check.Type} no longer applies to the manifest";
            notify(new(report.Cluster, ClusterEventKind.HealthRecovered, check.RecoveryReason, text));
            return report;
        }

        _awaiting.Add(check);
        _failures[check].RemoveAll(problem => !IsOpen(problem, result));
        var failure = _failures[check].FirstOrDefault()?.Text ?? check.Failure;
        Condition unknown = new(
            check.Type,
            null,
            HealthCheck.AwaitingSuccess,
            $"The operator has observed no success since this failure: {failure}. If the item is no longer used, remove it"
        );
        return WithOpenProblems(report, result) with { Conditions = report.Conditions.Replace(condition, unknown) };
    }

    private void RecordFailure(ClusterKey cluster, Condition condition, HealthResult result)
    {
        var known = _failures.GetValueOrDefault(result.Check);
        var wasAwaiting = _awaiting.Remove(result.Check);
        if (known is null || (wasAwaiting && result.Confirmed.ExceptBy(known.Select(GetKey), GetKey).Any()))
        {
            notify(new(cluster, ClusterEventKind.Warning, condition.Reason, condition.Message));
        }

        var earlier = (known ?? []).ExceptBy(result.Confirmed.Select(GetKey), GetKey);
        _failures[result.Check] = [.. result.Confirmed, .. earlier.Where(problem => IsOpen(problem, result))];
    }

    private bool HasRecovered(HealthResult result) =>
        _failures[result.Check] is { Count: > 0 } problems
            ? !problems.Exists(problem => IsOpen(problem, result))
            : result.HasSuccess && result.Problems.All(problem => problem.IsExpected);

    /// <summary>Adds the problems that the servers have forgotten, so that a stopped rollout does not continue without a success.</summary>
    private ClusterReport WithOpenProblems(ClusterReport report, HealthResult result)
    {
        var forgotten = _failures[result.Check].ExceptBy(result.Problems.Select(GetKey), GetKey).ToList();
        if (result.IsSettling || forgotten.Count == 0)
        {
            return report;
        }

        var problems = result.Problems.Concat(forgotten.Select(problem => problem with { State = ProblemState.Unresolved }));
        var completed = result with { Problems = [.. problems.OrderBy(GetKey, StringComparer.Ordinal)] };
        return report with { Health = report.Health.Replace(result, completed) };
    }

    private static bool IsOpen(HealthProblem problem, HealthResult result) =>
        result is { IsObserved: false } or { HasVerdict: false }
        || result.Unproven.Contains(GetProofKey(problem))
        || result.Problems.Any(current => !current.IsExpected && problem.IsKnown(key => key == current.Key));

    private HashSet<string> GetRestoredItems(HealthCheck check) => _restoredItems.GetValueOrDefault(check) ?? [];

    private static string ComputeDigest(string key) => ContentDigest.Compute([key]);

    private static string GetProofKey(HealthProblem problem) => problem.ProofKey ?? problem.Key;

    private static string GetKey(HealthProblem problem) => problem.Key;
}
