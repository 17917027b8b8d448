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
        var cluster = new ClusterArgument("default: all clusters, one line each");
        var output = new Option<string>("--output", "-o") { Description = "text, json or yaml", DefaultValueFactory = _ => "text" };
        output.AcceptOnlyFromAmong("text", "json", "yaml");
        var watch = new Option<bool>("--watch", "-w") { Description = "Keep running, and print a line for each change" };
        var timeout = TimeoutOption.CreateForAnswer();
        var color = new ColorOption();
        var command = new OperatorCommand(
            "status",
            """
            Show each cluster's status as the running operator reports it: the phase and its age, the current step or blocker,
            members, backups, drift and the latest events. If the operator does not answer, text output shows the status that it last
            wrote to its custom resources, with its age, and the exit code is 2.
            """,
            OperatorCommand.Exit(ExitCode.Success, "shown"),
            OperatorCommand.Exit(ExitCode.Progressing, "the operator has not read every repository yet")
        )
        {
            output,
            watch,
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
                catch (UnansweredException e)
                    when (e is not NoOperatorException && found.IsFoundByLease && parsed.GetValue(output) == "text")
                {
                    await LastStatus.PrintAsync(found, named, colors, cancellationToken);
                    throw;
                }

                var known = status.Reports.DistinctBy(report => report.Cluster).ToDictionary(report => report.Cluster);
                Console.WriteLine(Written(status, named, parsed.GetRequiredValue(output), colors).TrimEnd('\n'));
                if (parsed.GetValue(watch))
                {
                    await WatchAsync(running, known, named, colors, cancellationToken);
                }

                return named.Cluster is null ? await CheckReadAsync(status) : ExitCode.Success;
            }
        );
        return command;
    }

    private static string Written(OperatorStatusDto status, ClusterSelection named, string output, TerminalColors colors)
    {
        if (named.Cluster is null)
        {
            status.Clusters = [.. named.Select(status)];
            return output switch
            {
                "json" => JsonSerializer.Serialize(status, Indented),
                "yaml" => StatusFiles.Yaml.Serialize(status),
                _ => StatusText.Format(status, colors),
            };
        }

        var found = named.Select(status).Single();
        return output switch
        {
            "json" => JsonSerializer.Serialize(found, Indented),
            "yaml" => StatusFiles.Yaml.Serialize(found),
            _ => StatusText.Format(status, found, colors),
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
            var why = repository.Error is null ? "has not read it yet" : "cannot follow it now";
            await Console.Error.WriteLineAsync($"repository {repository.Name}: the operator {why}, so that clusters of it may be missing");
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
            catch (UnansweredException silent)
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
