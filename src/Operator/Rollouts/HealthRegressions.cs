using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>
/// Finds out whether a change makes a cluster fail a health check. A resource that exists only in Kubernetes counts only if it worked
/// before a change to the server's own manifest, because no commit can correct its other problems.
/// </summary>
internal sealed class HealthRegressions
{
    private readonly RolloutMember _member;
    private readonly RolloutEntry _entry;
    private readonly ClusterReport _report;
    private readonly ClusterManifest _desired;
    private readonly ManifestDigest? _baseDigest;
    private readonly HealthBaseline _baseline;
    private readonly ChangeScope _scope;
    private readonly bool _hasServerChanged;

    /// <summary>The results of the checks whose state before the change is known.</summary>
    private readonly List<HealthResult> _comparableResults;

    private HealthRegressions(
        RolloutMember member,
        ClusterReport report,
        ClusterManifest? baseManifest,
        ClusterManifest desired,
        HealthBaseline baseline
    )
    {
        _member = member;
        _entry = member.Entry!;
        _report = report;
        _desired = desired;
        _baseline = baseline;
        _scope = new ChangeScope(member, baseManifest, desired);
        _baseDigest = baseManifest is null ? null : ManifestDigest.FromManifest(baseManifest);
        _hasServerChanged = _baseDigest is not null && !_baseDigest.HasSameOwnFields(member.Desired!);
        _comparableResults = [.. report.Health.Where(healthResult => !baseline.WasUnknown(healthResult.Check))];
    }

    /// <summary>Corrects the outcome of a member that has converged with a new problem, or whose health results are pending.</summary>
    /// <param name="baseManifest">The cluster's manifest in the base revision, or null if it has none.</param>
    public static RolloutMember EvaluateMember(
        RolloutMember member,
        ClusterReport? report,
        ClusterManifest? baseManifest,
        ClusterManifest desired,
        TimeSpan soak
    )
    {
        if (member is { Outcome: ClusterOutcome.Healthy, Entry.Problems: { } baselineDigests } && !HealthApproval.IsApproved(desired))
        {
            var regressions = new HealthRegressions(member, report!, baseManifest, desired, new HealthBaseline(baselineDigests));
            return regressions.ApplyHealthVerdict(soak);
        }

        return member;
    }

    private RolloutMember ApplyHealthVerdict(TimeSpan soak)
    {
        var newProblems = ListNewProblems();
        if (FindFailure(newProblems) is { } failure)
        {
            return MarkFailed(failure, soak);
        }

        if (IsVerdictPending(newProblems))
        {
            var soakEnd = _entry.HasFailed ? _entry.ChangedAt + soak : _member.SoakEnd;
            return _member with { Outcome = ClusterOutcome.InProgress, SoakEnd = soakEnd };
        }

        if (FindUnreportedLoss() is { } lossFailure)
        {
            return MarkFailed(lossFailure, soak);
        }

        // The phase does not change when a check recovers, so the report does not show that the soak time starts again.
        return _entry.HasFailed ? _member with { SoakEnd = _member.Now + soak } : _member;
    }

    private List<CheckProblem> ListNewProblems()
    {
        List<CheckProblem> newProblems = [];
        foreach (var healthResult in _comparableResults)
        {
            var check = healthResult.Check;
            var unexcusedProblems = healthResult.Problems.Where(problem => !_baseline.MayHaveFailed(check, problem));
            var causedProblems = unexcusedProblems.Where(problem =>
                CountsAgainstChange(check, problem) && _scope.CanCauseProblem(check, problem)
            );
            newProblems.AddRange(causedProblems.Select(problem => new CheckProblem(check, problem)));
        }

        return [.. newProblems.OrderByDescending(newProblem => newProblem.Problem.State)];
    }

    private CheckFailure? FindFailure(List<CheckProblem> newProblems)
    {
        if (newProblems.Find(newProblem => IsFailure(newProblem.Check, newProblem.Problem)) is { } regression)
        {
            return new(regression.Check, regression.Problem.Text);
        }

        return _entry.HasFailed ? FindUnprovenRecovery() : null;
    }

    private CheckFailure? FindUnprovenRecovery()
    {
        if (_comparableResults.Find(healthResult => !healthResult.IsObserved) is { Check: var unobservedCheck })
        {
            return new(unobservedCheck, $"the operator cannot query all replicas to check {unobservedCheck.Type}");
        }

        if (_comparableResults.Find(HasForgottenFailure) is { Check: var unprovenCheck })
        {
            return new(unprovenCheck, $"{unprovenCheck.Type} has not succeeded since its failure");
        }

        return null;
    }

    /// <summary>A failure also lasts until its check has a result, for example after a restart of the operator.</summary>
    private bool IsVerdictPending(List<CheckProblem> newProblems)
    {
        var isSettling = _report.Health.Any(healthResult => healthResult.IsSettling);
        var hasSuspectedProblem = newProblems.Exists(newProblem => newProblem.Problem.State == ProblemState.Suspected);
        var isAwaitingRecovery =
            _entry.HasFailed && _report.Health.Any(healthResult => healthResult is { IsObserved: true, HasVerdict: false });
        return isSettling || hasSuspectedProblem || isAwaitingRecovery;
    }

    private CheckFailure? FindUnreportedLoss()
    {
        foreach (var check in HealthCheck.All.Where(_baseline.WasObserved))
        {
            // A check has no result if the change has deleted its section of the manifest.
            if (!_scope.CanAlterServerWorkload || _comparableResults.Find(result => result.Check == check) is not { } checkResult)
            {
                continue;
            }

            var hasLostWork = _hasServerChanged && _baseline.HadMoreWork(checkResult);
            if (checkResult.DescribeSilentFailure(hasLostWork) is { } lossMessage)
            {
                return new(check, lossMessage);
            }
        }

        return null;
    }

    private RolloutMember MarkFailed(CheckFailure failure, TimeSpan soak)
    {
        var failedAt = _entry.HasFailed ? _entry.ChangedAt : _member.Now;
        return _member with
        {
            Outcome = ClusterOutcome.Failed,
            SoakEnd = failedAt + soak,
            Regression = (failure.Message, HealthApproval.DescribeRemediation(_desired, failure.Check)),
        };
    }

    /// <summary>After a restart of both the operator and the server, only the stored condition remains.</summary>
    private bool HasForgottenFailure(HealthResult healthResult) =>
        healthResult.Problems.IsEmpty
        && _report.Conditions.Any(condition =>
            condition.Type == healthResult.Check.Type && condition.Reason == HealthCheck.AwaitingSuccess
        );

    private bool IsFailure(HealthCheck check, HealthProblem problem)
    {
        // A restarted operator sees an earlier failure only as dormant, so a failed cluster recovers only when its problems are gone.
        if (_entry.HasFailed || problem.State == ProblemState.Confirmed)
        {
            return true;
        }

        return problem.State == ProblemState.Unresolved && !_baseline.WasUnresolved(check, problem);
    }

    private bool CountsAgainstChange(HealthCheck check, HealthProblem problem)
    {
        var workedBeforeChange = _baseline.WasWorking(check, problem);
        var resourceName = problem.Resource;
        var isOutsideGit = resourceName is not null && !_member.Desired!.HasResource(resourceName);
        if (isOutsideGit)
        {
            return workedBeforeChange && _hasServerChanged;
        }

        var existedBeforeChange = resourceName is not null && _baseDigest is not null && _baseDigest.HasResource(resourceName);
        var isPossiblyUnsampled = existedBeforeChange && !_baseline.ListsAllWork(check);
        return !check.IsAdvisory || workedBeforeChange || isPossiblyUnsampled;
    }

    private sealed record CheckProblem(HealthCheck Check, HealthProblem Problem);

    private sealed record CheckFailure(HealthCheck Check, string Message);
}
