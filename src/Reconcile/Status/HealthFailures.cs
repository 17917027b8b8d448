using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Reconcile.Status.Health;
using GitOpsOperator.Reconcile.Status.History;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Status;

/// <summary>
/// Remembers a cluster's failed health checks until their items succeed or leave the configuration, and creates an event at each end.
/// A restarted server has forgotten its errors, so the absence of a problem is not a recovery.
/// </summary>
internal sealed class HealthFailures(Action<ClusterEvent> notify)
{
    /// <summary>The open problems of each failed check. The list is empty if only a previous operator process has seen them.</summary>
    private readonly Dictionary<HealthCheck, List<HealthProblem>> _openProblemsByCheck = [];

    /// <summary>The failed checks whose last verdict had no current problem.</summary>
    private readonly HashSet<HealthCheck> _checksAwaitingSuccess = [];

    /// <summary>The digests of the items that failed in a previous operator process, and have not succeeded since.</summary>
    private readonly Dictionary<HealthCheck, HashSet<string>> _restoredDigestsByCheck = [];

    /// <summary>The last list of failed items of each check, which spares each pass from hashing thousands of keys.</summary>
    private readonly Dictionary<HealthCheck, (ValueList<string> Keys, ValueList<string> Restored, string Text)> _failedItemsByCheck = [];

    public static IEnumerable<HealthCheck> ListUnrecoveredChecks(ClusterReport report)
    {
        foreach (var (check, condition) in report.Checks)
        {
            var hasOpenFailure = condition is { Status: false } or { Reason: HealthCheck.AwaitingSuccess } or { FailedItems: not null };
            if (hasOpenFailure)
            {
                yield return check;
            }
        }
    }

    /// <summary>Restores the failures that a previous operator process has already reported.</summary>
    public void Restore(ClusterReport storedReport)
    {
        foreach (var check in ListUnrecoveredChecks(storedReport))
        {
            var condition = storedReport.Conditions.First(candidate => candidate.Type == check.Type);
            _openProblemsByCheck[check] = [];
            _restoredDigestsByCheck[check] = [.. condition.FailedItems?.Split(' ') ?? []];
        }
    }

    /// <summary>Returns the report with an unknown condition for each failure that has disappeared without a success.</summary>
    public ClusterReport TrackFailures(ClusterReport report)
    {
        if (!report.Checks.Any())
        {
            return report;
        }

        foreach (var check in HealthCheck.All)
        {
            report = TrackCheck(report, check);
        }
        return report with { Conditions = [.. report.Conditions.Select(AddFailedItems)] };
    }

    private Condition AddFailedItems(Condition condition)
    {
        var failedCheck = _openProblemsByCheck.Keys.FirstOrDefault(check => check.Type == condition.Type);
        if (failedCheck is null)
        {
            return condition;
        }

        ValueList<string> keys = [.. _openProblemsByCheck[failedCheck].Select(GetProofKey)];
        ValueList<string> restored = [.. GetRestoredDigests(failedCheck)];
        var items = _failedItemsByCheck.GetValueOrDefault(failedCheck);
        if (items.Keys != keys || items.Restored != restored)
        {
            var digests = keys.Select(ComputeDigest).Union(restored).Order(StringComparer.Ordinal);
            _failedItemsByCheck[failedCheck] = items = (keys, restored, string.Join(' ', digests));
        }

        return items.Text.Length == 0 ? condition : condition with { FailedItems = items.Text };
    }

    private ClusterReport TrackCheck(ClusterReport report, HealthCheck check)
    {
        var condition = report.Conditions.FirstOrDefault(candidate => candidate.Type == check.Type);
        var checkResult = report.Health.FirstOrDefault(candidate => candidate.Check == check) ?? new(check, Problems: []);
        if (condition is { Status: not null } && checkResult is { IsObserved: true, HasVerdict: true })
        {
            DropDigestsOfRecoveredItems(checkResult);
        }

        if (condition is { Status: false })
        {
            RecordFailure(report.Cluster, condition, checkResult);
            return WithOpenProblems(report, checkResult);
        }

        var isStatusUnknown = condition is { Status: null };
        var hasOpenFailure = _openProblemsByCheck.ContainsKey(check);
        return hasOpenFailure && !isStatusUnknown ? RecoverOrAwaitSuccess(report, condition, checkResult) : report;
    }

    /// <param name="condition">The passing condition of a check that has failed earlier, or null if the check no longer applies.</param>
    private ClusterReport RecoverOrAwaitSuccess(ClusterReport report, Condition? condition, HealthResult checkResult)
    {
        var check = checkResult.Check;

        if (condition is null || HasRecovered(checkResult))
        {
            RecordRecovery(report.Cluster, check, condition?.Message ?? $"{check.Type} no longer applies to the manifest");
            return report;
        }

        _checksAwaitingSuccess.Add(check);
        _openProblemsByCheck[check].RemoveAll(problem => !IsProblemOpen(problem, checkResult));
        var conditions = report.Conditions.Replace(condition, CreateAwaitingSuccessCondition(check));
        return WithOpenProblems(report, checkResult) with { Conditions = conditions };
    }

    private void DropDigestsOfRecoveredItems(HealthResult checkResult)
    {
        var failingKeys = checkResult.Problems.Where(problem => !problem.IsExpected).Select(GetProofKey);
        var unrecoveredDigests = checkResult.Unproven.Concat(failingKeys).Select(ComputeDigest);
        GetRestoredDigests(checkResult.Check).IntersectWith(unrecoveredDigests);
    }

    private void RecordRecovery(ClusterKey cluster, HealthCheck check, string message)
    {
        _openProblemsByCheck.Remove(check);
        _checksAwaitingSuccess.Remove(check);
        _restoredDigestsByCheck.Remove(check);
        notify(new(cluster, ClusterEventKind.HealthRecovered, check.RecoveryReason, message));
    }

    private Condition CreateAwaitingSuccessCondition(HealthCheck check)
    {
        var failureText = _openProblemsByCheck[check].FirstOrDefault()?.Text ?? check.Failure;
        var message = $"The operator has observed no success since this failure: {failureText}. If the item is no longer used, remove it";
        return new(check.Type, Status: null, HealthCheck.AwaitingSuccess, message);
    }

    private void RecordFailure(ClusterKey cluster, Condition condition, HealthResult checkResult)
    {
        var isFirstFailure = !_openProblemsByCheck.ContainsKey(checkResult.Check);
        var knownProblems = _openProblemsByCheck.GetValueOrDefault(checkResult.Check) ?? [];
        var wasAwaitingSuccess = _checksAwaitingSuccess.Remove(checkResult.Check);
        var failsAgainWithNewProblem = wasAwaitingSuccess && ExceptByKey(checkResult.Confirmed, knownProblems).Any();
        if (isFirstFailure || failsAgainWithNewProblem)
        {
            notify(new(cluster, ClusterEventKind.Warning, condition.Reason, condition.Message));
        }

        var earlierOpenProblems = ExceptByKey(knownProblems, checkResult.Confirmed).Where(problem => IsProblemOpen(problem, checkResult));
        _openProblemsByCheck[checkResult.Check] = [.. checkResult.Confirmed, .. earlierOpenProblems];
    }

    private bool HasRecovered(HealthResult checkResult)
    {
        if (GetRestoredDigests(checkResult.Check).Count > 0)
        {
            return false;
        }

        var knownProblems = _openProblemsByCheck[checkResult.Check];
        if (knownProblems.Count > 0)
        {
            return !knownProblems.Exists(problem => IsProblemOpen(problem, checkResult));
        }

        return checkResult.HasSuccess && checkResult.Problems.All(problem => problem.IsExpected);
    }

    /// <summary>Adds the problems that the servers have forgotten, so that a stopped rollout does not continue without a success.</summary>
    private ClusterReport WithOpenProblems(ClusterReport report, HealthResult checkResult)
    {
        var noLongerReportedProblems = ExceptByKey(_openProblemsByCheck[checkResult.Check], checkResult.Problems).ToList();
        if (checkResult.IsSettling || noLongerReportedProblems.Count == 0)
        {
            return report;
        }

        var unresolvedProblems = noLongerReportedProblems.Select(problem => problem with { State = ProblemState.Unresolved });
        var allProblems = checkResult.Problems.Concat(unresolvedProblems).OrderBy(GetKey, StringComparer.Ordinal);
        var completedResult = checkResult with { Problems = [.. allProblems] };
        return report with { Health = report.Health.Replace(checkResult, completedResult) };
    }

    private static bool IsProblemOpen(HealthProblem problem, HealthResult checkResult)
    {
        var isResultInconclusive = !checkResult.IsObserved || !checkResult.HasVerdict;
        if (isResultInconclusive || checkResult.Unproven.Contains(GetProofKey(problem)))
        {
            return true;
        }

        var unexpectedProblems = checkResult.Problems.Where(currentProblem => !currentProblem.IsExpected);
        return unexpectedProblems.Any(currentProblem => currentProblem.Key == problem.Key || currentProblem.Key == problem.ParentKey);
    }

    private static IEnumerable<HealthProblem> ExceptByKey(
        IEnumerable<HealthProblem> problems,
        IEnumerable<HealthProblem> excludedProblems
    ) => problems.ExceptBy(excludedProblems.Select(GetKey), GetKey);

    private HashSet<string> GetRestoredDigests(HealthCheck check) => _restoredDigestsByCheck.GetValueOrDefault(check) ?? [];

    private static string ComputeDigest(string key) => ContentDigest.Compute([key]);

    private static string GetProofKey(HealthProblem problem) => problem.ProofKey ?? problem.Key;

    private static string GetKey(HealthProblem problem) => problem.Key;
}
