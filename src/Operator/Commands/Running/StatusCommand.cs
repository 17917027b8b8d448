using System.CommandLine;
using System.Text.Json;
using GitOpsOperator.Operator.Commands.Coloring;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>Implements <c>status</c>, which prints the status of the clusters as the running operator reports it.</summary>
internal static class StatusCommand
{
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(1);

    internal static readonly JsonSerializerOptions Indented = new(OperatorStatusDto.Json) { WriteIndented = true };

    public static Command Create()
    {
        var options = new OperatorOptions();
        var cluster = new ClusterArgument("If omitted, all clusters are listed in a table");
        var output = new Option<string>("--output", "-o")
        {
            Description = "Output format: text, json, yaml",
            DefaultValueFactory = _ => "text",
        };
        output.AcceptOnlyFromAmong("text", "json", "yaml");
        var watch = new Option<bool>("--watch", "-w") { Description = "Keep watching and print a line for each change" };
        var warnings = new Option<bool>("--warnings") { Description = "Print each warning in full instead of a count" };
        var timeout = TimeoutOption.CreateForQuery();
        var color = new ColorOption();
        var command = new OperatorCommand(
            "status",
            """
            Show the status of clusters as reported by the running operator. Errors and blockers are listed first.
            Warnings are shown as a count unless you specify --warnings.

            For a single cluster, the output includes the phase and its duration, the current step or blocker, members,
            backups, drift and recent events. In a narrow terminal, long table cells are truncated and some columns may
            be hidden. Redirected output is never truncated.

            If the operator does not respond, the command exits with code 2. Text output then shows the last status that
            the operator wrote to its custom resources, and the age of that status.
            """,
            OperatorCommand.Exit(ExitCode.Success, "the status was printed"),
            OperatorCommand.Exit(ExitCode.Progressing, "the operator has not finished reading all repositories")
        )
        {
            output,
            watch,
            warnings,
            timeout,
            color,
        };
        cluster.AddTo(command);
        options.AddTo(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var found = options.Find(parsed, timeout: parsed.GetValue(timeout));
                using var running = new OperatorShards(found);
                var named = cluster.Read(parsed);
                var colors = color.Read(parsed);
                OperatorStatusDto status;
                try
                {
                    status = await running.ReadTogetherAsync(cancellationToken);
                }
                catch (OperatorUnresponsiveException e)
                    when (e is not NoOperatorException && found.IsFoundByLease && parsed.GetValue(output) == "text")
                {
                    await LastStatus.PrintAsync(found, named, colors, cancellationToken);
                    throw;
                }

                var known = status.Reports.DistinctBy(report => report.Cluster).ToDictionary(report => report.Cluster);
                var text = Written(status, named, parsed.GetRequiredValue(output), colors, parsed.GetValue(warnings));
                Console.WriteLine(text.TrimEnd('\n'));
                if (parsed.GetValue(watch))
                {
                    await WatchAsync(running, known, named, colors, cancellationToken);
                }

                return named.Cluster is null ? await CheckReadAsync(status) : ExitCode.Success;
            }
        );
        return command;
    }

    private static string Written(OperatorStatusDto status, ClusterSelection named, string output, TerminalColors colors, bool showWarnings)
    {
        if (named.Cluster is null)
        {
            status.Clusters = [.. named.Select(status)];
            return output switch
            {
                "json" => JsonSerializer.Serialize(status, Indented),
                "yaml" => StatusFiles.Yaml.Serialize(status),
                _ => StatusText.Format(status, colors, TextTable.TerminalWidth, showWarnings),
            };
        }

        var found = named.Select(status).Single();
        return output switch
        {
            "json" => JsonSerializer.Serialize(found, Indented),
            "yaml" => StatusFiles.Yaml.Serialize(found),
            _ => StatusText.Format(status, found, colors, TextTable.TerminalWidth, showWarnings),
        };
    }

    /// <summary>
    /// Prints a warning for each repository that the operator has not read yet. The clusters of such a repository may be missing from the
    /// output.
    /// </summary>
    internal static async Task<ExitCode> CheckReadAsync(OperatorStatusDto status)
    {
        var unread = (status.Repositories ?? []).FindAll(repository => repository.Polled is null);
        foreach (var repository in unread)
        {
            var why = repository.Error is null ? "has not been read yet" : "cannot be synced";
            await Console.Error.WriteLineAsync($"repository {repository.Name} {why}, so its clusters may be missing from the output");
        }

        return unread.Count == 0 ? ExitCode.Success : ExitCode.Progressing;
    }

    private static async Task WatchAsync(
        OperatorShards running,
        Dictionary<ClusterKey, ClusterReport> known,
        ClusterSelection named,
        TerminalColors colors,
        CancellationToken cancellationToken
    )
    {
        var isAnswered = true;
        using var timer = new PeriodicTimer(WatchInterval);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            OperatorStatusDto status;
            try
            {
                status = await running.ReadTogetherAsync(cancellationToken);
                isAnswered = true;
            }
            catch (OperatorUnresponsiveException silent)
            {
                // The operator does not respond while another replica takes over, so keep watching.
                await Console.Error.WriteAsync(isAnswered ? $"{silent.Message}\n" : "");
                isAnswered = false;
                continue;
            }

            foreach (var report in status.Reports.Where(report => named.Has(report.Cluster)))
            {
                var last = known.GetValueOrDefault(report.Cluster);
                if (last is null || last.Phase != report.Phase || ReportChange.Describe(last, report) is not null)
                {
                    Console.WriteLine(
                        $"{status.Time}  {report.Cluster}  {ColoredText.Format(report.Phase, colors)}  {report.Summary}"
                            + (ReportChange.Describe(last, report) is { } news ? $"  {news}" : "")
                    );
                }

                known[report.Cluster] = report;
            }
        }
    }
}
