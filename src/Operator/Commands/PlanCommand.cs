using System.CommandLine;
using GitOpsOperator.Operator.Commands.Coloring;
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
        var output = new OutputOption("markdown", "json-list");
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
        ColorOption.AddTo(command);
        options.AddTo(command);
        command.SetAction(
            async (parsed, terminal, cancellationToken) =>
            {
                var result = new CommandResult { IsVerbose = parsed.GetValue(verbose) };
                var loss = parsed.GetValue(whatIf) is { } lost ? Losses[lost] : (Loss?)null;
                if (parsed.GetValue(revision) is { } proposed)
                {
                    var isLive = !parsed.GetValue(documentsOnly);
                    using var running = options.Find(parsed);
                    var settings = isLive
                        ? await options.ReadAsync(parsed, running, cancellationToken)
                        : options.ReadWithoutOperator(parsed);
                    await RevisionPlan.AddAsync(
                        settings,
                        proposed,
                        parsed.GetValue(repository),
                        !isLive,
                        result,
                        terminal,
                        cancellationToken
                    );
                }
                else if (parsed.GetValue(path) is { } folder)
                {
                    var local = new LocalFolder(folder, modules(), render.Read(parsed));
                    await new FolderPlan(local, result, loss).AddAsync(options, parsed, cancellationToken);
                }
                else
                {
                    await options.AddNewestAsync(parsed, result, loss, cancellationToken);
                }

                return ResultPrinter.Print(result, parsed.GetRequiredValue(output), terminal);
            }
        );
        return command;
    }
}
