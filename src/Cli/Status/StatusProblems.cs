using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Cli.Status;

/// <summary>Lists the errors and blockers that <c>status</c> prints above the table. These lines are never truncated.</summary>
internal static class StatusProblems
{
    /// <summary>The maximum number of cluster names to print if several clusters have the same blocker.</summary>
    private const int MaxNames = 3;

    public static List<string> FormatLines(OperatorStatusDto status, TerminalColors colors)
    {
        string?[] lines =
        [
            FormatProblem("STOPPED", status.Operator?.Stopped, colors),
            .. FormatRepositoryErrors(status, colors),
            .. FormatOutages(status, colors),
            .. FormatBlockers(status, colors),
            .. FormatFailedHealthChecks(status, colors),
            .. FormatManifestErrors(status),
        ];
        return [.. lines.OfType<string>()];
    }

    private static IEnumerable<string?> FormatRepositoryErrors(OperatorStatusDto status, TerminalColors colors)
    {
        foreach (var repository in status.Repositories ?? [])
        {
            yield return FormatProblem(SourceText.Describe(repository.Name), repository.Error, colors);
            yield return FormatProblem(SourceText.Describe(repository.Name), repository.StatusError, colors);
            yield return FormatProblem($"pull requests of repository {repository.Name}", repository.PullRequestError, colors);
            yield return FormatProblem($"rollout stopped in repository {repository.Name}", repository.Rollout?.Stopped, colors);
        }
    }

    private static IEnumerable<string?> FormatOutages(OperatorStatusDto status, TerminalColors colors)
    {
        var clusterNamesByMessage = status.Reports.GroupBy(report => report.Outage?.Message, report => report.Cluster.ToString());
        foreach (var clusterNames in clusterNamesByMessage)
        {
            var outageMessage = clusterNames.Key;
            yield return FormatProblem($"{ShortList.Join(clusterNames, MaxNames)}: {Condition.Unavailable}", outageMessage, colors);
        }
    }

    private static IEnumerable<string?> FormatBlockers(OperatorStatusDto status, TerminalColors colors)
    {
        var clusterNamesByBlocker = status
            .Reports.Where(report => ShouldListBlocker(report, status))
            .Order(ReportOrder.BySeverity)
            .GroupBy(report => (report.Phase, report.Activity, report.Remedy), report => report.Cluster.ToString());
        foreach (var blockerGroup in clusterNamesByBlocker)
        {
            var (phase, activity, remedy) = blockerGroup.Key;
            yield return FormatProblem($"{ShortList.Join(blockerGroup, MaxNames)}: {phase}", activity, colors);
            if (!string.IsNullOrEmpty(remedy))
            {
                yield return $"  {MarkdownText.ToPrintable(remedy)}";
            }
        }
    }

    private static IEnumerable<string?> FormatFailedHealthChecks(OperatorStatusDto status, TerminalColors colors)
    {
        var clusterNamesByMessage =
            from report in status.Reports
            from failure in report.FailedChecks
            where !failure.Check.IsAdvisory
            group report.Cluster.ToString() by failure.Condition.Message;
        foreach (var clusterNames in clusterNamesByMessage)
        {
            var failureMessage = clusterNames.Key;
            yield return FormatProblem($"{ShortList.Join(clusterNames, MaxNames)}: Degraded", failureMessage, colors);
        }
    }

    private static List<string> FormatManifestErrors(OperatorStatusDto status)
    {
        var errors = new List<string>();
        foreach (var repository in status.Repositories ?? [])
        {
            errors.AddRange(StatusFindings.FormatRepositoryFindings(status, repository, FindingSeverity.Error));
            errors.AddRange(StatusFindings.ListSkippedResourceErrors(status, repository, status.Clusters ?? []));
        }

        return [.. errors.Select(MarkdownText.ToPrintable)];
    }

    private static string? FormatProblem(string subject, string? problem, TerminalColors colors)
    {
        if (problem is null)
        {
            return null;
        }

        var coloredSubject = colors.Colorize(MarkdownText.ToPrintable(subject), TextColor.Red);
        return $"{coloredSubject}: {MarkdownText.ToPrintable(problem)}";
    }

    /// <summary>
    /// Returns true if the cluster's blocker should be listed. Returns false if the cluster's repository is unreadable, because that
    /// blocker only repeats the repository's error.
    /// </summary>
    private static bool ShouldListBlocker(ClusterReport report, OperatorStatusDto status) =>
        report is { Phase: ClusterPhase.Blocked or ClusterPhase.Refused, Blocker: { } blocker }
        && (
            blocker.Rule != ReconcileBlockers.ManifestUnread.Id
            || status.Clusters!.Exists(item => item.IsApplied() && item.Cluster == $"{report.Cluster}")
        );
}
