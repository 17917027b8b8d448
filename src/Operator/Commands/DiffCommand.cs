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
            Description = "text, markdown or json; json-list prints only the list of clusters",
            DefaultValueFactory = _ => "text",
        };
        output.AcceptOnlyFromAmong("text", "markdown", "json", "json-list");
        var color = new ColorOption();
        var command = new OperatorCommand(
            "diff",
            """
            Show how each live cluster differs from git, who changed it (if Kubernetes has recorded that),
            and what the operator does about it. Nothing is changed.

            The command asks the running operator. With a configuration it observes the clusters itself, using the settings of both.
            """,
            OperatorCommand.Exit(ExitCode.Success, "nothing differs"),
            OperatorCommand.Exit(ExitCode.Changes, "something differs"),
            OperatorCommand.Exit(ExitCode.Progressing, "clusters do not follow the newest commit yet"),
            OperatorCommand.Exit(ExitCode.Blocked, "errors in documents or a rule refuses one")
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
                    : await OperatorAnswers.AskAsync(running, AnswerRoutes.Drift, cancellationToken);
                await known.PrintAsync();
                var colors = color.Read(parsed);
                var text = AnswerOutput.Write(
                    known,
                    parsed.GetRequiredValue(output),
                    "\n",
                    answer => ColoredText.OfDrift(answer.Text, answer.Verdict == PlanVerdict.Changes, colors)
                );
                Console.WriteLine(text.TrimEnd('\n'));
                return known.Code;
            }
        );
        return command;
    }
}
