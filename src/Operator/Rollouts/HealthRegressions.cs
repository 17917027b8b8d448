using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Health;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>
/// Finds out whether a change makes a cluster fail a health check. A resource that exists only in Kubernetes counts only if it worked
/// before a change to the server's own manifest, because no commit can correct its other problems.
/// </summary>
internal static class HealthRegressions
{
    /// <summary>Corrects the outcome of a member that has converged with a new problem, or whose health results are pending.</summary>
    /// <param name="before">The cluster's manifest in the base revision, or null if it has none.</param>
    public static RolloutMember EvaluateMember(
        RolloutMember member,
        ClusterReport? report,
        ClusterManifest? before,
        ClusterManifest desired,
        TimeSpan soak
    )
    {
        if (member is not { Outcome: ClusterOutcome.Healthy, Entry: { Problems: { } digests } entry } || HealthApproval.IsApproved(desired))
        {
            return member;
        }

        var baseline = new HealthBaseline(digests);
        var scope = new ChangeScope(member, before, desired);
        var changesServer = before is not null && !ManifestDigest.FromManifest(before).HasSameOwnFields(member.Desired!);
        var results = report!.Health.Where(result => !baseline.WasUnknown(result.Check)).ToList();
        var problems = (
            from result in results
            from problem in result.Problems
            where !baseline.MayHaveFailed(result.Check, problem) && IsRelevant(result.Check, problem)
            where scope.CanCause(result.Check, problem)
            orderby problem.State descending
            select (result.Check, Problem: problem)
        ).ToList();
        if (problems.Find(item => IsFailure(item.Check, item.Problem)) is ({ } failedCheck, var regression))
        {
            return CreateFailure(failedCheck, regression.Text);
        }

        if (entry.HasFailed && results.Find(result => !result.IsObserved) is { Check: var unknownCheck })
        {
            return CreateFailure(unknownCheck, $"the operator cannot query all replicas to check {unknownCheck.Type}");
        }

        if (entry.HasFailed && results.Find(HasForgottenFailure) is { Check: var unprovenCheck })
        {
            return CreateFailure(unprovenCheck, $"{unprovenCheck.Type} has not succeeded since its failure");
        }

        // A failure also lasts until its check has a result, for example after a restart of the operator.
        var isPending =
            report.Health.Any(result => result.IsSettling) || problems.Exists(item => item.Problem.State == ProblemState.Suspected);
        var awaitsRecovery = entry.HasFailed && report.Health.Any(result => result is { IsObserved: true, HasVerdict: false });
        if (isPending || awaitsRecovery)
        {
            return member with { Outcome = ClusterOutcome.InProgress, SoakEnd = entry.HasFailed ? entry.ChangedAt + soak : member.SoakEnd };
        }

        foreach (var check in HealthCheck.All.Where(baseline.WasObserved))
        {
            if (FindUnreportedLoss(check) is { } loss)
            {
                return CreateFailure(check, loss);
            }
        }

        // The phase does not change when a check recovers, so the report does not show that the soak time starts again.
        return entry.HasFailed ? member with { SoakEnd = member.Now + soak } : member;

        RolloutMember CreateFailure(HealthCheck check, string problem) =>
            member with
            {
                Outcome = ClusterOutcome.Failed,
                SoakEnd = (entry.HasFailed ? entry.ChangedAt : member.Now) + soak,
                Regression = (problem, HealthApproval.Describe(desired, check)),
            };

        // After a restart of both the operator and the server, only the stored condition remains.
        bool HasForgottenFailure(HealthResult result) =>
            result.Problems.IsEmpty
            && report.Conditions.Any(condition => condition.Type == result.Check.Type && condition.Reason == HealthCheck.AwaitingSuccess);

        // A restarted operator sees an earlier failure only as dormant, so a failed cluster recovers only when its problems are gone.
        bool IsFailure(HealthCheck check, HealthProblem problem) =>
            entry.HasFailed
            || problem.State == ProblemState.Confirmed
            || (problem.State == ProblemState.Unresolved && !baseline.WasUnresolved(check, problem));

        bool IsRelevant(HealthCheck check, HealthProblem problem)
        {
            var hasWorked = baseline.WasWorking(check, problem);
            if (problem.Resource is { } resource && !member.Desired!.HasResource(resource))
            {
                return hasWorked && changesServer;
            }

            var hasExisted = problem.Resource is { } name && before is not null && ManifestDigest.FromManifest(before).HasResource(name);
            return !check.IsAdvisory || hasWorked || (hasExisted && !baseline.ListsAllWork(check));
        }

        // A check has no result if the change has deleted its section of the manifest.
        string? FindUnreportedLoss(HealthCheck check) =>
            scope.ChangesWork && results.Find(result => result.Check == check) is { } result
                ? result.FindUnreportedLoss(changesServer && baseline.HadMoreWork(result))
                : null;
    }
}
