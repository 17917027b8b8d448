using System.Text;
using GitOpsOperator.Operator.Commands.Coloring;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>What the operator knows, for people at a terminal.</summary>
internal static class StatusText
{
    private const int ShortCommit = 8;

    private static readonly TextCell Warning = new("Warning", TextColor.Yellow);

    /// <summary>A line a cluster, those first that somebody should look at; and what is wrong with repositories and the operator.</summary>
    public static string Format(
        WrittenStatus status,
        IReadOnlyCollection<ClusterReport> clusters,
        DateTimeOffset now,
        TerminalColors colors
    )
    {
        var text = new StringBuilder();
        if (status.Operator?.Stopped is { } stopped)
        {
            text.Append($"{colors.Write("STOPPED", TextColor.Red)}: {Shown(stopped)}\n\n");
        }

        text.Append(
            clusters.Count == 0
                ? "No clusters.\n"
                : TextTable.Format(
                    [
                        ["CLUSTER", "PHASE", "SINCE", "CURRENT", "DESIRED", "DRIFT", "DOING"],
                        .. clusters
                            .Order(ReportOrder.ByTrouble)
                            .Select(report =>
                                (TextCell[])
                                    [
                                        report.Cluster.ToString(),
                                        new(report.Phase.ToString(), StateColor.ForPhase(report.Phase)),
                                        AgeText.Since(report.Since, now),
                                        report.Summary,
                                        report.Desired,
                                        $"{report.Drifts.Count(drift => drift.IsOpen)}",
                                        report.Doing,
                                    ]
                            ),
                    ],
                    colors
                )
        );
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

            foreach (var finding in repository.Findings ?? [])
            {
                text.Append($"\n{Shown(finding)}");
            }
        }

        return text.ToString();
    }

    /// <summary>All of one cluster on a page.</summary>
    public static string Format(ClusterReport report, DateTimeOffset now, TerminalColors colors)
    {
        var text = new StringBuilder($"{report.Cluster}: {ColoredText.Format(report.Phase, colors)}");
        text.Append(report.Since is { } since ? $" for {AgeText.Format(now - since)}\n" : "\n");
        Row("current", report.Summary);
        Row("desired", report.Path is null ? report.Desired : $"{report.Desired}, {report.Path} at {Short(report.Revision)}");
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

    private static string Short(string? revision) => revision is { Length: > ShortCommit } ? revision[..ShortCommit] : revision ?? "";

    private static string Shown(string text) => MarkdownText.Printable(text);
}
