using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Cli.Running;

/// <summary>Lists the errors and blockers that <c>status</c> prints above the table. These lines are never truncated.</summary>
internal static class StatusProblems
{
    /// <summary>The maximum number of cluster names to print if several clusters have the same blocker.</summary>
    private const int MaxNames = 3;

    public static List<string> List(OperatorStatusDto status, TerminalColors colors)
    {
        var lines = new List<string>();
        var repositories = status.Repositories ?? [];
        AddProblem("STOPPED", status.Operator?.Stopped);
        foreach (var repository in repositories)
        {
            AddProblem($"repository {repository.Name}", repository.Error);
            AddProblem($"repository {repository.Name}", repository.StatusError);
            AddProblem($"rollout stopped in repository {repository.Name}", repository.Rollout?.Stopped);
        }

        foreach (var clusters in status.Reports.GroupBy(report => report.Outage?.Message, report => report.Cluster.ToString()))
        {
            AddProblem($"{JoinNames([.. clusters])}: {Condition.Unavailable}", clusters.Key);
        }

        var blockedGroups = status
            .Reports.Where(IsBlocked)
            .Order(ReportOrder.BySeverity)
            .GroupBy(report => (report.Phase, report.Activity, report.Remedy), report => report.Cluster.ToString());
        foreach (var clusters in blockedGroups)
        {
            AddProblem($"{JoinNames([.. clusters])}: {clusters.Key.Phase}", clusters.Key.Activity);
            if (clusters.Key.Remedy is { Length: > 0 } remedy)
            {
                lines.Add($"  {MarkdownText.ToPrintable(remedy)}");
            }
        }

        var degradedGroups =
            from report in status.Reports
            from failure in report.FailedChecks
            where !failure.Check.IsAdvisory
            group report.Cluster.ToString() by failure.Condition.Message;
        foreach (var clusters in degradedGroups)
        {
            AddProblem($"{JoinNames([.. clusters])}: Degraded", clusters.Key);
        }

        foreach (var repository in repositories)
        {
            var errors = StatusFindings.List(status, repository, FindingSeverity.Error);
            var skipped = StatusFindings.ListSkippedErrors(status, repository, status.Clusters ?? []);
            lines.AddRange(errors.Concat(skipped).Select(MarkdownText.ToPrintable));
        }

        return lines;

        void AddProblem(string subject, string? problem)
        {
            if (problem is not null)
            {
                lines.Add($"{colors.Colorize(MarkdownText.ToPrintable(subject), TextColor.Red)}: {MarkdownText.ToPrintable(problem)}");
            }
        }
    }

    /// <summary>
    /// Returns true if the cluster's blocker should be listed. Returns false if the cluster's repository is unreadable, because that
    /// blocker only repeats the repository's error.
    /// </summary>
    private static bool IsBlocked(ClusterReport report) =>
        report is { Phase: ClusterPhase.Blocked or ClusterPhase.Refused, Blocker: { } blocker }
        && blocker.Rule != ReconcileBlockers.ManifestUnread.Id;

    private static string JoinNames(List<string> names) =>
        string.Join(", ", names.Take(MaxNames)) + (names.Count > MaxNames ? $" and {names.Count - MaxNames} more" : "");
}
