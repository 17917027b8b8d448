using System.Text;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans.Text;
using GitOpsOperator.Reconcile.Status.Text;

namespace GitOpsOperator.Cli.Status;

internal static class StatusText
{
    private static readonly TextCell WarningCell = new("Warning", TextColor.Yellow);

    /// <summary>Maps status conditions to row labels. These conditions describe the data that a cluster retains.</summary>
    private static readonly Dictionary<string, string> RetainedDataLabels = new()
    {
        ["SnapshotKept"] = "snapshots",
        ["VolumesRetained"] = "old volumes",
        ["FormerVolumesKept"] = "old volumes",
    };

    /// <param name="width">The maximum width of the table, or null for no limit.</param>
    /// <param name="showWarnings">True to print each warning. False to print only their number.</param>
    public static string Format(OperatorStatusDto status, TerminalColors colors, int? width = null, bool showWarnings = false)
    {
        var warnings = (status.Repositories ?? [])
            .SelectMany(repository => StatusFindings.FormatRepositoryFindings(status, repository, FindingSeverity.Warning))
            .ToList();
        if (warnings.Count > 0 && !showWarnings)
        {
            warnings = [StatusFindings.SummarizeWarnings(warnings.Count, cluster: null)];
        }

        var rollouts = (status.Repositories ?? []).Select(DescribeRollout).OfType<string>();
        string[] sections =
        [
            string.Join('\n', StatusProblems.FormatLines(status, colors)),
            status.Clusters is { Count: > 0 } ? FormatTable(status, colors, width).TrimEnd('\n') : "No clusters.",
            string.Join('\n', rollouts.Concat(ListBackupWarnings(status)).Select(ToPrintable)),
            string.Join('\n', warnings.Select(ToPrintable)),
        ];
        return string.Join("\n\n", sections.Where(section => section.Length > 0)) + "\n";
    }

    /// <param name="width">The maximum width of the tables, or null for no limit.</param>
    /// <param name="showWarnings">True to print each warning. False to print only their number.</param>
    public static string Format(
        OperatorStatusDto status,
        ClusterReportDto cluster,
        TerminalColors colors,
        int? width = null,
        bool showWarnings = false
    )
    {
        var report = cluster.ToReport()!;
        var now = status.Timestamp;
        var text = new StringBuilder($"{report.Cluster}: {ColoredText.FormatPhase(report, colors)}");
        text.Append($"{FormatDurationSuffix(report.PhaseTextSince, now)}\n");

        var (errors, notes, warnings) = StatusFindings.SplitBySeverity(cluster);
        var repository = status.Repositories?.Find(candidate => candidate.Name == cluster.Repository);
        AppendProblemRows(text, report, errors, now);
        AppendProgressRows(text, report, repository, now);
        AppendResilienceRows(text, report, now);
        AppendDriftRows(text, report, cluster.IsApplied() ? "the manifest" : "Git");
        AppendWarningRows(text, report.Cluster, notes, warnings, showWarnings);

        if (!report.Members.IsEmpty)
        {
            // Never truncate the reason why a member is unhealthy.
            text.Append('\n').Append(TextTable.Format([.. CreateMemberRows(report, now)], colors, width: null));
        }

        if (!report.History.IsEmpty)
        {
            text.Append('\n').Append(TextTable.Format([.. CreateHistoryRows(report, now)], colors, width));
        }

        return text.ToString();
    }

    private static void AppendProblemRows(StringBuilder text, ClusterReport report, List<string> errors, DateTimeOffset now)
    {
        if (report.Blocker is { } blocker)
        {
            AppendRow(text, "blocked", $"{blocker.Rule}{FormatDurationSuffix(report.BlockedSince, now)}: {blocker.Reason}");
            AppendRow(text, label: "", blocker.Remediation);
        }

        errors.ForEach(error => AppendRow(text, "error", error));
        AppendRow(text, "data at risk", report.DataRisk?.Message);
        foreach (var (check, condition) in report.Checks)
        {
            if (condition.Status is null)
            {
                AppendRow(text, check.Label, $"unknown: {condition.Message}");
            }
            else if (condition.Status is false)
            {
                AppendRow(text, check.Label, condition.Message);
            }
        }
    }

    private static void AppendProgressRows(StringBuilder text, ClusterReport report, RepositoryStatusDto? repository, DateTimeOffset now)
    {
        AppendRow(text, "current", report.Summary);
        var isApplied = repository?.Name == AppliedSource.Name;
        var revisionSuffix = report.Revision is null || isApplied ? "" : $" at {ShortenCommit(report.Revision)}";
        var sourceSuffix = report.Path is null ? "" : $", {report.Path}{revisionSuffix}";
        AppendRow(text, "desired", report.Desired + sourceSuffix);
        AppendRow(text, isApplied ? "source" : "repository", isApplied ? "applied object" : DescribeRepository(repository));
        foreach (var resource in report.SelectedResources.Where(resource => resource.RefusedCommit is not null))
        {
            var runningSuffix = resource.RunningCommit is { } commit ? $", running {ShortenCommit(commit)}" : "";
            AppendRow(text, "refused", $"{resource.Name} at {ShortenCommit(resource.RefusedCommit!)}{runningSuffix}");
        }

        var isUnblocked = report.Blocker is null;
        if (isUnblocked && !string.IsNullOrEmpty(report.Activity))
        {
            AppendRow(text, "activity", report.Activity + FormatDurationSuffix(report.StepSince, now));
        }

        foreach (var (index, step) in report.NextSteps.Index())
        {
            var label = index == 0 ? "next steps" : "";
            AppendRow(text, label, step);
        }

        if (isUnblocked)
        {
            AppendRow(text, "note", report.Remedy);
        }
    }

    private static void AppendResilienceRows(StringBuilder text, ClusterReport report, DateTimeOffset now)
    {
        AppendRow(text, "last incident", report.LastIncident?.Describe(now));
        var failedSpread = report.Conditions.FirstOrDefault(condition => condition is { Type: "Spread", Status: false });
        AppendRow(text, "placement", failedSpread?.Message);
        AppendRow(text, "backup", report.Backup?.Describe(now));
        AppendRow(text, label: "", report.BackupWarning?.Message);
        foreach (var condition in report.Conditions.Where(condition => RetainedDataLabels.ContainsKey(condition.Type)))
        {
            AppendRow(text, RetainedDataLabels[condition.Type], condition.Message);
        }
    }

    private static void AppendDriftRows(StringBuilder text, ClusterReport report, string source)
    {
        foreach (var fact in report.Drifts.Select(drift => drift.Fact))
        {
            var comparison = $"{fact.Live ?? "absent"} in the live object, {fact.Git ?? "absent"} in {source}";
            var detail = fact.IsNotChecked ? fact.Action : comparison;
            AppendRow(text, "drift", $"{fact.Location}: {detail}");
        }
    }

    private static void AppendWarningRows(
        StringBuilder text,
        ClusterKey cluster,
        List<string> notes,
        List<string> warnings,
        bool showWarnings
    )
    {
        notes.ForEach(note => AppendRow(text, "warning", note));
        if (showWarnings)
        {
            warnings.ForEach(warning => AppendRow(text, "warning", warning));
        }
        else if (warnings.Count > 0)
        {
            AppendRow(text, "warnings", StatusFindings.SummarizeWarnings(warnings.Count, cluster));
        }
    }

    private static void AppendRow(StringBuilder text, string label, string? value)
    {
        const int LabelWidth = 13;
        if (!string.IsNullOrEmpty(value))
        {
            text.Append($"  {label.PadRight(LabelWidth)} {ToPrintable(value)}\n");
        }
    }

    private static string FormatDurationSuffix(DateTimeOffset? since, DateTimeOffset now) =>
        since is { } startedAt ? $" for {AgeText.Format(now - startedAt)}" : "";

    public static string Summarize(ClusterReport report)
    {
        var activitySuffix = report.Activity.Length > 0 ? $", {report.Activity}" : "";
        return $"{report.Cluster}: {report.PhaseText}: {report.Summary}{activitySuffix}";
    }

    private static IEnumerable<TextCell[]> CreateMemberRows(ClusterReport report, DateTimeOffset now)
    {
        var figureNames = report.Members.SelectMany(member => member.Figures).Select(figure => figure.Name).Distinct().ToList();
        yield return ["MEMBER", "ROLE", "VERSION", "SINCE", .. figureNames.Select(name => name.ToUpperInvariant()), "HEALTH"];
        foreach (var member in report.Members)
        {
            var figures = figureNames.Select(name => member.Figures.FirstOrDefault(figure => figure.Name == name)?.Text ?? "-");
            var health = new TextCell(member.Detail, member.Healthy ? TextColor.Green : TextColor.Red);
            yield return [member.Name, member.Role, member.Version, AgeText.FormatSince(member.Since, now), .. figures, health];
        }
    }

    private static IEnumerable<TextCell[]> CreateHistoryRows(ClusterReport report, DateTimeOffset now)
    {
        yield return ["LAST SEEN", "TYPE", "REASON", "MESSAGE"];
        foreach (var clusterEvent in report.History.Reverse())
        {
            var typeCell = clusterEvent.IsWarning ? WarningCell : "Normal";
            yield return [AgeText.Format(now - clusterEvent.Time), typeCell, clusterEvent.Reason, clusterEvent.Text];
        }
    }

    private static string FormatTable(OperatorStatusDto status, TerminalColors colors, int? width)
    {
        var showsRepository = StatusFindings.HasSeveralRepositories(status);
        TextCell[] repositoryHeader = showsRepository ? ["REPOSITORY"] : [];
        TextCell[] header = ["CLUSTER", "PHASE", "SINCE", "CURRENT", "DESIRED", "DRIFT", .. repositoryHeader, "ACTIVITY"];
        var readableClusters = new List<(ClusterReport Report, string RepositoryName)>();
        foreach (var cluster in status.Clusters ?? [])
        {
            if (cluster.ToReport() is { } report)
            {
                readableClusters.Add((report, cluster.Repository ?? ""));
            }
        }

        var rows = readableClusters
            .OrderBy(cluster => cluster.Report, ReportOrder.BySeverity)
            .Select(cluster => CreateClusterRow(cluster.Report, cluster.RepositoryName, showsRepository, status.Timestamp));
        return TextTable.Format([header, .. rows], colors, width, optionalHeaders: ["DESIRED", "REPOSITORY", "SINCE"]);
    }

    private static TextCell[] CreateClusterRow(ClusterReport report, string repositoryName, bool showsRepository, DateTimeOffset now)
    {
        var driftCell = report.CountDrift() is { } driftCount ? $"{driftCount}" : "unknown";
        TextCell[] repositoryCell = showsRepository ? [repositoryName] : [];
        return
        [
            report.Cluster.ToString(),
            new(report.PhaseText, ColoredText.GetColor(report)),
            AgeText.FormatSince(report.PhaseTextSince, now),
            report.Summary,
            report.Desired,
            driftCell,
            .. repositoryCell,
            repositoryName == AppliedSource.Name ? report.ActivityInTable : DescribeActivity(report),
        ];
    }

    /// <summary>
    /// Returns the text for the ACTIVITY column. A repository error is not repeated in this column, because the full error is printed once
    /// above the table.
    /// </summary>
    private static string DescribeActivity(ClusterReport report) =>
        report.Blocker?.Rule == ReconcileBlockers.ManifestUnread.Id
            ? $"{ReconcileBlockers.ManifestUnread.Id}: cannot read the repository"
            : report.ActivityInTable;

    /// <summary>
    /// Describes the repository and its tracked commit. That commit may be newer than the last commit that changed the cluster's manifest.
    /// </summary>
    private static string? DescribeRepository(RepositoryStatusDto? repository)
    {
        if (repository is null)
        {
            return null;
        }

        var description = repository.Revision is null ? repository.Name : $"{repository.Name} at {ShortenCommit(repository.Revision)}";
        return repository.Error is { } error ? $"{description}, sync failed: {error}" : description;
    }

    private static string? DescribeRollout(RepositoryStatusDto repository) =>
        repository.Rollout is { } rollout ? $"rollout of {repository.Name} at {ShortenCommit(rollout.Revision)}, {rollout.Summary}" : null;

    private static string ShortenCommit(string? revision) => PlanText.ShortenCommit(revision ?? "");

    /// <summary>Keeps a value on one line, so that it cannot break the layout.</summary>
    private static string ToPrintable(string text) => MarkdownText.ToPrintable(text);

    private static IEnumerable<string> ListBackupWarnings(OperatorStatusDto status)
    {
        foreach (var cluster in status.Clusters ?? [])
        {
            if (cluster.ToReport() is { BackupWarning: { } warning } report)
            {
                yield return $"{report.Cluster}: {warning.Message}";
            }
        }
    }
}
