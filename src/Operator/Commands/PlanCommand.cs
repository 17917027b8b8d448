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
            Description = "Folder of manifests to plan. Defaults to the repositories set in the configuration file or the running operator",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var output = new Option<string>("--output", "-o")
        {
            Description = "Output format: text, markdown, json or json-list. The json-list format contains only the list of plans",
            DefaultValueFactory = _ => "text",
        };
        output.AcceptOnlyFromAmong("text", "markdown", "json", "json-list");
        var revision = new Option<string?>("--revision")
        {
            Description = "Branch or ref to plan as if it were merged, such as refs/heads/feature. The plan matches a pull request comment",
        };
        var repository = new Option<string?>("--repository") { Description = "Repository that --revision refers to" };
        var documentsOnly = new Option<bool>("--documents-only")
        {
            Description = "Validate the manifests and show the changed fields without reading the live state. Requires --revision",
        };
        var whatIf = new Option<string?>("--what-if")
        {
            Description =
                "Simulate the loss of each member (including its data), node or zone, and show the resulting plans. Clusters that "
                + "do not support this simulation are skipped",
        };
        whatIf.AcceptOnlyFromAmong([.. Losses.Keys]);
        var verbose = new Option<bool>("--verbose") { Description = "Include the details of the fault analysis in the text output" };
        var render = new RenderOption();
        var color = new ColorOption();
        var command = new OperatorCommand(
            "plan",
            """
            Show the steps that would make each cluster match Git. The plan shows the members, voting members and quorum
            before and after the change, the impact on clients, and any irreversible steps. This command makes no changes.

            The command uses the settings of the running operator, unless a configuration file overrides them. If you
            specify neither PATH nor a configuration file, the command shows the operator's own plans. If the operator
            does not respond, the command prints the settings that it assumes.

            If PATH is in a Git checkout that is behind the operator's current commit, the output starts with a warning,
            because the plan would appear to undo the missing commits. With json or json-list output, the warning is
            printed to standard error. With json output, it also appears in the "warnings" field.
            The warning does not affect the exit code.
            """,
            OperatorCommand.Exit(ExitCode.Success, "no changes are needed"),
            OperatorCommand.Exit(ExitCode.Changes, "changes are planned"),
            OperatorCommand.Exit(ExitCode.Progressing, "a cluster is still progressing"),
            OperatorCommand.Exit(ExitCode.Blocked, "a manifest is invalid or an approval is missing"),
            OperatorCommand.Exit(ExitCode.Unmanaged, "a cluster is no longer managed")
        )
        {
            path,
            output,
            revision,
            repository,
            documentsOnly,
            whatIf,
            verbose,
            render,
            color,
        };
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(revision) is null && (parsed.GetValue(repository) is not null || parsed.GetValue(documentsOnly)))
            {
                parsed.AddError("--repository and --documents-only require --revision");
            }
            else if (parsed.GetValue(revision) is not null && parsed.GetValue(path) is not null)
            {
                parsed.AddError("specify either a folder or --revision, but not both");
            }
            else if (parsed.GetValue(revision) is not null && parsed.GetValue(whatIf) is not null)
            {
                parsed.AddError("cannot combine --what-if with --revision. Use --what-if with the current commit or a folder");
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
                    (review with { IsVerbose = parsed.GetValue(verbose) }).Print(format, colors);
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
                await ResultOutput.PrintWarningsAsync(answers, format);
                await answers.PrintAsync();
                Write(answers, format, colors, parsed.GetValue(verbose));
                return answers.Code;
            }
        );
        return command;
    }

    /// <summary>
    /// Plans the newest commit. Uses the running operator's plans, unless a configuration file or <c>--what-if</c> requires local planning.
    /// </summary>
    private static async Task<ClusterResults> PlanNewestAsync(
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
            : await OperatorQueries.QueryAsync(running, CommandRoutes.Plan, cancellationToken);
    }

    private static void Write(ClusterResults answers, string output, TerminalColors colors, bool isVerbose)
    {
        var text = ResultOutput.Write(
            answers,
            output,
            "\n\n",
            answer => ColoredText.Format(answer.Verdict, (isVerbose ? answer.VerboseText : null) ?? answer.Text, colors)
        );
        Console.Write(text.Length == 0 ? "" : $"{text}\n");
    }
}
