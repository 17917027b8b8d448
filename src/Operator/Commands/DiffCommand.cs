using System.CommandLine;
using GitOpsOperator.Operator.Commands.Coloring;
using GitOpsOperator.Operator.Commands.Running;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Operator.Commands;

/// <summary><c>diff</c>: what of the live clusters differs from git, and who changed it.</summary>
internal static class DiffCommand
{
    public static Command Create(ModuleFactory modules)
    {
        var options = new PlanningOptions(modules);
        var output = new Option<string>("--output", "-o")
        {
            Description = "text, markdown or json; json-list is the form until 0.1: the clusters alone",
            DefaultValueFactory = _ => "text",
        };
        output.AcceptOnlyFromAmong("text", "markdown", "json", "json-list");
        var color = new ColorOption();
        var command = new OperatorCommand(
            "diff",
            """
            Show what of every live cluster differs from what git says, who changed it where Kubernetes has recorded that,
            and what is done about it. Nothing is changed.

            The running operator is asked. With a configuration this program looks itself, by the settings that this and the operator say.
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
