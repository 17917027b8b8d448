namespace GitOpsOperator.Cli.Planning;

internal static class DiffCommand
{
    public static Command Create(ModuleFactory modules)
    {
        var command = new OperatorCommand(
            "diff",
            """
            Show how each live cluster differs from its manifest and how the operator handles each difference. The output also
            shows who made the change, if Kubernetes recorded it. This command makes no changes.

            By default, the command queries the running operator. If you specify a configuration file, the command
            inspects the clusters directly. Settings in the file override the operator's settings.
            """,
            OperatorCommand.DescribeExit(ExitCode.Success, "no differences were found"),
            OperatorCommand.DescribeExit(ExitCode.Changes, "differences were found"),
            OperatorCommand.DescribeExit(ExitCode.Progressing, "the latest change is still being applied, or a comparison could not run"),
            OperatorCommand.DescribeExit(ExitCode.Blocked, "a manifest is invalid or was rejected by a rule")
        );
        var cluster = new ClusterArgument(command, "Defaults to all clusters");
        var output = command.AddOutputOption("markdown");
        command.AddColorOption();
        var options = new PlanningOptions(command, modules);
        return command.WithAction(
            async (parsed, terminal, cancellationToken) =>
            {
                var result = new CommandResult { IsDiff = true, Selection = cluster.Read(parsed) };
                await options.AddLatestResultsAsync(parsed, result, loss: null, cancellationToken);
                return ResultPrinter.Print(result, parsed.GetRequiredValue(output), terminal);
            }
        );
    }
}
