using System.CommandLine;
using GitOpsOperator.Operator.Commands.Coloring;
using GitOpsOperator.Operator.Commands.Running;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Implements <c>plan</c>, which shows the pending steps and blockers without making changes.</summary>
internal static class PlanCommand
{
    private static readonly Dictionary<string, Loss> Losses = new()
    {
        ["member-lost"] = Loss.Member,
        ["node-lost"] = Loss.Node,
        ["zone-lost"] = Loss.Zone,
    };

    public static Command Create(ModuleFactory modules)
    {
        var options = new PlanningOptions(modules);
        var path = new Argument<string?>("path")
        {
            Description = "A folder with documents; default: the repositories of the configuration or of the running operator",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var output = new Option<string>("--output", "-o")
        {
            Description = "text, markdown or json; json-list prints only the list of plans",
            DefaultValueFactory = _ => "text",
        };
        output.AcceptOnlyFromAmong("text", "markdown", "json", "json-list");
        var revision = new Option<string?>("--revision")
        {
            Description = "A branch or ref, such as refs/heads/feature: show the plan for merging it, as in a pull request comment",
        };
        var repository = new Option<string?>("--repository") { Description = "With --revision: which of several configured repositories" };
        var documentsOnly = new Option<bool>("--documents-only")
        {
            Description = "With --revision: check the documents and show how they differ, without looking at live state",
        };
        var whatIf = new Option<string?>("--what-if")
        {
            Description =
                "Show a plan for each possible loss of a member with its data, a node, or a zone. Kinds of clusters that "
                + "do not support this are left out",
        };
        whatIf.AcceptOnlyFromAmong([.. Losses.Keys]);
        var render = new RenderOption();
        var color = new ColorOption();
        var command = new OperatorCommand(
            "plan",
            """
            Show the steps that would bring every cluster to the state in git: members, voters, quorum before and after,
            the effect on clients and what cannot be undone. Nothing is changed.

            Settings come from the running operator, unless a configuration overrides them. Without PATH and without a configuration,
            the operator's own plans are shown. If no operator answers, the command says what it assumes.

            If PATH is in a Git checkout that lacks the commit that the operator follows, the output starts with a warning, because the
            plan would appear to undo the missing commits. The JSON formats print the warning on standard error, and json also lists it
            in the field warnings. The warning does not change the exit code.
            """,
            OperatorCommand.Exit(ExitCode.Success, "nothing to do"),
            OperatorCommand.Exit(ExitCode.Changes, "changes"),
            OperatorCommand.Exit(ExitCode.Progressing, "progressing"),
            OperatorCommand.Exit(ExitCode.Blocked, "errors in documents or an approval is missing"),
            OperatorCommand.Exit(ExitCode.Unmanaged, "a cluster is no longer managed")
        )
        {
            path,
            output,
            revision,
            repository,
            documentsOnly,
            whatIf,
            render,
            color,
        };
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(revision) is null && (parsed.GetValue(repository) is not null || parsed.GetValue(documentsOnly)))
            {
                parsed.AddError("--repository and --documents-only go with --revision");
            }
            else if (parsed.GetValue(revision) is not null && parsed.GetValue(path) is not null)
            {
                parsed.AddError("Give a folder or --revision, not both");
            }
            else if (parsed.GetValue(revision) is not null && parsed.GetValue(whatIf) is not null)
            {
                parsed.AddError("--what-if is about what is in force or in a folder; leave --revision out");
            }
            else if (parsed.GetValue(render) is not null && parsed.GetValue(path) is null)
            {
                parsed.AddError("--render requires a folder");
            }
        });
        options.AddTo(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var format = parsed.GetRequiredValue(output);
                var colors = color.Read(parsed);
                if (parsed.GetValue(revision) is { } proposed)
                {
                    var isLive = !parsed.GetValue(documentsOnly);
                    using var running = options.Find(parsed);
                    var review = await RevisionPlan.RunAsync(
                        isLive ? await options.ReadAsync(parsed, running, cancellationToken) : options.ReadWithoutOperator(parsed),
                        proposed,
                        parsed.GetValue(repository),
                        !isLive,
                        cancellationToken
                    );
                    review.Print(format, colors);
                    return review.Code;
                }

                var loss = parsed.GetValue(whatIf) is { } lost ? Losses[lost] : (Loss?)null;
                var answers = parsed.GetValue(path) is { } folder
                    ? await FolderPlan.RunAsync(
                        options,
                        parsed,
                        modules(),
                        new(folder, modules(), render.Read(parsed)),
                        loss,
                        cancellationToken
                    )
                    : await PlanNewestAsync(options, parsed, loss, cancellationToken);
                await AnswerOutput.PrintWarningsAsync(answers, format);
                await answers.PrintAsync();
                Write(answers, format, colors);
                return answers.Code;
            }
        );
        return command;
    }

    /// <summary>
    /// Plans the newest commit. Uses the running operator's plans, unless a configuration file or <c>--what-if</c> requires local planning.
    /// </summary>
    private static async Task<ClusterAnswers> PlanNewestAsync(
        PlanningOptions options,
        ParseResult parsed,
        Loss? loss,
        CancellationToken cancellationToken
    )
    {
        using var running = options.Find(parsed);
        return options.HasFile(parsed) || loss is not null
            ? await LivePlans.PlanRepositoriesAsync(
                await options.ReadAsync(parsed, running, cancellationToken),
                running,
                loss,
                cancellationToken
            )
            : await OperatorAnswers.AskAsync(running, AnswerRoutes.Plan, cancellationToken);
    }

    private static void Write(ClusterAnswers answers, string output, TerminalColors colors)
    {
        var text = AnswerOutput.Write(answers, output, "\n\n", answer => ColoredText.Format(answer.Verdict, answer.Text, colors));
        Console.Write(text.Length == 0 ? "" : $"{text}\n");
    }
}
