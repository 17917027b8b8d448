using System.CommandLine;
using GitOpsOperator.Operator.Commands.Coloring;
using GitOpsOperator.Operator.Commands.Running;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Implements <c>diff</c>, which shows how the live clusters differ from Git and who changed them.</summary>
internal static class DiffCommand
{
    public static Command Create(ModuleFactory modules)
    {
        var options = new PlanningOptions(modules);
        var output = new Option<string>("--output", "-o")
        {
            Description = "Output format: text, markdown, json or json-list. The json-list format contains only the list of clusters",
            DefaultValueFactory = _ => "text",
        };
        output.AcceptOnlyFromAmong("text", "markdown", "json", "json-list");
        var color = new ColorOption();
        var command = new OperatorCommand(
            "diff",
            """
            Show how each live cluster differs from Git and how the operator handles each difference. The output also
            shows who made the change, if Kubernetes recorded it. This command makes no changes.

            By default, the command queries the running operator. If you specify a configuration file, the command
            inspects the clusters directly. Settings in the file override the operator's settings.
            """,
            OperatorCommand.Exit(ExitCode.Success, "no differences were found"),
            OperatorCommand.Exit(ExitCode.Changes, "differences were found"),
            OperatorCommand.Exit(ExitCode.Progressing, "the latest commit is still being applied"),
            OperatorCommand.Exit(ExitCode.Blocked, "a manifest is invalid or was rejected by a rule")
        )
        {
            output,
            color,
        };
        options.AddTo(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                using var running = options.Find(parsed);
                var known = options.HasFile(parsed)
                    ? await LiveDiff.CompareAsync(await options.ReadAsync(parsed, running, cancellationToken), cancellationToken)
                    : await OperatorQueries.QueryAsync(running, CommandRoutes.Drift, cancellationToken);
                await known.PrintAsync();
                var colors = color.Read(parsed);
                var text = ResultOutput.Write(
                    known,
                    parsed.GetRequiredValue(output),
                    "\n",
                    answer => ColoredText.ColorDrift(answer.Text, answer.Verdict == PlanVerdict.Changes, colors)
                );
                Console.WriteLine(text.TrimEnd('\n'));
                return known.Code;
            }
        );
        return command;
    }
}
