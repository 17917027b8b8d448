using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Cli.Results;

/// <summary>A line of output that explains a verdict, such as the reason why a command cannot report success.</summary>
internal sealed record Problem(Verdict Verdict, string Text)
{
    public static Problem NothingDefined { get; } = new(Verdict.Unknown, "No cluster manifests were found");

    public static Problem FromSkipped(SkippedResource resource) => new(Verdict.Blocked, resource.Message);

    /// <summary>Describes a cluster that does not match Git, and decides whether the cluster needs a new commit or only time.</summary>
    /// <param name="activity">The remaining work, which is shown if the cluster has no blocker.</param>
    public static Problem FromUnappliedChange(ClusterKey cluster, Blocker? blocker, bool isRefused, string activity)
    {
        var detail = blocker is null ? $": {activity}" : $" [{blocker.Rule}]: {blocker.Reason}. {blocker.Remediation}";
        var needsCommit = isRefused || Verdicts.NeedsCommit(blocker);
        return needsCommit
            ? new(Verdict.Blocked, $"{cluster}: the latest change was refused{detail}")
            : new(Verdict.Waiting, $"{cluster}: not yet in sync{detail}");
    }

    /// <summary>
    /// Describes a failed backup, and the health checks that have failed or have no result. The cluster still matches Git, so these
    /// warnings do not change the verdict.
    /// </summary>
    public static IEnumerable<Problem> FromHealth(ClusterReport report)
    {
        var failures = report.FailedChecks.Select(outcome => outcome.Condition).Append(report.BackupFailure).OfType<Condition>();
        foreach (var failure in failures)
        {
            yield return new(Verdict.Done, $"{report.Cluster}: warning: {failure.Message}");
        }

        var unknownLabels = report
            .Checks.Where(outcome => outcome.Condition.Status is null)
            .Select(outcome => outcome.Check.Label)
            .ToList();
        if (unknownLabels.Count > 0)
        {
            yield return new(Verdict.Done, $"Not checked: the health of {report.Cluster} ({string.Join(", ", unknownLabels)}).");
        }
    }

    /// <summary>Describes an incomplete rollout. The result is empty if every cluster has started to apply the newest commit.</summary>
    public static IEnumerable<Problem> FromRollout(string? repository, RolloutReportDto? rollout)
    {
        var pendingCount = rollout?.Waves?.Sum(wave => wave.Clusters - wave.Begun) ?? 0;
        if (rollout is not null && pendingCount > 0)
        {
            var clusters = pendingCount == 1 ? "1 cluster has" : $"{pendingCount} clusters have";
            var progress = rollout.Stopped is { } reason ? $"{rollout.Summary}. {reason}" : rollout.Summary;
            yield return new(
                Verdict.Waiting,
                $"repository {repository}: {clusters} not received commit {rollout.Revision} yet: {progress}"
            );
        }
    }

    public static Verdict PrintAndCombineVerdicts(Terminal terminal, params IReadOnlyCollection<Problem> problems)
    {
        terminal.Warn(problems.Distinct().Select(problem => problem.Text));
        return Verdicts.Combine(problems.Select(problem => problem.Verdict));
    }
}
