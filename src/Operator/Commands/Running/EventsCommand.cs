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
        var cluster = new ClusterArgument("default: all clusters");
        var output = new Option<string>("--output", "-o") { Description = "text or json", DefaultValueFactory = _ => "text" };
        output.AcceptOnlyFromAmong("text", "json");
        var timeout = TimeoutOption.CreateForAnswer();
        var color = new ColorOption();
        var command = new OperatorCommand(
            "events",
            """
            Show the history of clusters, oldest first: steps, blockers, members lost and recovered. The running operator keeps it
            even after Kubernetes has dropped its Events. History from before the operator's last start comes from the status branch,
            so there is none if writeBack is false.
            """,
            OperatorCommand.Exit(ExitCode.Success, "shown")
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
                        $"The operator was started {AgeText.Format(status.At - started)} ago. Of what happened before, it shows what it "
                            + "had written to git"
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
