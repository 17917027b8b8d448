using GitOpsOperator.Cli.Offline;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Cli.Planning;

internal static class PlanCommand
{
    private static readonly Dictionary<string, Loss> LossesByName = new()
    {
        ["member-lost"] = Loss.Member,
        ["node-lost"] = Loss.Node,
        ["zone-lost"] = Loss.Zone,
    };

    public static Command Create(ModuleFactory modules)
    {
        var command = new OperatorCommand(
            "plan",
            """
            Show the steps that would make each cluster match its manifest. The plan shows the members and the quorum
            before and after the change, the impact on clients, and any irreversible steps. This command makes no changes.

            The command uses the settings of the running operator, unless a configuration file overrides them. If you
            specify neither PATH nor a configuration file, the command shows the operator's own plans. If the operator
            does not respond, the command prints the settings that it assumes.

            With PATH or --revision, the output ends with the same verdict as a pull request comment.

            If appliedObjects is enabled and no repository tracks PATH, the command plans kubectl apply or helm upgrade
            instead of a commit. With - or --namespace, it always plans an apply. Objects without a namespace use
            --namespace, or else the namespace of the kubeconfig context.

            If PATH is in a Git checkout that is behind the operator's current commit, the output starts with a warning,
            because the plan would appear to undo the missing commits. With JSON output, the warning is
            printed to standard error. With json output, it also appears in the "warnings" field.
            The warning does not affect the exit code.
            """,
            OperatorCommand.DescribeExit(ExitCode.Success, "no changes are needed"),
            OperatorCommand.DescribeExit(ExitCode.Changes, "changes are planned"),
            OperatorCommand.DescribeExit(ExitCode.Progressing, "a cluster is still progressing"),
            OperatorCommand.DescribeExit(ExitCode.Blocked, "a manifest is invalid or an approval is missing"),
            OperatorCommand.DescribeExit(ExitCode.Unmanaged, "a cluster is no longer managed")
        );
        var path = command.AddArgument<string?>(
            "path",
            "Folder or file to plan, or - for standard input. Defaults to the clusters of the configuration file or the running operator",
            isOptional: true
        );
        var output = command.AddOutputOption("markdown");
        var jsonFile = command.AddOption<string?>("--json-file", "File to which the result is also written as JSON");
        var revision = command.AddOption<string?>("--revision", "Branch or ref to plan as if it were merged, such as refs/heads/feature");
        var repository = command.AddOption<string?>("--repository", "Repository that --revision refers to");
        var author = command.AddOption<string?>(
            "--author",
            "Author whose rule in passingVerdicts applies to --revision. Defaults to the rule without authors"
        );
        var documentsOnly = command.AddOption<bool>(
            "--documents-only",
            "Validate the manifests and show the changed fields without reading the live state. Requires --revision"
        );
        var whatIf = command.AddOption<string?>(
            "--what-if",
            "Simulate the loss of each member (including its data), node or zone, and show the resulting plans. Clusters that "
                + "do not support this simulation are skipped"
        );
        whatIf.AcceptOnlyFromAmong([.. LossesByName.Keys]);
        var verbose = command.AddOption<bool>("--verbose", "Include the details of the fault analysis in the text output");
        var chartOutput = command.AddOption<string?>(
            "--chart-output",
            "Output of helm template, or - for standard input. The plan uses the objects in this file instead of the live ones"
        );
        var @namespace = command.AddNamespaceOption();
        var render = command.AddOption(new RenderOption());
        command.AddColorOption();
        var options = new PlanningOptions(command, modules);
        command.RejectCombination(
            isSet => !isSet(revision) && (isSet(repository) || isSet(documentsOnly)),
            "--repository and --documents-only require --revision"
        );
        command.RejectCombination(isSet => isSet(author) && !isSet(revision), "--author requires --revision");
        command.RejectCombination(isSet => isSet(revision) && isSet(path), "specify either a folder or --revision, but not both");
        command.RejectCombination(
            isSet => isSet(revision) && isSet(whatIf),
            "cannot combine --what-if with --revision. Use --what-if with the current commit or a folder"
        );
        command.RejectCombination(isSet => isSet(chartOutput) && !isSet(path), "--chart-output requires a folder");
        command.RejectCombination(isSet => isSet(@namespace) && !isSet(path), "--namespace requires a file, a folder or -");
        command.RejectCombination(isSet => isSet(render) && !isSet(path), "--render requires a folder");
        return command.WithAction(
            async (parsed, terminal, cancellationToken) =>
            {
                _ = PlanWarmUp.RunAsync(modules);
                var result = new CommandResult { IsVerbose = parsed.GetValue(verbose), IsMerge = parsed.GetValue(revision) is not null };
                var loss = parsed.GetValue(whatIf) is { } lossName ? LossesByName[lossName] : (Loss?)null;
                if (parsed.GetValue(revision) is { } proposedRef)
                {
                    var readsLiveState = !parsed.GetValue(documentsOnly);
                    using var shards = options.CreateOperatorShards(parsed);
                    var configuration = readsLiveState
                        ? await options.ReadConfigurationAsync(parsed, shards, cancellationToken)
                        : options.ReadConfigurationWithoutOperator(parsed);
                    var revisionPlan = new RevisionPlan(configuration, parsed.GetValue(repository), parsed.GetValue(author), result);
                    await revisionPlan.AddReviewToResultAsync(proposedRef, readsLiveState, terminal, cancellationToken);
                }
                else if (parsed.GetValue(path) is { } input && (input == "-" || parsed.GetValue(@namespace) is not null))
                {
                    if (loss is not null || parsed.GetValue(chartOutput) is not null)
                    {
                        throw new CommandException("Cannot combine --what-if or --chart-output with - or --namespace");
                    }

                    var manifests =
                        input == "-"
                            ? LocalManifests.FromFile(await ConvertCommand.ReadInputFileAsync(input, cancellationToken))
                            : new LocalFolder(input, modules(), render.Read(parsed)).Read();
                    var appliedPlan = new AppliedPlan(manifests, parsed.GetValue(@namespace), result, terminal);
                    await appliedPlan.AddToResultAsync(options, parsed, cancellationToken);
                }
                else if (parsed.GetValue(path) is { } folder)
                {
                    var localFolder = new LocalFolder(folder, modules(), render.Read(parsed));
                    var chartFile = parsed.GetValue(chartOutput) is { } file
                        ? await ConvertCommand.ReadInputFileAsync(file, cancellationToken)
                        : null;
                    var folderPlan = new FolderPlan(localFolder, result, loss, terminal, new(localFolder, chartFile));
                    await folderPlan.AddPlansToResultAsync(options, parsed, cancellationToken);
                }
                else
                {
                    await options.AddLatestResultsAsync(parsed, result, loss, cancellationToken);
                }

                if (parsed.GetValue(jsonFile) is { } jsonPath)
                {
                    await File.WriteAllTextAsync(jsonPath, ResultPrinter.FormatJson(result), cancellationToken);
                }

                return ResultPrinter.Print(result, parsed.GetRequiredValue(output), terminal);
            }
        );
    }
}
