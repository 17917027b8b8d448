using System.Text;
using GitOpsOperator.Operator.Commands.Coloring;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>Formats the operator's status for a terminal.</summary>
internal static class StatusText
{
    private const int ShortCommit = 8;

    private static readonly TextCell Warning = new("Warning", TextColor.Yellow);

    /// <summary>The row label for each status condition that describes the data that a cluster retains.</summary>
    private static readonly Dictionary<string, string> KeptData = new()
    {
        ["SnapshotKept"] = "snapshots",
        ["VolumesRetained"] = "old volumes",
        ["FormerVolumesKept"] = "old volumes",
    };

    /// <summary>
    /// Formats a table with one row per cluster, starting with the clusters that need attention. The output also shows repository errors
    /// and whether a user has stopped the operator.
    /// </summary>
    public static string Format(OperatorStatusDto status, TerminalColors colors)
    {
        var text = new StringBuilder();
        if (status.Operator?.Stopped is { } stopped)
        {
            text.Append($"{colors.Write("STOPPED", TextColor.Red)}: {Shown(stopped)}\n\n");
        }

        text.Append(status.Clusters is { Count: > 0 } ? FormatTable(status, colors) : "No clusters.\n");
        foreach (var repository in status.Repositories ?? [])
        {
            foreach (var error in ((string?[])[repository.Error, repository.StatusError]).OfType<string>())
            {
                text.Append($"\n{colors.Write($"repository {repository.Name}", TextColor.Red)}: {Shown(error)}\n");
            }

            if (repository.Rollout is { } rollout)
            {
                text.Append($"\nrollout of {repository.Name} at {Short(rollout.Revision)}, {Shown(rollout.Summary ?? "")}\n");
                text.Append(rollout.Stopped is { } why ? $"STOPPED: {Shown(why)}\n" : "");
            }

            var leftOut = StatusFindings.ListLeftOut(status, repository, status.Clusters ?? []);
            foreach (var finding in StatusFindings.ListFindings(status, repository).Concat(leftOut))
            {
                text.Append($"\n{Shown(finding)}");
            }
        }

        return text.ToString();
    }

    /// <summary>Formats the detailed status of one cluster.</summary>
    public static string Format(OperatorStatusDto status, ClusterReportDto cluster, TerminalColors colors)
    {
        var report = cluster.Read()!;
        var now = status.At;
        var text = new StringBuilder($"{report.Cluster}: {ColoredText.Format(report.Phase, colors)}");
        text.Append(report.Since is { } since ? $" for {AgeText.Format(now - since)}\n" : "\n");
        Row("current", report.Summary);
        var revision = report.Revision is null ? "" : $" at {Short(report.Revision)}";
        Row("desired", report.Path is null ? report.Desired : $"{report.Desired}, {report.Path}{revision}");
        Row("repository", DescribeRepository(status.Repositories?.Find(repository => repository.Name == cluster.Repository)));
        Row("doing", report.Doing is { Length: > 0 } doing && report.Blocker is null ? doing + For(report.StepSince) : null);
        if (report.Blocker is { } blocker)
        {
            Row("blocked", $"{blocker.Rule}{For(report.BlockedSince)}: {blocker.Reason}");
        }

        foreach (var step in report.Following)
        {
            Row("", $"then {step}");
        }

        Row("", report.Remedy);

        if (report.LastIncident is { } incident)
        {
            Row("last incident", incident.Text(now));
        }

        Row("backup", report.Backup?.Text(now));
        foreach (var condition in report.Conditions.Where(condition => KeptData.ContainsKey(condition.Type)))
        {
            Row(KeptData[condition.Type], condition.Message);
        }

        foreach (var drift in report.Drifts.Where(drift => drift.IsOpen))
        {
            Row("drift", $"{drift.Fact.Target} {drift.Fact.Path}: {drift.Fact.Live ?? "absent"}, git says {drift.Fact.Git ?? "nothing"}");
        }

        foreach (var finding in report.Findings)
        {
            Row("finding", finding);
        }

        if (!report.Members.IsEmpty)
        {
            var figures = report.Members.SelectMany(member => member.Figures).Select(figure => figure.Name).Distinct().ToList();
            text.Append('\n')
                .Append(
                    TextTable.Format(
                        [
                            ["MEMBER", "ROLE", "VERSION", "SINCE", .. figures.Select(figure => figure.ToUpperInvariant()), "HEALTH"],
                            .. report.Members.Select(member =>
                                (TextCell[])
                                    [
                                        member.Name,
                                        member.Role,
                                        member.Version,
                                        AgeText.Since(member.Since, now),
                                        .. figures.Select(name =>
                                            member.Figures.FirstOrDefault(figure => figure.Name == name)?.Text ?? "-"
                                        ),
                                        new(member.Detail, StateColor.OfHealth(member.Healthy)),
                                    ]
                            ),
                        ],
                        colors
                    )
                );
        }

        if (!report.History.IsEmpty)
        {
            text.Append('\n')
                .Append(
                    TextTable.Format(
                        [
                            ["LAST SEEN", "TYPE", "REASON", "MESSAGE"],
                            .. report
                                .History.Reverse()
                                .Select(entry =>
                                    (TextCell[])
                                        [AgeText.Format(now - entry.Time), entry.IsWarning ? Warning : "Normal", entry.Reason, entry.Text]
                                ),
                        ],
                        colors
                    )
                );
        }

        return text.ToString();

        string For(DateTimeOffset? from) => from is { } begun ? $" for {AgeText.Format(now - begun)}" : "";

        void Row(string name, string? value)
        {
            if (!string.IsNullOrEmpty(value))
            {
                text.Append($"  {name, -13} {Shown(value)}\n");
            }
        }
    }

    private static string FormatTable(OperatorStatusDto status, TerminalColors colors)
    {
        var hasSeveral = StatusFindings.HasSeveralRepositories(status);
        var rows = status
            .Clusters!.Select(cluster => (Report: cluster.Read()!, cluster.Repository))
            .Where(cluster => cluster.Report is not null)
            .OrderBy(cluster => cluster.Report, ReportOrder.ByTrouble)
            .Select(cluster => Cells(cluster.Report, cluster.Repository ?? ""));
        return TextTable.Format(
            [
                ["CLUSTER", "PHASE", "SINCE", "CURRENT", "DESIRED", "DRIFT", .. IfSeveral("REPOSITORY"), "DOING"],
                .. rows,
            ],
            colors
        );

        TextCell[] IfSeveral(string repository) => hasSeveral ? [repository] : [];

        TextCell[] Cells(ClusterReport report, string repository) =>
            [
                report.Cluster.ToString(),
                new(report.Phase.ToString(), StateColor.ForPhase(report.Phase)),
                AgeText.Since(report.Since, status.At),
                report.Summary,
                report.Desired,
                $"{report.Drifts.Count(drift => drift.IsOpen)}",
                .. IfSeveral(repository),
                DescribeDoing(report),
            ];
    }

    /// <summary>
    /// Returns the text for the DOING column. A repository error is not repeated in this column, because the full error is printed once
    /// below the table.
    /// </summary>
    private static string DescribeDoing(ClusterReport report) =>
        report.Blocker?.Rule == ReconcileBlockers.DocumentUnread.Id
            ? $"{ReconcileBlockers.DocumentUnread.Id}: its repository cannot be read, see below"
            : report.DoingInTable;

    /// <summary>
    /// Describes the repository and its tracked commit. That commit may be newer than the last commit that changed the cluster's manifest.
    /// </summary>
    private static string? DescribeRepository(RepositoryStatusDto? repository)
    {
        if (repository is null)
        {
            return null;
        }

        var followed = repository.Revision is null ? repository.Name : $"{repository.Name} at {Short(repository.Revision)}";
        return repository.Error is { } error ? $"{followed}, cannot be followed now: {error}" : followed;
    }

    private static string Short(string? revision) => revision is { Length: > ShortCommit } ? revision[..ShortCommit] : revision ?? "";

    private static string Shown(string text) => MarkdownText.Printable(text);
}
