using System.Text;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Cli.Running;

internal static class StatusText
{
    private static readonly TextCell Warning = new("Warning", TextColor.Yellow);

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
            .SelectMany(repository => StatusFindings.List(status, repository, FindingSeverity.Warning))
            .ToList();
        if (warnings.Count > 0 && !showWarnings)
        {
            warnings = [StatusFindings.SummarizeWarnings(warnings.Count, cluster: null)];
        }

        var rollouts = (status.Repositories ?? []).Select(DescribeRollout).OfType<string>();
        string[] sections =
        [
            string.Join('\n', StatusProblems.List(status, colors)),
            status.Clusters is { Count: > 0 } ? FormatTable(status, colors, width).TrimEnd('\n') : "No clusters.",
            string.Join('\n', rollouts.Concat(ListBackupFailures(status)).Select(ToPrintable)),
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
        text.Append(report.PhaseTextSince is { } since ? $" for {AgeText.Format(now - since)}\n" : "\n");
        if (report.Blocker is { } blocker)
        {
            AppendRow("blocked", $"{blocker.Rule}{FormatDuration(report.BlockedSince)}: {blocker.Reason}");
            AppendRow("", blocker.Remediation);
        }

        var (errors, notes, warnings) = StatusFindings.SplitBySeverity(cluster);
        errors.ForEach(error => AppendRow("error", error));
        AppendRow("data at risk", report.DataRisk?.Message);
        foreach (var (check, condition) in report.Checks.Where(entry => entry.Condition.Status != true))
        {
            AppendRow(check.Label, condition.Status is null ? $"unknown: {condition.Message}" : condition.Message);
        }

        AppendRow("current", report.Summary);
        var revision = report.Revision is null ? "" : $" at {ShortenCommit(report.Revision)}";
        AppendRow("desired", report.Path is null ? report.Desired : $"{report.Desired}, {report.Path}{revision}");
        AppendRow("repository", DescribeRepository(status.Repositories?.Find(repository => repository.Name == cluster.Repository)));
        var showsActivity = report.Activity is { Length: > 0 } && report.Blocker is null;
        AppendRow("activity", showsActivity ? report.Activity + FormatDuration(report.StepSince) : null);
        foreach (var (index, step) in report.NextSteps.Index())
        {
            AppendRow(index == 0 ? "next steps" : "", step);
        }

        AppendRow("note", report.Blocker is null ? report.Remedy : null);
        if (report.LastIncident is { } incident)
        {
            AppendRow("last incident", incident.Describe(now));
        }

        AppendRow("placement", report.Conditions.FirstOrDefault(condition => condition is { Type: "Spread", Status: false })?.Message);
        AppendRow("backup", report.Backup?.Describe(now));
        AppendRow("", report.BackupFailure?.Message);
        foreach (var condition in report.Conditions.Where(condition => RetainedDataLabels.ContainsKey(condition.Type)))
        {
            AppendRow(RetainedDataLabels[condition.Type], condition.Message);
        }

        foreach (var drift in report.Drifts.Select(entry => entry.Fact))
        {
            var values = $"{drift.Live ?? "absent"} in the live object, {drift.Git ?? "absent"} in Git";
            AppendRow("drift", $"{drift.Location}: {(drift.IsNotChecked ? drift.Action : values)}");
        }

        notes.ForEach(note => AppendRow("warning", note));
        if (showWarnings)
        {
            warnings.ForEach(warning => AppendRow("warning", warning));
        }
        else if (warnings.Count > 0)
        {
            AppendRow("warnings", StatusFindings.SummarizeWarnings(warnings.Count, report.Cluster));
        }

        // Never truncate the reason why a member is unhealthy.
        text.Append(report.Members.IsEmpty ? "" : $"\n{TextTable.Format([.. ListMembers(report, now)], colors, width: null)}");
        text.Append(report.History.IsEmpty ? "" : $"\n{TextTable.Format([.. ListHistory(report, now)], colors, width)}");
        return text.ToString();

        string FormatDuration(DateTimeOffset? from) => from is { } startedAt ? $" for {AgeText.Format(now - startedAt)}" : "";

        void AppendRow(string name, string? value)
        {
            if (!string.IsNullOrEmpty(value))
            {
                text.Append($"  {name, -13} {ToPrintable(value)}\n");
            }
        }
    }

    public static string Summarize(ClusterReport report) =>
        $"{report.Cluster}: {report.PhaseText}: {report.Summary}{(report.Activity.Length > 0 ? $", {report.Activity}" : "")}";

    private static IEnumerable<TextCell[]> ListMembers(ClusterReport report, DateTimeOffset now)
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

    private static IEnumerable<TextCell[]> ListHistory(ClusterReport report, DateTimeOffset now)
    {
        yield return ["LAST SEEN", "TYPE", "REASON", "MESSAGE"];
        foreach (var entry in report.History.Reverse())
        {
            yield return [AgeText.Format(now - entry.Time), entry.IsWarning ? Warning : "Normal", entry.Reason, entry.Text];
        }
    }

    private static string FormatTable(OperatorStatusDto status, TerminalColors colors, int? width)
    {
        var showsRepository = StatusFindings.HasSeveralRepositories(status);
        var rows = status
            .Clusters!.Select(cluster => (Report: cluster.ToReport()!, Dto: cluster))
            .Where(cluster => cluster.Report is not null)
            .OrderBy(cluster => cluster.Report, ReportOrder.BySeverity)
            .Select(cluster => CreateCells(cluster.Report, cluster.Dto));
        return TextTable.Format(
            [
                ["CLUSTER", "PHASE", "SINCE", "CURRENT", "DESIRED", "DRIFT", .. CreateRepositoryCell("REPOSITORY"), "ACTIVITY"],
                .. rows,
            ],
            colors,
            width,
            optional: ["DESIRED", "REPOSITORY", "SINCE"]
        );

        TextCell[] CreateRepositoryCell(string repository) => showsRepository ? [repository] : [];

        TextCell[] CreateCells(ClusterReport report, ClusterReportDto dto) =>
            [
                report.Cluster.ToString(),
                new(report.PhaseText, ColoredText.GetColor(report)),
                AgeText.FormatSince(report.PhaseTextSince, status.Timestamp),
                report.Summary,
                report.Desired,
                report.CountDrift() is { } count ? $"{count}" : "unknown",
                .. CreateRepositoryCell(dto.Repository ?? ""),
                DescribeActivity(report),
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

    private static IEnumerable<string> ListBackupFailures(OperatorStatusDto status) =>
        (status.Clusters ?? [])
            .Select(cluster => cluster.ToReport())
            .Where(report => report?.BackupFailure is not null)
            .Select(report => $"{report!.Cluster}: {report.BackupFailure!.Message}");
}
