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
        var output = new Option<string>("--output", "-o") { Description = "Output format: text, json", DefaultValueFactory = _ => "text" };
        output.AcceptOnlyFromAmong("text", "json");
        var timeout = TimeoutOption.CreateForQuery();
        var color = new ColorOption();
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
            color,
        };
        cluster.AddTo(command);
        options.AddTo(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                using var running = options.FindAll(parsed, parsed.GetValue(timeout));
                var status = await running.ReadTogetherAsync(cancellationToken);
                var events = cluster
                    .Read(parsed)
                    .Select(status)
                    .SelectMany(one => (one.History ?? []).Select(entry => (Cluster: one.Cluster!, Entry: entry)))
                    .OrderBy(one => DriftTime.Read(one.Entry.Time))
                    .ToList();
                Console.WriteLine(
                    parsed.GetRequiredValue(output) switch
                    {
                        "json" => Json(events),
                        _ when events.Count == 0 => "No events.",
                        _ => Text(events, status.At, color.Read(parsed)).TrimEnd('\n'),
                    }
                );
                if (DriftTime.Read(status.Operator?.Started) is { } started)
                {
                    await Console.Error.WriteLineAsync(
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
