using System.CommandLine;
using System.Text.Json;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>Implements <c>events</c>, which prints the cluster history that the running operator has recorded.</summary>
internal static class EventsCommand
{
    public static Command Create()
    {
        var command = new OperatorCommand(
            "events",
            """
            Show cluster events, oldest first. Events include steps, blockers, and the loss and recovery of members.

            The operator keeps this history even after the Kubernetes Events have expired. Events from before the
            operator's last start are read from the status branch, so they are unavailable if writeBack is false.
            """,
            OperatorCommand.Exit(ExitCode.Success, "the events were printed")
        );
        var output = command.AddOutput();
        var timeout = command.AddQueryTimeout();
        command.AddColor();
        var cluster = new ClusterArgument(command, "Defaults to all clusters");
        var options = new OperatorOptions(command);
        return command.WithAction(
            async (parsed, terminal, cancellationToken) =>
            {
                using var running = options.Find(parsed, timeout: parsed.GetValue(timeout));
                var status = await running.ReadAsync(cancellationToken);
                var events = cluster.Read(parsed).Select(status).SelectMany(ListEvents).OrderBy(one => DriftTime.Read(one.Time)).ToList();
                if (parsed.GetValue(output) == "json")
                {
                    var result = new { Version = OperatorStatusDto.CurrentVersion, Events = events };
                    terminal.PrintJson(JsonSerializer.Serialize(result, StatusCommand.Indented));
                }
                else
                {
                    TextCell[] header = ["LAST SEEN", "TYPE", "REASON", "CLUSTER", "MESSAGE"];
                    var rows = events.Select(one => one.ToRow(status.At));
                    terminal.PrintText(events.Count == 0 ? "No events." : TextTable.Format([header, .. rows], terminal.Colors));
                }

                if (DriftTime.Read(status.Operator?.Started) is { } started)
                {
                    terminal.Warn(
                        $"The operator started {AgeText.Format(status.At - started)} ago. Earlier events are shown only if they were "
                            + "written to the status branch in Git"
                    );
                }

                return Verdict.Done;
            }
        );
    }

    private static IEnumerable<ClusterEvent> ListEvents(ClusterReportDto cluster) =>
        (cluster.History ?? []).Select(entry => new ClusterEvent(cluster.Cluster!, entry.Time, entry.Type, entry.Reason, entry.Message));

    /// <summary>An event with the fields of the JSON output.</summary>
    private sealed record ClusterEvent(string Cluster, string? Time, string? Type, string? Reason, string? Message)
    {
        public TextCell[] ToRow(DateTimeOffset now)
        {
            var type = new TextCell(Type ?? "", Type == "Warning" ? TextColor.Yellow : TextColor.None);
            return [AgeText.Since(DriftTime.Read(Time), now), type, Reason ?? "", Cluster, Message ?? ""];
        }
    }
}
