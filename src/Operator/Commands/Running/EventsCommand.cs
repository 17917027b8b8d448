using System.CommandLine;
using System.Text.Json;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Operator.Commands.Coloring;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>Implements <c>events</c>, which prints the cluster history that the running operator has recorded.</summary>
internal static class EventsCommand
{
    public static Command Create()
    {
        var options = new OperatorOptions();
        var cluster = new ClusterArgument("Defaults to all clusters");
        var output = new OutputOption();
        var timeout = TimeoutOption.CreateForQuery();
        var command = new OperatorCommand(
            "events",
            """
            Show cluster events, oldest first. Events include steps, blockers, and the loss and recovery of members.

            The operator keeps this history even after the Kubernetes Events have expired. Events from before the
            operator's last start are read from the status branch, so they are unavailable if writeBack is false.
            """,
            OperatorCommand.Exit(ExitCode.Success, "the events were printed")
        )
        {
            output,
            timeout,
        };
        ColorOption.AddTo(command);
        cluster.AddTo(command);
        options.AddTo(command);
        command.SetAction(
            async (parsed, terminal, cancellationToken) =>
            {
                using var running = options.FindAll(parsed, parsed.GetValue(timeout));
                var status = await running.ReadAsync(cancellationToken);
                var events = cluster
                    .Read(parsed)
                    .Select(status)
                    .SelectMany(one => (one.History ?? []).Select(entry => (Cluster: one.Cluster!, Entry: entry)))
                    .OrderBy(one => DriftTime.Read(one.Entry.Time))
                    .ToList();
                if (output.IsJson(parsed))
                {
                    terminal.PrintJson(Json(events));
                }
                else
                {
                    terminal.PrintText(events.Count == 0 ? "No events." : Text(events, status.At, terminal.Colors));
                }

                if (DriftTime.Read(status.Operator?.Started) is { } started)
                {
                    terminal.Warn(
                        $"The operator started {AgeText.Format(status.At - started)} ago. Earlier events are shown only if they were "
                            + "written to the status branch in Git"
                    );
                }

                return ExitCode.Success;
            }
        );
        return command;
    }

    private static string Json(List<(string Cluster, HistoryEntryDto Entry)> events) =>
        JsonSerializer.Serialize(
            new
            {
                Version = OperatorStatusDto.CurrentVersion,
                Events = events.Select(one => new
                {
                    one.Cluster,
                    one.Entry.Time,
                    one.Entry.Type,
                    one.Entry.Reason,
                    one.Entry.Message,
                }),
            },
            StatusCommand.Indented
        );

    private static string Text(List<(string Cluster, HistoryEntryDto Entry)> events, DateTimeOffset now, TerminalColors colors) =>
        TextTable.Format(
            [
                ["LAST SEEN", "TYPE", "REASON", "CLUSTER", "MESSAGE"],
                .. events.Select(one =>
                    (TextCell[])
                        [
                            AgeText.Since(DriftTime.Read(one.Entry.Time), now),
                            new(one.Entry.Type ?? "", one.Entry.Type == "Warning" ? TextColor.Yellow : TextColor.None),
                            one.Entry.Reason ?? "",
                            one.Cluster,
                            one.Entry.Message ?? "",
                        ]
                ),
            ],
            colors
        );
}
